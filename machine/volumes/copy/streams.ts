/** Reads and writes streams of bytes with backpressure. */
import type { Readable, Writable } from 'node:stream';
import { brokenLink } from '#proto/model/volumes/transfer';

/** Resolves to true when the stream takes more, and to false if it is closed. */
export async function writeTo(stream: Writable, bytes: Uint8Array): Promise<boolean> {
  if (!stream.writable) return false;
  if (stream.write(bytes)) return true;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      stream.off('drain', done).off('close', done);
      resolve();
    };
    stream.on('drain', done).on('close', done);
  });
  return !stream.destroyed;
}

/** Yields what a stream has, and ends when it ends or breaks. It leaves the other direction open. */
export async function* chunksOf(stream: Readable): AsyncGenerator<Uint8Array> {
  try {
    yield* stream.iterator({ destroyOnReturn: false });
  } catch {
    // rsync notices that data is missing.
  }
}

/** Reads pieces of known length from the start of a stream, and then hands over the rest. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffered: Uint8Array = new Uint8Array();

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#chunks = input[Symbol.asyncIterator]();
  }

  async read(length: number): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const part of this.take(length)) parts.push(part);
    return Buffer.concat(parts);
  }

  async *take(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0; ) {
      const chunk = await this.next();
      if (chunk === undefined) throw brokenLink('the other node ended early');
      this.#buffered = chunk.subarray(left);
      yield chunk.subarray(0, left);
      left -= chunk.length;
    }
  }

  /** Resolves to undefined at the end. */
  async next(): Promise<Uint8Array | undefined> {
    const buffered = this.#buffered;
    if (buffered.length === 0) return (await this.#chunks.next()).value;
    this.#buffered = new Uint8Array();
    return buffered;
  }
}
