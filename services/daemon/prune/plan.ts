/** Decides when a node removes unused images and build cache, and which images it may remove. Pure. */

import type { DiskSpace } from '#lib/disk/space';
import type { LocalImage } from '#machine/images/image-store';
import { isTagged, repositoryOf } from '#machine/images/match';
import { isImageOfCopy } from '#model/copies/names';
import { keptDeployments } from '#model/images/built';
import type { ImageNames } from '#proto/gen/shoal';

/** A removal goes this far below the threshold, so that not every pull causes another one. */
export const marginPercent = 5;
/** The time between the pull of an image and the creation of its container is far shorter. */
export const idleMsMin = 60_000;
/** Within this time, a deployment tells the leader of an image that it has built or chosen. */
export const builtIdleMsMin = 10_000;

export type ImageRecord = Pick<
  LocalImage,
  'name' | 'configDigest' | 'targetDigest' | 'origin' | 'createdAt'
>;

export interface NodeImages {
  readonly records: readonly ImageRecord[];
  /** The ids of the images of all containers and tasks of the node. */
  readonly usedIds: ReadonlySet<string>;
  /** The time since an image was last pulled or looked up. */
  idleMs(id: string): number;
}

/** As in the column `Use%` of df(1): blocks that are reserved for root do not count. */
export function usedPercent({ sizeBytes, freeBytes, availableBytes }: DiskSpace): number {
  const used = sizeBytes - freeBytes;
  return used > 0 ? (100 * used) / (used + availableBytes) : 0;
}

/** The bytes to free until the disk is `marginPercent` below the threshold. */
export function excessBytes(space: DiskSpace, thresholdPercent: number): number {
  const excessPercent = usedPercent(space) - Math.max(0, thresholdPercent - marginPercent);
  if (excessPercent <= 0) return 0;
  return Math.ceil(((space.sizeBytes - space.freeBytes) * excessPercent) / usedPercent(space));
}

/** Which images one step removes. */
export interface Sweep {
  readonly origin: 'pull' | 'deployment';
  readonly idleMsMin: number;
  /** The images of this many deployments of each stack stay. */
  readonly keptDeployments: number;
  /** This many of a repository's newest tags stay, for a deployment that does not build. */
  readonly keptTags: number;
}

const { usual, onFullDisk } = keptDeployments;
const built = { origin: 'deployment', idleMsMin: builtIdleMsMin } as const;

/** The first runs on any disk. The others follow in this order while the disk is too full. */
export const sweeps = {
  superseded: { ...built, keptDeployments: usual, keptTags: usual },
  pulled: { origin: 'pull', idleMsMin, keptDeployments: 0, keptTags: 0 },
  older: { ...built, keptDeployments: onFullDisk, keptTags: 0 },
} as const satisfies Record<string, Sweep>;

/** Each copy of a stack has tags of its own, which would stay for good. */
function idsOfNewestTags(records: readonly ImageRecord[], count: number): string[] {
  const tagged = records
    .filter((one) => isTagged(one) && !isImageOfCopy(one.name))
    .sort((a, b) => b.createdAt.localeCompare(a.createdAt));
  return [...Map.groupBy(tagged, ({ name }) => repositoryOf(name)).values()].flatMap((own) =>
    own.slice(0, count).map(({ configDigest }) => configDigest),
  );
}

/**
 * The images that may go unless the leader needs them: those that have the sweep's origin under each
 * of their names, and that the node does not use. The one that has been idle longest comes first, then
 * the oldest.
 */
export function candidatesOf(
  { records, usedIds, idleMs }: NodeImages,
  sweep: Sweep,
): readonly ImageNames[] {
  const keptIds = new Set([...usedIds, ...idsOfNewestTags(records, sweep.keptTags)]);
  return [...Map.groupBy(records, ({ configDigest }) => configDigest)]
    .filter(([id, own]) => !keptIds.has(id) && own.every(({ origin }) => origin === sweep.origin))
    .map(([id, own]) => ({ id, own, idle: idleMs(id), createdAt: own[0]?.createdAt ?? '' }))
    .filter(({ idle }) => idle >= sweep.idleMsMin)
    .sort((a, b) => (a.idle === b.idle ? a.createdAt.localeCompare(b.createdAt) : b.idle - a.idle))
    .map(({ id, own }) => ({
      id,
      names: own.map(({ name }) => name),
      digests: [...new Set(own.map(({ targetDigest }) => targetDigest))],
    }));
}
