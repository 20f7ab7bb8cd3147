/**
 * Atomic writes of small files: the content goes into a temporary file, which is synced and renamed
 * over the target. After a crash at any moment a reader finds the old content or the new one.
 */
import { dirname } from 'node:path';
import { explain, hasCode, unlessMissing } from '../errors.ts';
import { KeyedMutex } from '../keyed-mutex.ts';
import type { Logger } from '../log.ts';
import { type Disk, ownerOnly } from './disk.ts';
import { withPath } from './problem.ts';

export function temporaryOf(path: string): string {
  return `${path}.tmp`;
}

const mutexes = new WeakMap<Disk, KeyedMutex>();

/** Runs `work` after all earlier work on the same path. */
function inTurn(disk: Disk, path: string, work: () => Promise<void>): Promise<void> {
  const mutex = mutexes.get(disk) ?? new KeyedMutex();
  mutexes.set(disk, mutex);
  return mutex.run(path, work);
}

/**
 * Replaces the file at `path`, and creates its directory if that is missing. Writes of one path take
 * turns, because one could rename the unfinished temporary file of the other.
 */
export function writeDurable(
  disk: Disk,
  path: string,
  content: string | Uint8Array,
  permissions: number = ownerOnly.file,
): Promise<void> {
  const [directory, temporary] = [dirname(path), temporaryOf(path)];
  return inTurn(disk, path, async () => {
    await inTurn(disk, directory, async () => {
      if ((await disk.stat(directory)) === undefined) await disk.makeDurableDirectory(directory);
    });
    // A leftover temporary file may be a symbolic link, or readable by others.
    await disk.remove(temporary);
    try {
      await disk.create(temporary, content, permissions);
      await disk.rename(temporary, path);
    } catch (error) {
      // On a full disk the part that was written would take the last space. A file that exists
      // already belongs to another process.
      if (!hasCode(error, 'EEXIST')) {
        await disk.remove(temporary).catch(() => undefined);
      }
      throw withPath(error, path);
    }
    await disk.syncDirectory(directory);
  });
}

/** Durably removes the file, if it exists, and any leftover temporary file. */
export function removeDurable(disk: Disk, path: string): Promise<void> {
  return inTurn(disk, path, async () => {
    for (const each of [path, temporaryOf(path)]) await disk.remove(each);
    await unlessMissing(disk.syncDirectory(dirname(path)));
  });
}

export function damagedPath(path: string): string {
  return `${path}.damaged`;
}

/** Keeps a damaged file under another name. Only logs a failure: the disk may take no writes. */
export async function setAside(disk: Disk, path: string, log: Logger): Promise<void> {
  try {
    await disk.rename(path, damagedPath(path));
    await disk.syncDirectory(dirname(path));
  } catch (error) {
    log.warn('a damaged file was not set aside', { path, err: explain(error) });
  }
}
