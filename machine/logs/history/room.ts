/** Decides how much room the logs of services get on a disk, and which of their files go. Pure. */
import { sumOf } from '#lib/collections';
import type { DiskSpace } from '#lib/disk/space';
import type { LogRetention } from '#model/settings/types/log-retention';
import { fillingBelowBytes } from '../../conditions/disk-state.ts';
import { filesToKeep, type LogFile } from '../access-retention.ts';

/** Stands for the size of a file system that has none. */
const unknownDiskBytes = 20 * 1024 ** 3;
/** Logs give way before the disk counts as filling, and after unused images. */
const reserveFactor = 1.2;
/** The last lines explain why a disk fills, so this part of the share stays until it is almost full. */
const lastShare = 0.1;
const lastReserveFactor = 0.3;

export function shareBytesOf({ size }: LogRetention, { sizeBytes }: DiskSpace): number {
  return 'bytes' in size ? size.bytes : ((sizeBytes || unknownDiskBytes) * size.percent) / 100;
}

/** By this much the use of the disk may grow before the logs are measured again. */
export function sweepStepBytes(retention: LogRetention, space: DiskSpace): number {
  return Math.min(shareBytesOf(retention, space) / 16, fillingBelowBytes(space) / 8);
}

/** Returns how much the logs may take, which take `usedBytes` now. */
export function roomFor(retention: LogRetention, space: DiskSpace, usedBytes: number): number {
  const share = shareBytesOf(retention, space);
  const leaving = (factor: number): number =>
    usedBytes + space.availableBytes - fillingBelowBytes(space) * factor;
  const last = Math.min(share * lastShare, leaving(lastReserveFactor));
  return Math.max(0, last, Math.min(share, leaving(reserveFactor)));
}

export interface KeptFile extends LogFile {
  /** `always` is for the last files of a running task, `old` for the last one of an ended task. */
  readonly stays?: 'always' | 'old' | undefined;
}

export interface Drops<T> {
  readonly expired: readonly T[];
  readonly crowdedOut: readonly T[];
}

/**
 * Takes the files of each service. The service with the largest logs gives up its oldest file first,
 * so none loses a line to a busier one while it has less than an equal share.
 */
export function filesToDrop<T extends KeptFile>(
  services: ReadonlyMap<string, readonly T[]>,
  roomBytes: number,
  expiredBeforeMs: number,
): Drops<T> {
  const isExpired = (file: T): boolean => !file.stays && file.modifiedMs < expiredBeforeMs;
  const all = [...services.values()].flat();
  const fixedBytes = sumOf(
    all.filter(({ stays }) => stays === 'always'),
    'bytes',
  );
  const logs = new Map<string, readonly T[]>();
  for (const [id, files] of services) {
    const rest = files.filter((file) => file.stays !== 'always' && !isExpired(file));
    logs.set(
      id,
      rest.sort((a, b) => a.modifiedMs - b.modifiedMs),
    );
  }
  // Many running tasks must not take all room from the quiet services.
  const bytesMax = Math.max(roomBytes - fixedBytes, roomBytes / 2);
  const counts = filesToKeep(logs, { bytesMax, keepMs: Number.POSITIVE_INFINITY }, 0);
  const crowdedOut = [...logs].flatMap(([id, files]) => {
    return files.slice(0, files.length - (counts.get(id) ?? 0));
  });
  return { expired: all.filter(isExpired), crowdedOut };
}
