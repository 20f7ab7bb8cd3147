/**
 * The files of a container's rotated log: `1.log`, `2.log`, … A complete file may be compressed to
 * `1.log.zst`, whose time of modification is that of its last line. Version 0.6.0 wrote `1.log.gz`.
 */

import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { unlessMissing } from '#lib/errors';
import { freeBuffer } from '#lib/memory/collector';
import { type StoredBlock, storedFrames } from './block.ts';
import {
  type PackedBlock,
  pack,
  packedBlocks,
  packedFrameBytesMax,
  type Writer,
} from './packed.ts';

export function segmentPath(folder: string, number: number): string {
  return join(folder, `${number}.log`);
}

export function packedPath(folder: string, number: number): string {
  return `${segmentPath(folder, number)}.zst`;
}

/** The forms of a file, in the order in which it gets them. */
const forms = ['plain', 'gzip', 'packed'] as const;
type Form = (typeof forms)[number];

/** The name of each form. */
function pathsOf(folder: string, number: number): readonly [string, string, string] {
  const plain = segmentPath(folder, number);
  return [plain, `${plain}.gz`, packedPath(folder, number)];
}

/** Returns the numbers of the existing files, oldest first. */
export async function listSegments(folder: string): Promise<readonly number[]> {
  const names = (await unlessMissing(readdir(folder))) ?? [];
  const numbers = names.map((name) => Number(/^(\d+)\.log(?:\.gz|\.zst)?$/.exec(name)?.[1] ?? 0));
  // While a file is being replaced by its compressed form, both exist.
  return [...new Set(numbers)].filter((number) => number > 0).sort((a, b) => a - b);
}

export interface SegmentFacts {
  readonly form: Form;
  readonly bytes: number;
  readonly modifiedMs: number;
}

/** Undefined if the file does not exist. */
export async function describeSegment(
  folder: string,
  number: number,
): Promise<SegmentFacts | undefined> {
  for (const [index, path] of pathsOf(folder, number).entries()) {
    const found = await stat(path, { throwIfNoEntry: false });
    if (found === undefined) continue;
    const form = forms[index] ?? 'packed';
    return { form, bytes: found.size, modifiedMs: Math.round(found.mtimeMs) };
  }
  return undefined;
}

/** Returns the number of the file that follows. It lists the folder, which can be long, only rarely. */
export async function nextSegment(folder: string, number: number): Promise<number | undefined> {
  // Files go in the order of their numbers, so while this one exists, the next one was not removed.
  const [own, next] = await Promise.all([
    describeSegment(folder, number),
    describeSegment(folder, number + 1),
  ]);
  if (next !== undefined) return number + 1;
  return own?.form === 'plain' ? undefined : (await listSegments(folder)).find((n) => n > number);
}

export interface Segment {
  readonly handle: FileHandle;
  readonly form: Form;
}

/** Opens a file for reading. Returns undefined if it was removed. */
export async function openSegment(folder: string, number: number): Promise<Segment | undefined> {
  for (const [index, path] of pathsOf(folder, number).entries()) {
    const handle = await unlessMissing(open(path, 'r'));
    if (handle !== undefined) return { handle, form: forms[index] ?? 'packed' };
  }
  return undefined;
}

/** Yields the complete frames of an uncompressed file. `buffer` must hold the longest frame. */
async function* plainBlocks(
  handle: FileHandle,
  start: number,
  buffer: Buffer,
): AsyncGenerator<StoredBlock> {
  for (let offset = start; ;) {
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, offset);
    const block = storedFrames(buffer.subarray(0, bytesRead), bytesRead === buffer.length);
    if (block === undefined) return;
    offset += block.frameBytes;
    yield block;
    if (bytesRead < buffer.length) return;
  }
}

