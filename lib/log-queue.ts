/**
 * Writes log lines in the background, one batch at a time. A file on a disk that hangs, or a pipe
 * that nobody reads, then blocks one thread of the pool instead of the event loop.
 */
import { type Clock, sleep } from './clock.ts';
import { hasCode } from './errors.ts';

/** Further lines are dropped while this much waits. */
export const waitingBytesMax = 1024 * 1024;
const fullPipeRetryMs = 100;

export interface LogQueueDeps {
  readonly clock: Clock;
  /** Resolves to the number of bytes that were written. */
  write(bytes: Buffer): Promise<number>;
  /** Called when the log takes lines again. */
  onDropped(lines: number): void;
}

export class LogQueue {
  readonly #deps: LogQueueDeps;
  readonly #waiting: Buffer[] = [];
  /** Includes the batch under way. */
  #waitingBytes = 0;
  #dropped = 0;
  #isWriting = false;

  constructor(deps: LogQueueDeps) {
    this.#deps = deps;
  }

  write(line: string): void {
    if (this.#waitingBytes >= waitingBytesMax) this.#dropped++;
    else {
      const bytes = Buffer.from(line);
      this.#waiting.push(bytes);
      this.#waitingBytes += bytes.length;
    }
    if (this.#isWriting) return;
    this.#isWriting = true;
    // Not at once, so that the last line before an exit is still here for `take`.
    queueMicrotask(() => void this.#drain());
  }

  /** Removes and returns what no write has taken yet. */
  take(): Buffer {
    return Buffer.concat(this.#waiting.splice(0));
  }

  async #drain(): Promise<void> {
    const { clock, write, onDropped } = this.#deps;
    while (this.#waiting.length > 0) {
      const batch = this.take();
      try {
        const written = await write(batch);
        this.#waitingBytes -= written;
        if (written < batch.length) this.#waiting.unshift(batch.subarray(written));
      } catch (error) {
        this.#waiting.unshift(batch);
        // There is nowhere to report the error, such as a full disk. The next line tries again.
        if (!hasCode(error, 'EAGAIN')) break;
        await sleep(clock, fullPipeRetryMs);
      }
      if (this.#waitingBytes > 0 || this.#dropped === 0) continue;
      onDropped(this.#dropped);
      this.#dropped = 0;
    }
    this.#isWriting = false;
  }
}
