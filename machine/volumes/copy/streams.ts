/** Reads and writes streams of bytes with backpressure. */
import type { Writable } from 'node:stream';
import { brokenLink } from '#model/volumes/transfer';

/** Resolves when the stream no longer needs the bytes: to true, or to false if it is closed. */
export function writeTo(stream: Writable, bytes: Uint8Array): Promise<boolean> {
  return new Promise((resolve) => {
    if (!stream.writable) return resolve(false);
    const done = (): void => {
      stream.off('close', done);
      resolve(!stream.destroyed && stream.errored === null);
    };
    stream.on('close', done).write(bytes, done);
  });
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
    for await (const part of this.take(length)) parts.push(Uint8Array.from(part));
    return Buffer.concat(parts);
  }

  async *take(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      const chunk = await this.next();
      if (chunk === undefined) throw brokenLink('the other node ended early');
      this.#buffered = chunk.subarray(left);
      yield chunk.subarray(0, left);
      left -= chunk.length;
    }
  }

  /** Resolves to undefined at the end. The bytes are valid until the next call. */
  async next(): Promise<Uint8Array | undefined> {
    const buffered = this.#buffered;
    if (buffered.length === 0) return (await this.#chunks.next()).value;
    this.#buffered = new Uint8Array();
    return buffered;
  }
}
