/**
 * Deletes the conntrack entries of connections to addresses that have no owner any more. `conntrack
 * -D` takes one address at a time and reads the whole table for it. For several addresses, the
 * table is therefore listed once to find those that have entries.
 */

import type { CommandResult } from './command.ts';
import { canonicalIp } from './sandbox/state.ts';

/** Runs `conntrack` in the namespace that tracks the connections. */
export type RunConntrack = (args: readonly string[]) => Promise<CommandResult>;

/** For fewer addresses, listing costs more than it saves: as much as deleting for one or two. */
const listFromCount = 4;

/** Resolves to the failures, by address. Rejects only when `conntrack` cannot be run at all. */
export async function deleteFlows(
  addresses: readonly string[],
  conntrack: RunConntrack,
): Promise<ReadonlyMap<string, CommandResult>> {
  const failures = new Map<string, CommandResult>();
  for (const family of ['ipv4', 'ipv6'] as const) {
    const own = addresses.filter((address) => address.includes(':') === (family === 'ipv6'));
    for (const address of await chooseTargets(own, family, conntrack)) {
      const result = await conntrack(['-D', '-f', family, '--reply-src', address]);
      // `conntrack` also exits with 1 when there was no entry.
      const isDone = result.code === 0 || result.stderr.includes('0 flow entries');
      if (!isDone) failures.set(address, result);
    }
  }
  return failures;
}

/** The addresses that have entries; all addresses when they are few or the list fails. */
async function chooseTargets(
  addresses: readonly string[],
  family: 'ipv4' | 'ipv6',
  conntrack: RunConntrack,
): Promise<readonly string[]> {
  if (addresses.length < listFromCount) return addresses;
  const list = await conntrack(['-L', '-f', family]);
  if (list.code !== 0) return addresses;
  const targets = liveTargets(list.stdout);
  return addresses.filter((address) => targets.has(canonicalIp(address)));
}

/** The addresses that answer connections, from the output of `conntrack -L`. */
export function liveTargets(text: string): ReadonlySet<string> {
  const targets = new Set<string>();
  for (const line of text.split('\n')) {
    // The first source is the client, the second the address that answers it.
    const answering = / src=\S+ .* src=(\S+) /.exec(line)?.[1];
    if (answering !== undefined) targets.add(canonicalIp(answering));
  }
  return targets;
}
