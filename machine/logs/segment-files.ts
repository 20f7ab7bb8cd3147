/**
 * The files of a container's rotated log: `1.log`, `2.log`, … A complete file may be compressed to
 * `1.log.gz`. A compressed file is read from an uncompressed copy without a name, so that readers
 * can start anywhere in it.
 */

import { createReadStream, createWriteStream } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';

export function segmentPath(folder: string, number: number): string {
  return join(folder, `${number}.log`);
}

function compressedPath(folder: string, number: number): string {
  return `${segmentPath(folder, number)}.gz`;
}

/** Returns the numbers of the existing files, oldest first. */
export async function listSegments(folder: string): Promise<readonly number[]> {
  const names = (await unlessMissing(readdir(folder))) ?? [];
  const numbers = names.map((name) => Number(/^(\d+)\.log(?:\.gz)?$/.exec(name)?.[1] ?? 0));
  // While a file is being replaced by its compressed form, both exist.
  return [...new Set(numbers)].filter((number) => number > 0).sort((a, b) => a - b);
}

/** Opens a file for reading. Returns undefined if it was removed. */
export async function openSegment(folder: string, number: number): Promise<FileHandle | undefined> {
  const plain = await unlessMissing(open(segmentPath(folder, number), 'r'));
  return plain ?? (await unlessMissing(openCompressed(compressedPath(folder, number))));
}

let copies = 0;

async function openCompressed(path: string): Promise<FileHandle> {
  const copy = `${path}.${process.pid}.${copies++}.tmp`;
  try {
    const target = createWriteStream(copy, { flags: 'wx', mode: 0o600 });
    await pipeline(createReadStream(path), createGunzip(), target);
    return await open(copy, 'r');
  } finally {
    await rm(copy, { force: true });
  }
}

/** Whether only the compressed form of the file exists. */
export async function isCompressed(folder: string, number: number): Promise<boolean> {
  if ((await unlessMissing(stat(segmentPath(folder, number)))) !== undefined) return false;
  return (await unlessMissing(stat(compressedPath(folder, number)))) !== undefined;
}

/** Each compression keeps a thread of Node.js's pool busy, which all file access needs. */
const compressions = new Limiter(1);

/** Replaces a complete file by its compressed form. On failure or abort the file stays. */
export function compressSegment(
  folder: string,
  number: number,
  signal: AbortSignal,
): Promise<void> {
  return compressions.run(async () => {
    const path = segmentPath(folder, number);
    const temporary = `${compressedPath(folder, number)}.tmp`;
    try {
      const target = createWriteStream(temporary, { mode: 0o600 });
      await pipeline(createReadStream(path), createGzip(), target, { signal });
      await rename(temporary, compressedPath(folder, number));
      await rm(path, { force: true });
    } finally {
      await rm(temporary, { force: true });
    }
  }, signal);
}

export async function removeSegment(folder: string, number: number): Promise<void> {
  for (const path of [segmentPath(folder, number), compressedPath(folder, number)]) {
    await rm(path, { force: true });
  }
}
