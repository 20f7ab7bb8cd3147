/**
 * Decides which of the anonymous volumes that are set aside a node keeps. A crash loop or a series of
 * updates makes many copies, and none of them may displace the one with the real data. Pure.
 */
import type { DiskSpace } from '#lib/disk/space';
import { spaceProblem } from '../work/rules.ts';

export const copiesPerReplicaMax = 5;
/** Their names must fit into the node's description. */
export const copiesPerNodeMax = 50;
/** The share of the disk that the copies may take. */
export const diskShareMax = 0.1;

export interface Copy {
  readonly name: string;
  /** The same for the copies of one path of one replica. */
  readonly replica: string;
  readonly setAsideMs: number;
  /** How long its task had it. */
  readonly usedMs: number;
  readonly bytes: number;
  readonly isExpired: boolean;
  /** Its service had a volume or folder for these files, and so it has no limit of age or size. */
  readonly isCovered: boolean;
  /** Its replica may return to it. The newest such copy of a replica has no limit either. */
  readonly isKept: boolean;
}

const longestFirst = (a: Copy, b: Copy): number =>
  b.usedMs - a.usedMs || a.setAsideMs - b.setAsideMs;

/** The copies of one replica that may have its data, the likeliest first. */
function likeliest(copies: readonly Copy[], awaited: ReadonlySet<Copy>): Copy[] {
  const [longest, ...others] = copies.toSorted(longestFirst);
  const byAge = copies.toSorted((a, b) => a.setAsideMs - b.setAsideMs);
  const [largest] = byAge.toSorted((a, b) => b.bytes - a.bytes);
  const own = copies.find((copy) => awaited.has(copy));
  const ranked = new Set([own, longest, byAge[0], largest, byAge.at(-1), ...others]);
  return [...ranked].filter((copy) => copy !== undefined).slice(0, copiesPerReplicaMax);
}

/** A leader of level 7 releases no copy, so only one of each replica counts. */
function awaitedAmong(copies: readonly Copy[]): ReadonlySet<Copy> {
  const kept = copies.filter(({ isKept }) => isKept).sort((a, b) => a.setAsideMs - b.setAsideMs);
  return new Set(new Map(kept.map((copy) => [copy.replica, copy])).values());
}

/** The copies to delete. Each replica keeps its first copy before any keeps a second one. */
export function surplusOf(copies: readonly Copy[], space: DiskSpace | undefined): Copy[] {
  const awaited = awaitedAmong(copies);
  const lasts = (copy: Copy): boolean => copy.isCovered || awaited.has(copy);
  const current = copies.filter((copy) => lasts(copy) || !copy.isExpired);
  const ranked = [...Map.groupBy(current, ({ replica }) => replica).values()]
    .flatMap((ofReplica) => likeliest(ofReplica, awaited).map((copy, rank) => ({ copy, rank })))
    .sort((a, b) => a.rank - b.rank || longestFirst(a.copy, b.copy));
  const kept = new Set(ranked.map(({ copy }) => copy).filter(lasts));
  let leftBytes = space?.sizeBytes ? space.sizeBytes * diskShareMax : Number.POSITIVE_INFINITY;
  // A database may be larger than the share. One such copy stays while the disk has room.
  let mayExceed = space === undefined || spaceProblem(space, 0) === undefined;
  for (const { copy, rank } of ranked
    .filter((one) => !lasts(one.copy))
    .slice(0, copiesPerNodeMax)) {
    if (copy.bytes <= leftBytes) leftBytes -= copy.bytes;
    else if (mayExceed && rank === 0) mayExceed = false;
    else continue;
    kept.add(copy);
  }
  return copies.filter((copy) => !kept.has(copy));
}
