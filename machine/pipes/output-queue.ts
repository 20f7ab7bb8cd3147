/**
 * The output of a process on its way to one reader. While the queue is full, the process has to
 * wait, so a slow reader costs little memory.
 */
import { Wakeup } from '#lib/signal';
import type { OutputChunk, ProcessOutput } from '../runtime/process.ts';
import { bulkPipeBytes } from './bulk-pipes.ts';

/** A few reads of a pipe. */
const queuedBytesMax = 128 * 1024;
/**
 * Once the process has ended, the rest of its output is read at once, so that its container need
 * not wait for the reader. The rest is what its two pipes and the shim hold.
 */
const endingBytesMax = 4 * bulkPipeBytes;

interface Queued {
  readonly chunk: OutputChunk;
  readonly onTaken: (() => void) | undefined;
}

export class OutputQueue implements ProcessOutput {
  #queued: Queued[] = [];
  #bytes = 0;
  #bytesMax = queuedBytesMax;
  #isEnded = false;
  #isClosed = false;
  readonly #filled = new Wakeup();
  #waiting: (() => void)[] = [];
  readonly #onClose: () => void;

  /** `onClose` is called once, when the reader is gone. */
  constructor(onClose: () => void = () => undefined) {
    this.#onClose = onClose;
  }

  /** `onTaken` is called when the reader no longer needs the chunk, but not if it leaves before. */
  push(chunk: OutputChunk, onTaken?: () => void): void {
    if (this.#isClosed || this.#isEnded) return;
    this.#queued.push({ chunk, onTaken });
    this.#bytes += chunk.data.length;
    this.#filled.signal();
  }

  /** Resolves when the queue takes more; immediately if its reader is gone. */
  async ready(): Promise<void> {
    if (this.#hasSpace()) return;
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
    });
  }

  /** Call this when the process has ended. */
  raiseLimit(): void {
    this.#bytesMax = endingBytesMax;
    this.#release();
  }

  /** The reader gets the queued chunks and then the end. */
  end(): void {
    this.#isEnded = true;
    this.#filled.signal();
    this.#release();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#queued = [];
    this.#bytes = 0;
    this.#filled.signal();
    this.#release();
    this.#onClose();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<OutputChunk> {
    try {
      for (;;) {
        const queued = this.#queued;
        this.#queued = [];
        for (const { chunk, onTaken } of queued) {
          yield chunk;
          // The chunk counts until the reader asks for the next one.
          onTaken?.();
          this.#bytes -= chunk.data.length;
          this.#release();
        }
        if (this.#isClosed) return;
        if (this.#queued.length > 0) continue;
        if (this.#isEnded) return;
        await this.#filled.wait();
      }
    } finally {
      this.close();
    }
  }

  #hasSpace(): boolean {
    return this.#isClosed || this.#isEnded || this.#bytes < this.#bytesMax;
  }

  #release(): void {
    if (!this.#hasSpace()) return;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
