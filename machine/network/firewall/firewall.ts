/**
 * Finds firewalls on the node that drop packets of containers: nftables chains, and chains of the
 * legacy ip_tables, which nftables does not show.
 */
import type { RunCommand } from '#lib/process/command';
import { firewallDrops, type Lack, unreadIptables, unreadNftables } from '#model/reasons/lacks';
import type { ReadProcNet } from '../listeners.ts';
import { hostLink } from '../names.ts';
import { parseIptables } from './parse-iptables.ts';
import { parseNftRuleset } from './parse-nft.ts';
import type { Direction, DroppingChain, FirewallTable } from './verdict.ts';
import { droppingChains } from './verdict.ts';

/** Another program may hold the lock of the legacy tables for a moment. */
const lockWaitSeconds = 5;

export interface Firewalls {
  readonly tables: readonly FirewallTable[];
  /** Why some tables cannot be read. */
  readonly problems: readonly Lack[];
}

/** `run` must not reject: a program that is not installed is a failed result. */
export async function readFirewalls(run: RunCommand, read: ReadProcNet): Promise<Firewalls> {
  const found = await Promise.all([
    readNft(run),
    readLegacy('ip', run, read),
    readLegacy('ip6', run, read),
  ]);
  return {
    tables: found.flatMap((each) => ('code' in each ? [] : each)),
    problems: found.filter((each) => 'code' in each),
  };
}

/** Describes the firewalls for `docker info`; empty when none drops packets of containers. */
export async function findFirewalls(run: RunCommand, read: ReadProcNet): Promise<Lack[]> {
  const { tables, problems } = await readFirewalls(run, read);
  return [...problems, ...droppingChains(tables, hostLink).map(describeChain)];
}

/** The tables, or why they cannot be read. */
async function readNft(run: RunCommand): Promise<readonly FirewallTable[] | Lack> {
  // `-s` leaves out counters, `-t` the elements of sets, which can be many.
  const { code, stdout, stderr } = await run('nft', ['-s', '-t', 'list', 'ruleset'], '');
  if (code === 0) return parseNftRuleset(stdout, hostLink);
  const reason = stderr.trim().split('\n')[0] || `exit code ${code}`;
  return unreadNftables(reason);
}

async function readLegacy(
  family: 'ip' | 'ip6',
  run: RunCommand,
  read: ReadProcNet,
): Promise<readonly FirewallTable[] | Lack> {
  // A file in /proc/net with the names of the tables that exist in the reader's namespace.
  const names = `${family}_tables_names`;
  const program = `${family}tables-legacy` as const;
  // The legacy program under its usual name, or a version for nftables.
  const plainProgram = `${family}tables` as const;
  // The file does not exist where the kernel has no legacy tables. Do not run the legacy program to
  // find out: it would create them.
  if (!(await read(names))?.split('\n').includes('filter')) return [];
  const list = ['-w', `${lockWaitSeconds}`, '-S'];
  let result = await run(program, list, '');
  if (result.code !== 0) {
    const version = await run(plainProgram, ['-V'], '');
    const isLegacy = version.code === 0 && !version.stdout.includes('nf_tables');
    if (isLegacy) result = await run(plainProgram, list, '');
  }
  if (result.code === 0) return [parseIptables(result.stdout, program)];
  const reason = result.stderr.trim().split('\n')[0] || `exit code ${result.code}`;
  return unreadIptables(`/proc/net/${names}`, hostLink, reason);
}

const directionTexts: Readonly<Record<Direction, string>> = { from: 'as input', to: 'as output' };
const nftOptions: Readonly<Record<Direction, string>> = { from: 'iifname', to: 'oifname' };
const iptablesOptions: Readonly<Record<Direction, string>> = { from: '-i', to: '-o' };

/**
 * A shell command that accepts the packets. Reloading the firewall undoes it, so the rule belongs
 * into the firewall's own files, too.
 */
function commandFor(name: string, direction: Direction): string {
  const [program = '', chain = ''] = name.split(' ');
  return program.includes('tables')
    ? `${program} -I ${chain} ${iptablesOptions[direction]} ${hostLink} -j ACCEPT`
    : `nft insert rule ${name} ${nftOptions[direction]} ${hostLink} accept`;
}

export function describeChain({ name, directions }: DroppingChain): Lack {
  const remedy =
    `accept the interface ${hostLink} there, ${directions.map((each) => directionTexts[each]).join(' and ')}: ` +
    directions.map((each) => commandFor(name, each)).join('; ');
  return firewallDrops(name, directions, remedy);
}
