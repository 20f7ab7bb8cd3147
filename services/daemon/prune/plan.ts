/** Decides when a node removes unused images and build cache, and which images it may remove. Pure. */

import { groupBy } from '#lib/collections';
import type { DiskSpace } from '#lib/disk/space';
import type { LocalImage } from '#machine/images/image-store';
import type { ImageNames } from '#proto/gen/shoal';

/** A removal goes this far below the threshold, so that not every pull causes another one. */
export const marginPercent = 5;
/** The time between the pull of an image and the creation of its container is far shorter. */
export const idleMsMin = 60_000;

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

/**
 * The images that may go unless a service names them: those that the node has pulled under each of
 * their names and does not use. The one that has been idle longest comes first, then the oldest.
 */
export function candidatesOf({ records, usedIds, idleMs }: NodeImages): readonly ImageNames[] {
  return [...groupBy(records, ({ configDigest }) => configDigest)]
    .filter(([id, own]) => !usedIds.has(id) && own.every(({ origin }) => origin === 'pull'))
    .map(([id, own]) => ({ id, own, idle: idleMs(id), createdAt: own[0]?.createdAt ?? '' }))
    .filter(({ idle }) => idle >= idleMsMin)
    .sort((a, b) => (a.idle === b.idle ? a.createdAt.localeCompare(b.createdAt) : b.idle - a.idle))
    .map(({ id, own }) => ({
      id,
      names: own.map(({ name }) => name),
      digests: [...new Set(own.map(({ targetDigest }) => targetDigest))],
    }));
}
