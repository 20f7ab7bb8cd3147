/** Writes to a named pipe. Callers wait while the pipe is full. */

import { constants, openSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { hasCode } from '#lib/errors';
import type { BulkPipe, BulkPipes } from './bulk-pipes.ts';

/** What may wait in memory for a process that reads slowly. */
const unreadBytesMax = 256 * 1024;

export class PipeWriter {
  readonly #fd: number;
  readonly #socket: Socket;
  readonly #bulk: BulkPipe | undefined;

  /** Opens both directions, which does not wait for a reader. */
  constructor(path: string, bulkPipes?: BulkPipes) {
    this.#fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    this.#socket = new Socket({ fd: this.#fd, readable: false });
    this.#bulk = bulkPipes?.open(path);
    // The reader is gone: what is written later is dropped.
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => this.#bulk?.close());
  }

  /** Wait for the result before the next call. After `close`, the data is dropped. */
  async write(data: Uint8Array): Promise<void> {
    const bulk = this.#bulk;
    bulk?.count(data.length);
    const rest = bulk?.isEnlarged() === true ? await this.#writeInTurns(data, bulk) : data;
    if (this.#socket.destroyed || rest.length === 0) return;
    this.#socket.write(rest);
    if (this.#socket.writableLength > unreadBytesMax) await this.flush();
  }

  /** Resolves when the pipe has taken everything, or the writer is closed. */
  async flush(): Promise<void> {
    if (this.#socket.writableLength === 0) return;
    await new Promise<void>((resolve) => {
      // The callback of a write comes after those of all earlier writes.
      this.#socket.write(new Uint8Array(), () => resolve());
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Returns what is left when the reader has taken nothing for a whole turn. */
  async #writeInTurns(data: Uint8Array, bulk: BulkPipe): Promise<Uint8Array> {
    await this.flush();
    let rest = data.subarray(this.#writeNow(data));
    while (rest.length > 0) {
      await bulk.nextTurn();
      const written = this.#writeNow(rest);
      if (written === 0) break;
      rest = rest.subarray(written);
    }
    return rest;
  }

  #writeNow(data: Uint8Array): number {
    // The descriptor may belong to another file by now.
    if (this.#socket.destroyed) return 0;
    try {
      return writeSync(this.#fd, data);
    } catch (error) {
      if (hasCode(error, 'EAGAIN')) return 0;
      throw error;
    }
  }
}