/** Unlike a read stream, this leaves the handle open if the reader stops early. */
async function* chunksOf(handle: FileHandle): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await handle.read({ position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Like `plainBlocks`, for a gzip file. It is unpacked in memory, because the disk may be full. */
async function* gzipBlocks(handle: FileHandle, bytesMax: number): AsyncGenerator<StoredBlock> {
  // An error of either stream ends the iteration.
  const unpacked = pipeline(chunksOf(handle), createGunzip(), () => {});
  await using chunks = unpacked[Symbol.asyncIterator]();
  let rest = Buffer.alloc(0);
  for (;;) {
    while (rest.length < bytesMax) {
      const { done, value } = await chunks.next();
      if (done) break;
      rest = Buffer.concat([rest, value]);
    }
    const block = storedFrames(rest.subarray(0, bytesMax), rest.length >= bytesMax);
    if (block === undefined) return;
    rest = rest.subarray(block.frameBytes);
    yield block;
  }
}

/** A compressed file is read from its beginning, an uncompressed one from `start`. */
export function blocksOf(
  { handle, form }: Segment,
  start: number,
  buffer: Buffer,
): AsyncGenerator<StoredBlock> {
  if (form === 'plain') return plainBlocks(handle, start, buffer);
  return form === 'gzip' ? gzipBlocks(handle, buffer.length) : packedBlocks(handle);
}

/** Yields all blocks of a file, and none if it was removed. */
export async function* segmentBlocks(folder: string, number: number): AsyncGenerator<StoredBlock> {
  const segment = await openSegment(folder, number);
  if (segment === undefined) return;
  await using handle = segment.handle;
  if (segment.form === 'packed') yield* packedBlocks(handle);
  else if (segment.form === 'gzip') yield* gzipBlocks(handle, packedFrameBytesMax);
  else {
    const buffer = Buffer.allocUnsafe(packedFrameBytesMax);
    try {
      yield* plainBlocks(handle, 0, buffer);
    } finally {
      freeBuffer(buffer);
    }
  }
}

/** Returns the time of a file's first line; 0 if it has none. */
export async function firstLineMs(folder: string, number: number): Promise<number> {
  for await (const { firstMs } of segmentBlocks(folder, number)) return firstMs;
  return 0;
}

const blocksPerWrite = 32;

async function writeAll(target: FileHandle, parts: readonly Buffer[]): Promise<void> {
  const bytes = Buffer.concat(parts);
  await target.appendFile(bytes);
  freeBuffer(bytes);
}

/** Replaces `path` with a file of these blocks, all at once. */
export async function writePacked(
  path: string,
  blocks: Iterable<PackedBlock> | AsyncIterable<PackedBlock>,
): Promise<void> {
  const temporary = `${path}.tmp`;
  try {
    await using target = await open(temporary, 'w', 0o600);
    let lastMs = 0;
    let waiting: Buffer[] = [];
    for await (const block of blocks) {
      lastMs = Math.max(lastMs, block.lastMs);
      if (waiting.push(block.bytes) < blocksPerWrite) continue;
      await writeAll(target, waiting);
      waiting = [];
    }
    await writeAll(target, waiting);
    await target.utimes(new Date(lastMs), new Date(lastMs));
    // The caller removes the only other copy.
    await target.sync();
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** Replaces a complete file by its compressed form. On failure or abort the file stays. */
export async function compressSegment(
  folder: string,
  number: number,
  writer: Writer,
  signal: AbortSignal,
): Promise<void> {
  const [plain, gzip, packed] = pathsOf(folder, number);
  async function* blocks(): AsyncGenerator<PackedBlock> {
    for await (const block of segmentBlocks(folder, number)) {
      signal.throwIfAborted();
      yield pack(block, writer);
    }
  }
  await writePacked(packed, blocks());
  for (const path of [plain, gzip]) await rm(path, { force: true });
}

export async function removeSegment(folder: string, number: number): Promise<void> {
  const paths = [...pathsOf(folder, number), `${packedPath(folder, number)}.tmp`];
  await Promise.all(paths.map((path) => rm(path, { force: true })));
}
