/**
 * The ulimits of RUN steps. Left alone, newer versions of buildah ask for more than some nodes allow,
 * and every step then fails as if its command had.
 */
import { readFile } from 'node:fs/promises';
import { parseHardLimits, ulimitCeilings } from '../../containerd/probe.ts';
import { renderRlimits } from '../../oci/limits.ts';
import type { Ulimit } from '../../runtime/types.ts';

export interface OwnLimits {
  /** The daemon's hard limits. */
  readonly hard: Readonly<Record<string, number>>;
  /** The highest that it can give a step. */
  readonly ceilings: Readonly<Record<string, number>>;
}

/** The two that buildah raises, with its values. */
const defaults = { nofile: 1_048_576, nproc: 4_194_304 };

export async function readOwnLimits(): Promise<OwnLimits> {
  const read = (path: string): Promise<string> => readFile(`/proc/${path}`, 'utf8');
  const [limits, status, openFilesMax] = await Promise.all([
    read('self/limits'),
    read('self/status'),
    read('sys/fs/nr_open'),
  ]);
  const ceilings = ulimitCeilings(limits, status, Number(openFilesMax));
  return { hard: parseHardLimits(limits), ceilings };
}

/** -1 is unlimited. Errors: invalid_argument; failed_precondition for more than the node allows. */
export function stepUlimits(wanted: readonly Ulimit[], own: OwnLimits): readonly Ulimit[] {
  const added = Object.entries(defaults).flatMap(([name, highest]) => {
    const hard = Math.min(highest, own.hard[name] ?? highest);
    return wanted.some((each) => each.name === name) ? [] : { name, soft: hard, hard };
  });
  const numberOf = (value: number): number => (Number.isFinite(value) ? value : -1);
  return renderRlimits([...wanted, ...added], { ulimitCeilings: own.ceilings }).map((each) => ({
    name: each.type.replace('RLIMIT_', '').toLowerCase(),
    soft: numberOf(each.soft),
    hard: numberOf(each.hard),
  }));
}
