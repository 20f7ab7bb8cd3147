/**
 * The format of compressed log files: a sequence of blocks, each of which is two frames of
 * Zstandard. The first is a skippable frame with a `LogBlockHead`. The second has the block's heads,
 * followed by its text. So files can be joined, and `zstd -dc` shows their text.
 */
import type { FileHandle } from 'node:fs/promises';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { freeBuffer, movedBuffer } from '#lib/memory/collector';
import { LogBlockHead } from '#proto/gen/shoal';
import { type Block, noticeBlock, type StoredBlock } from './block.ts';

/** The frames of one block. It takes 1.5 ms to compress them, for which the daemon stands still. */
export const packedFrameBytesMax = 256 * 1024;

const skippableMagic = 0x184d2a50;
/** The magic number and the size of the head. */
const prefixBytes = 8;
const headBytesMax = 256;
/** Holds any block, even if its content could not be compressed. */
const windowBytes = packedFrameBytesMax + 4096;

/** Higher levels are slower, and make usual logs no smaller. */
const params = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };

/** The task that has written a log. */
export type Writer = Pick<LogBlockHead, 'taskId' | 'slot'>;

export interface PackedBlock extends StoredBlock, Writer {
  /** As in the file. */
  readonly bytes: Buffer;
}

/** The rest of the log stays readable. */
function damagedBlock(timeMs: number): Block {
  return noticeBlock('a part of this log is damaged on the disk', timeMs).load();
}

function unpack({ firstMs, headsBytes, textBytes }: LogBlockHead, packed: Buffer): Block {
  const size = headsBytes + textBytes;
  try {
    // With a chunk that holds everything, the result is not copied again.
    const chunkSize = Math.min(size, packedFrameBytesMax) + constants.Z_MIN_CHUNK;
    const content = movedBuffer(
      zstdDecompressSync(packed, { chunkSize, maxOutputLength: windowBytes }),
    );
    if (content.length !== size) return damagedBlock(firstMs);
    return { heads: content.subarray(0, headsBytes), text: content.subarray(headsBytes) };
  } catch {
    return damagedBlock(firstMs);
  }
}

function packedBlock(head: LogBlockHead, bytes: Buffer): PackedBlock {
  const { taskId, slot, firstMs, lastMs, frameBytes, packedBytes } = head;
  const load = (): Block => unpack(head, bytes.subarray(bytes.length - packedBytes));
  return { taskId, slot, firstMs, lastMs, frameBytes, bytes, load };
}

/** The block cannot be loaded again afterwards. */
export function pack({ load, ...about }: StoredBlock, { taskId, slot }: Writer): PackedBlock {
  const { heads, text } = load();
  const content = Buffer.concat([heads, text]);
  const packed = zstdCompressSync(content, { params, chunkSize: windowBytes });
  const sizes = { headsBytes: heads.length, textBytes: text.length, packedBytes: packed.length };
  const head = { ...about, taskId, slot, ...sizes };
  const encoded = LogBlockHead.encode(head);
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32LE(skippableMagic, 0);
  prefix.writeUInt32LE(encoded.length, 4);
  const bytes = Buffer.concat([prefix, encoded, packed]);
  for (const spent of [text, content, packed]) freeBuffer(spent);
  return packedBlock(head, bytes);
}

/** Returns the block with which `bytes` begin; undefined if it is incomplete or invalid. */
function firstBlock(bytes: Buffer): PackedBlock | undefined {
  if (bytes.length < prefixBytes || bytes.readUInt32LE(0) !== skippableMagic) return undefined;
  const headEnd = prefixBytes + bytes.readUInt32LE(4);
  if (headEnd > Math.min(bytes.length, headBytesMax)) return undefined;
  try {
    const head = LogBlockHead.decode(bytes.subarray(prefixBytes, headEnd));
    const end = headEnd + head.packedBytes;
    return end > bytes.length ? undefined : packedBlock(head, bytes.subarray(0, end));
  } catch {
    return undefined;
  }
}

/** Yields the blocks of a file. If it cannot find the next one, a damaged block ends the file. */
export async function* packedBlocks(handle: FileHandle): AsyncGenerator<PackedBlock> {
  const { size, mtimeMs } = await handle.stat();
  let writer: Writer = { taskId: '', slot: 0 };
  for (let offset = 0; offset < size;) {
    const window = Buffer.allocUnsafe(Math.min(windowBytes, size - offset));
    const { bytesRead } = await handle.read(window, 0, window.length, offset);
    let rest = window.subarray(0, bytesRead);
    for (let block = firstBlock(rest); block !== undefined; block = firstBlock(rest)) {
      yield block;
      writer = block;
      rest = rest.subarray(block.bytes.length);
    }
    if (rest.length === bytesRead) {
      const timeMs = Math.round(mtimeMs);
      const about = { ...writer, firstMs: timeMs, lastMs: timeMs, frameBytes: 1 };
      yield { ...about, bytes: Buffer.alloc(0), load: () => damagedBlock(timeMs) };
      return;
    }
    offset += bytesRead - rest.length;
  }
}
