/** Reads and writes streams of bytes with backpressure. */
import type { Readable, Writable } from 'node:stream';
import { Wakeup } from '#lib/signal';
import { brokenLink } from '#proto/model/volumes/transfer';

/** What may wait in each direction. Smaller amounts cost more system calls and wake-ups. */
const aheadBytesMax = 256 * 1024;

/** Resolves to true when the stream takes more, and to false if it is closed. */
export async function writeTo(stream: Writable, bytes: Uint8Array): Promise<boolean> {
  if (!stream.writable) return false;
  if (stream.write(bytes) || stream.writableLength < aheadBytesMax) return true;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      stream.off('drain', done).off('close', done);
      resolve();
    };
    stream.on('drain', done).on('close', done);
  });
  return !stream.destroyed;
}

/** Joins the writes of one turn of the event loop: TLS delivers pieces of 16 KiB. */
export function gatherWrites(stream: Writable): void {
  if (stream.writableCorked > 0) return;
  stream.cork();
  setImmediate(() => stream.uncork());
}

/**
 * Yields what a stream has, and ends when it ends or breaks: rsync notices missing data. Unlike the
 * stream's own iterator, it copies no bytes and leaves the other direction open.
 */
export async function* chunksOf(stream: Readable): AsyncGenerator<Uint8Array> {
  const chunks: Uint8Array[] = [];
  const wakeup = new Wakeup();
  let waitingBytes = 0;
  const wake = (): void => wakeup.signal();
  stream.on('end', wake).on('close', wake);
  stream.on('data', (chunk: Uint8Array) => {
    chunks.push(chunk);
    waitingBytes += chunk.length;
    if (waitingBytes >= aheadBytesMax) stream.pause();
    wake();
  });
  for (;;) {
    const chunk = chunks.shift();
    if (chunk !== undefined) {
      waitingBytes -= chunk.length;
      yield chunk;
    } else if (stream.readableEnded || stream.destroyed) {
      return;
    } else {
      stream.resume();
      await wakeup.wait();
    }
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
