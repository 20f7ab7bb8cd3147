/**
 * Atomic writes of small files: the content goes into a temporary file, which is synced and renamed
 * over the target. After a crash at any moment a reader finds the old content or the new one.
 */
import { dirname } from 'node:path';
import { explain } from '../errors.ts';
import type { Logger } from '../log.ts';
import { type Disk, ownerOnly } from './disk.ts';
import { withPath } from './problem.ts';

function temporaryOf(path: string): string {
  return `${path}.tmp`;
}

/** Replaces the file at `path`, and creates its directory if that is missing. */
export async function writeDurable(
  disk: Disk,
  path: string,
  content: string | Uint8Array,
  permissions: number = ownerOnly.file,
): Promise<void> {
  await disk.makeDirectory(dirname(path), ownerOnly.directory);
  const temporary = temporaryOf(path);
  // A leftover temporary file may be a symbolic link, or readable by others.
  await disk.remove(temporary);
  try {
    await disk.create(temporary, content, permissions);
  } catch (error) {
    // On a full disk the part that was written would take the last space. A file that exists
    // already belongs to another writer.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      await disk.remove(temporary).catch(() => undefined);
    }
    throw withPath(error, path);
  }
  await disk.rename(temporary, path);
  await disk.syncDirectory(dirname(path));
}

/** Durably removes the file, if it exists, and any leftover temporary file. */
export async function removeDurable(disk: Disk, path: string): Promise<void> {
  for (const each of [path, temporaryOf(path)]) await disk.remove(each);
  await disk.syncDirectory(dirname(path));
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
