/** Bytes in pieces, for data that may be larger than a buffer or than one call of a cipher. */

export type Chunks = readonly Uint8Array[];

export function lengthOf(chunks: Chunks): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

/** The bytes from `start` up to `end`, without a copy. */
export function sliceOf(chunks: Chunks, start: number, end = Number.POSITIVE_INFINITY): Chunks {
  const parts: Uint8Array[] = [];
  let at = 0;
  for (const chunk of chunks) {
    const part = chunk.subarray(Math.max(0, start - at), Math.max(0, end - at));
    if (part.length > 0) parts.push(part);
    at += chunk.length;
  }
  return parts;
}

/** Joins neighbours until each piece but the last has at least `bytesMin`. */
export async function* joined(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  bytesMin: number,
): AsyncGenerator<Uint8Array> {
  let [pending, bytes]: [Uint8Array[], number] = [[], 0];
  for await (const chunk of chunks) {
    pending.push(chunk);
    bytes += chunk.length;
    if (bytes < bytesMin) continue;
    yield Buffer.concat(pending);
    [pending, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(pending);
}
