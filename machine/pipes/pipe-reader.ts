/**
 * Reads a named pipe, a chunk at a time: while a chunk is not asked for, the pipe fills up and its
 * writer waits. The memory of chunks can be used again, because allocating it for each chunk costs
 * more than copying the data.
 */
import { Socket } from 'node:net';
import type { BulkPipe } from './bulk-pipes.ts';

export interface PipeChunk {
  readonly data: Uint8Array;
  /** Call this when `data` is no longer needed. It is optional. */
  release(): void;
}

/** Most processes write little at a time. */
const firstBytes = 4 * 1024;
/** What a pipe holds. */
const bytesMax = 64 * 1024;
/** For enlarged pipes. More would not fit into the processor's cache or a socket's buffer. */
const bulkBytesMax = 192 * 1024;
const freeMax = 2;

export class PipeReader implements AsyncIterable<PipeChunk> {
  readonly #socket: Socket;
  readonly #bulk: BulkPipe | undefined;
  #free: Buffer[] = [];
  /** Whether the last read emptied the pipe in the middle of a long output. */
  #hasCaughtUp = false;
  #bytes = firstBytes;
  #next: PipeChunk | undefined;
  #isEnded = false;
  #wake: () => void = () => undefined;

  /** Takes over the descriptor. */
  constructor(fd: number, bulk?: BulkPipe) {
    this.#bulk = bulk;
    const callback = (length: number, buffer: Uint8Array): boolean => {
      this.#take(buffer as Buffer, length);
      return false;
    };
    const onread = { buffer: () => this.#buffer(), callback };
    const options = { fd, writable: false, onread };
    this.#socket = new Socket(options);
    // `close` follows, and ends the loop.
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#isEnded = true;
      bulk?.close();
      this.#wake();
    });
  }

  /** Ends the loop over the chunks, whatever the pipe still holds. */
  destroy(): void {
    this.#socket.destroy();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<PipeChunk> {
    try {
      for (;;) {
        const chunk = this.#next;
        if (chunk !== undefined) {
          this.#next = undefined;
          yield chunk;
        } else if (this.#isEnded) return;
        else if (this.#hasCaughtUp) {
          this.#hasCaughtUp = false;
          await this.#bulk?.nextTurn();
        } else await this.#read();
      }
    } finally {
      this.destroy();
    }
  }

  #read(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      this.#socket.resume();
    });
  }

  #take(buffer: Buffer, length: number): void {
    const release = (): void => {
      if (buffer.length === this.#bytes && this.#free.length < freeMax) this.#free.push(buffer);
    };
    const isEnlarged = this.#bulk?.isEnlarged() === true;
    this.#bulk?.count(length);
    this.#hasCaughtUp = isEnlarged && length >= firstBytes && length < buffer.length;
    const bytes = isEnlarged ? bulkBytesMax : bytesMax;
    if (length === buffer.length && this.#bytes !== bytes) {
      this.#bytes = bytes;
      this.#free = [];
    }
    this.#next = { data: buffer.subarray(0, length), release };
    this.#wake();
  }

  #buffer(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(this.#bytes);
  }
}
