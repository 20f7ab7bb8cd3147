/**
 * Gives a file new data and keeps its inode. A container may have mounted or opened the file, and its
 * later writes would be lost in a replaced one.
 */
import { closeSync, constants, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { hasCode, unlessMissing } from '#lib/errors';
import { pathOnly } from '#lib/files/walk';
import { archiveBytesMax } from '#model/files/archive';
import { lineOf } from './content.ts';

/** A program has `changed` the file since it was listed. An `unfit` entry must be replaced. */
export type Overwrite = 'done' | 'changed' | 'unfit';

function writeRange(fd: number, data: Uint8Array, start: number, end: number): void {
  for (let at = start; at < end;) at += writeSync(fd, data, at, end - at, at);
}

/** Synchronous, so that the write follows the check at once. */
function swap(path: string, size: number, data: Uint8Array, listed: string | undefined): Overwrite {
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.alloc(size + 1);
    const old = buffer.subarray(0, readSync(fd, buffer));
    if (listed !== undefined && lineOf('file', old) !== listed) return 'changed';
    try {
      // The end comes first, so that a full disk leaves the old data whole.
      writeRange(fd, data, old.length, data.length);
      writeRange(fd, data, 0, Math.min(old.length, data.length));
    } catch (error) {
      ftruncateSync(fd, old.length);
      throw error;
    }
    if (data.length < old.length) ftruncateSync(fd, data.length);
    return 'done';
  } finally {
    closeSync(fd);
  }
}

/** `listed` is the file's line in the listing. It follows no link, and opens no device. */
export async function overwrite(
  at: Buffer,
  data: Uint8Array,
  listed: string | undefined,
): Promise<Overwrite> {
  const entry = await unlessMissing(open(at, pathOnly | constants.O_NOFOLLOW));
  if (entry === undefined) return 'unfit';
  try {
    const stats = await entry.stat();
    if (!stats.isFile() || stats.nlink > 1) return 'unfit';
    if (stats.size > archiveBytesMax) return 'changed';
    return swap(`/proc/self/fd/${entry.fd}`, stats.size, data, listed);
  } catch (error) {
    // Nobody can write to a program while it runs.
    if (hasCode(error, 'ETXTBSY')) return 'unfit';
    throw error;
  } finally {
    await entry.close();
  }
}
