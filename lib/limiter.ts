/**
 * A semaphore: runs a limited number of functions at once and queues the rest in order of arrival,
 * so that a burst cannot take a whole machine.
 */
import { abortable } from './signal.ts';

export class Limiter {
  readonly #runningMax: number;
  #running = 0;
  #waiting: (() => void)[] = [];

  constructor(runningMax: number) {
    this.#runningMax = runningMax;
  }

  get running(): number {
    return this.#running;
  }

  /** Runs `work` once a slot is free. An abort in the queue rejects with the signal's reason. */
  async run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    await this.#acquire(signal);
    try {
      return await work();
    } finally {
      this.#release();
    }
  }

  async #acquire(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    if (this.#running < this.#runningMax) {
      this.#running++;
      return;
    }
    const { promise: turn, resolve: admit } = Promise.withResolvers<void>();
    this.#waiting.push(admit);
    if (signal === undefined) return turn;
    try {
      await abortable(turn, signal);
    } catch (error) {
      const position = this.#waiting.indexOf(admit);
      // Not queued any more: the abort came just after admission, so pass the slot on.
      if (position < 0) this.#release();
      else this.#waiting.splice(position, 1);
      throw error;
    }
  }

  /** Passes the slot to the next in the queue, in which case `#running` stays the same. */
  #release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#running--;
    else next();
  }
}
