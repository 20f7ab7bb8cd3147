/** Reads a whole stream into memory, within a limit. */
import type { Chunks } from './chunks.ts';

/** Returns undefined, and stops reading, as soon as the stream has more than `bytesMax` bytes. */
export async function chunksAtMost(
  stream: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<Chunks | undefined> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > bytesMax) return undefined;
    chunks.push(chunk);
  }
  return chunks;
}

/** Like `chunksAtMost`, in one buffer. */
export async function readAtMost(
  stream: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<Buffer | undefined> {
  const chunks = await chunksAtMost(stream, bytesMax);
  return chunks && Buffer.concat(chunks);
}
