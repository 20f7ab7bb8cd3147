/**
 * Atomic writes of small files: the content goes into a temporary file, which is synced and renamed
 * over the target. After a crash at any moment a reader finds the old content or the new one.
 */
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { explain } from '../errors.ts';
import type { Logger } from '../log.ts';
import { withPath } from './problem.ts';

/** Makes creations, renames and deletions in `directory` durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Creates the directory and its parents, unless they exist. */
export async function makeDirectory(directory: string, mode: number): Promise<void> {
  try {
    await mkdir(directory, { recursive: true, mode });
  } catch (error) {
    // The recursive form reports most failures as ENOENT, also a full or read-only disk.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    if (dirname(directory) !== directory) await makeDirectory(dirname(directory), mode);
    await mkdir(directory, { mode });
  }
}

function temporaryOf(path: string): string {
  return `${path}.tmp`;
}

/** Replaces the file at `path`. The default mode, for secrets, lets only the owner read it. */
export async function writeDurable(
  path: string,
  content: string | Uint8Array,
  mode = 0o600,
): Promise<void> {
  await makeDirectory(dirname(path), 0o700);
  const temporary = temporaryOf(path);
  // A leftover temporary file may be a symbolic link, or readable by others.
  await rm(temporary, { force: true });
  const handle = await open(temporary, 'wx', mode);
  try {
    await handle.writeFile(content);
    await handle.sync();
  } catch (error) {
    // On a full disk the part that was written would take the last space.
    await rm(temporary, { force: true }).catch(() => undefined);
    throw withPath(error, path);
  } finally {
    await handle.close();
  }
  await rename(temporary, path);
  await syncDirectory(dirname(path));
}

/** Returns the content of the file, or undefined if it does not exist. */
export async function readIfExists(path: string): Promise<Buffer | undefined> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw withPath(error, path);
  }
}

/** Durably removes the file, if it exists, and any leftover temporary file. */
export async function removeDurable(path: string): Promise<void> {
  for (const each of [path, temporaryOf(path)]) await rm(each, { force: true });
  await syncDirectory(dirname(path));
}

export function damagedPath(path: string): string {
  return `${path}.damaged`;
}

/** Keeps a damaged file under another name. Only logs a failure: the disk may take no writes. */
export async function setAside(path: string, log: Logger): Promise<void> {
  try {
    await rename(path, damagedPath(path));
    await syncDirectory(dirname(path));
  } catch (error) {
    log.warn('a damaged file was not set aside', { path, err: explain(error) });
  }
}
