/** Reads and changes the rules of iptables, in its variant for nftables and in the legacy one. */
import { hasCode, isShoalError, ShoalError } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import type { ReadProcNet } from '../listeners.ts';
import { wordsOf } from './parse-iptables.ts';

/** One of the four sets of tables that a kernel can have at the same time. */
export interface Iptables {
  readonly family: 'ip' | 'ip6';
  readonly variant: 'nft' | 'legacy';
}

export const allIptables: readonly Iptables[] = [
  { family: 'ip', variant: 'nft' },
  { family: 'ip6', variant: 'nft' },
  { family: 'ip', variant: 'legacy' },
  { family: 'ip6', variant: 'legacy' },
];

export interface IptablesDeps {
  readonly runCommand: RunCommand;
  readonly readProcNet: ReadProcNet;
  /** Whether nftables has this chain in the node's namespace. It starts no program. */
  hasChain(family: string, table: string, chain: string): Promise<boolean>;
}

export interface IptablesRule {
  readonly chain: string;
  /** The rule after the name of its chain, as iptables prints and accepts it. */
  readonly text: string;
  readonly words: readonly string[];
  /** Empty if it has none. */
  readonly target: string;
}

export interface IptablesTable {
  /** Without the built-in chains. */
  readonly chains: readonly string[];
  readonly rules: readonly IptablesRule[];
}

/** Another program may hold the lock of the legacy tables for a moment. */
const waitForLock = ['-w', '5'];

/** Parses the output of `iptables -S`. */
export function parseTable(listing: string): IptablesTable {
  const chains = [...listing.matchAll(/^-N (\S+)$/gm)].map(([, chain = '']) => chain);
  const rules = [...listing.matchAll(/^-A (\S+) ?(.*)$/gm)].map(([, chain = '', text = '']) => {
    const words = wordsOf(text);
    const at = words.findLastIndex((word) => word === '-j' || word === '-g');
    return { chain, text, words, target: at < 0 ? '' : (words[at + 1] ?? '') };
  });
  return { chains, rules };
}

/**
 * Whether the table may have the chain. This starts no program: that costs time, and the legacy
 * program would create the table.
 */
export async function mayHaveChain(
  { family, variant }: Iptables,
  table: string,
  chain: string,
  deps: IptablesDeps,
): Promise<boolean> {
  if (variant === 'nft') return deps.hasChain(family, table, chain);
  const names = await deps.readProcNet(`${family}_tables_names`).catch((cause: unknown) => {
    // Without privileges, as in a user namespace, the tables cannot be changed either.
    if (hasCode(cause, 'EACCES')) return undefined;
    throw new ShoalError('unavailable', 'the legacy ip_tables cannot be listed now', { cause });
  });
  return names?.split('\n').includes(table) === true;
}

export async function readTable(
  iptables: Iptables,
  table: string,
  run: RunCommand,
): Promise<IptablesTable> {
  return parseTable(await runIptables(iptables, '', ['-t', table, '-S'], '', run));
}

/** Applies the lines, which have the syntax of iptables-restore, in one transaction. */
export async function changeTable(
  iptables: Iptables,
  table: string,
  lines: readonly string[],
  run: RunCommand,
): Promise<void> {
  if (lines.length === 0) return;
  const input = [`*${table}`, ...lines, 'COMMIT', ''].join('\n');
  await runIptables(iptables, '-restore', ['--noflush'], input, run);
}

async function runIptables(
  { family, variant }: Iptables,
  suffix: '' | '-restore',
  args: readonly string[],
  input: string,
  run: RunCommand,
): Promise<string> {
  const plain = `${family}tables` as const;
  const runAs = (name: typeof plain | `${typeof plain}-${typeof variant}`) =>
    run(`${name}${suffix}`, [...waitForLock, ...args], input);
  const result = await runAs(`${plain}-${variant}`).catch(async (error: unknown) => {
    // Some distributions have only one variant, under the plain name.
    if (!isShoalError(error, 'failed_precondition')) throw error;
    const { stdout } = await run(plain, ['-V'], '');
    if (stdout.includes('nf_tables') !== (variant === 'nft')) throw error;
    return runAs(plain);
  });
  if (result.code === 0) return result.stdout;
  const reason = result.stderr.trim().split('\n')[0] || `exit code ${result.code}`;
  throw new ShoalError('unavailable', `${plain}-${variant}${suffix} failed: ${reason}`);
}
