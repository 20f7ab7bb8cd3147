/** Feeds an archive, which may be compressed, to a parser of tar-stream. */
import type { Readable } from 'node:stream';
import type { Extract, Header } from 'tar-stream';
import { decompress, tarHeaderBytes } from './decompress.ts';

const endMarker = Buffer.alloc(2 * tarHeaderBytes);

/** Calls `add` for one entry after the other. What it does not read of a body is skipped. */
export async function readTar(
  archive: AsyncIterable<Uint8Array>,
  tar: Extract,
  add: (header: Header, body: AsyncIterable<Uint8Array>) => Promise<unknown>,
  signal: AbortSignal,
): Promise<{ readonly hasEndMarker: boolean }> {
  let source: Readable | undefined;
  const stop = (): void => {
    source?.destroy();
    tar.destroy(signal.reason instanceof Error ? signal.reason : undefined);
  };
  signal.addEventListener('abort', stop, { once: true });
  try {
    source = await decompress(archive);
    source.on('error', (error) => tar.destroy(error));
    source.pipe(tar);
    let [bytes, lastBodyEnd, tail] = [0, 0, Buffer.alloc(0)];
    source.on('data', (piece: Buffer) => {
      bytes += piece.length;
      tail = Buffer.concat([tail, piece.subarray(-endMarker.length)]).subarray(-endMarker.length);
    });
    for await (const entry of tar) {
      // tar-stream's entries are async iterable, but their type does not say so.
      await add(entry.header, entry as unknown as AsyncIterable<Uint8Array>);
      entry.resume();
      lastBodyEnd = entry.offset + tarHeaderBytes + (entry.header.size ?? 0);
    }
    return { hasEndMarker: bytes - lastBodyEnd >= endMarker.length && tail.equals(endMarker) };
  } finally {
    signal.removeEventListener('abort', stop);
    source?.destroy();
  }
}
