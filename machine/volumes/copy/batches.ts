/**
 * Joins the pieces of a stream. TLS delivers 16 KiB at a time and rsync little more, and each piece
 * that is passed on alone costs promises, system calls and a wake-up of the next process.
 */
import type { Readable } from 'node:stream';
import { countSpentBuffer } from '#lib/memory/collector';
import { Wakeup } from '#lib/signal';

/** A batch of this size does not wait for more, and pauses the stream. */
export const batchBytes = 512 * 1024;

/** Calls `done` when a small batch has waited long enough. Returns a function that cancels this. */
export type Patience = (done: () => void) => () => void;

/** Waits for the pieces that have arrived already. */
export const forThisTurn: Patience = (done) => {
  const immediate = setImmediate(done);
  return () => clearImmediate(immediate);
};

type Source = Pick<Readable, 'pause' | 'resume'>;

/** Uses two buffers in turn, so a batch is valid only until the next one is asked for. */
export class Batches implements AsyncIterable<Uint8Array> {
  readonly #source: Source;
  readonly #patience: Patience;
  readonly #wakeup = new Wakeup();
  #filling: Uint8Array = new Uint8Array();
  #lent: Uint8Array = new Uint8Array();
  #length = 0;
  #cancelWait: (() => void) | undefined;
  #isDue = false;
  #hasEnded = false;

  /** The batches end when the stream ends or breaks: rsync notices missing data. */
  constructor(source: Readable, patience: Patience) {
    this.#source = source;
    this.#patience = patience;
    const end = (): void => {
      this.#hasEnded = true;
      this.#release();
    };
    source.on('end', end).on('close', end);
    if (source.destroyed) end();
  }

  /** Takes the pieces from the events of the stream. */
  static of(source: Readable, patience: Patience): Batches {
    const batches = new Batches(source, patience);
    source.on('data', (piece: Uint8Array) => {
      batches.add(piece);
      countSpentBuffer(piece);
    });
    return batches;
  }

  /** Copies the piece. A paused stream may still deliver what it has read. */
  add(piece: Uint8Array): void {
    const length = this.#length + piece.length;
    if (length > this.#filling.length) {
      const larger = new Uint8Array(2 * length);
      larger.set(this.#filling);
      this.#filling = larger;
    }
    this.#filling.set(piece, this.#length);
    this.#length = length;
    if (length >= batchBytes) {
      this.#source.pause();
      this.#release();
    } else if (!this.#isDue) {
      this.#cancelWait ??= this.#patience(() => this.#release());
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    while (!this.#hasEnded || this.#length > 0) {
      if (this.#isDue && this.#length > 0) yield this.#take();
      else await this.#wakeup.wait();
    }
  }

  #release(): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    this.#isDue = true;
    this.#wakeup.signal();
  }

  #take(): Uint8Array {
    const batch = this.#filling.subarray(0, this.#length);
    [this.#filling, this.#lent] = [this.#lent, this.#filling];
    this.#length = 0;
    this.#isDue = this.#hasEnded;
    this.#source.resume();
    return batch;
  }
}
