/**
 * Files that say what a member has found out about its log. They keep it from taking part after any
 * number of restarts, when the log itself looks sound again.
 */
import type { Disk } from '#lib/disk/disk';

/**
 * `lost-entries`: the log has lost entries which this member may have acknowledged.
 * `diverged`: its committed entries contradict those of a leader.
 */
export type Mark = 'lost-entries' | 'diverged';

/** The file is empty, so that it fits on a full disk. */
export async function setMark(disk: Disk, directory: string, mark: Mark): Promise<void> {
  const file = await disk.open(`${directory}/${mark}`, 'write');
  await file.sync().finally(() => file.close());
  await disk.syncDirectory(directory);
}

export async function hasMark(disk: Disk, directory: string, mark: Mark): Promise<boolean> {
  return (await disk.list(directory)).includes(mark);
}

export async function clearMark(disk: Disk, directory: string, mark: Mark): Promise<void> {
  await disk.remove(`${directory}/${mark}`);
  await disk.syncDirectory(directory);
}
