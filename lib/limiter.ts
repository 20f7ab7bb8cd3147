/**
 * A semaphore: runs a limited number of functions at once and queues the rest in order of arrival,
 * so that a burst cannot take a whole machine.
 */
import type { Clock, Timer } from './clock.ts';
import { abortable } from './signal.ts';

/** If no work ends for this long while other work waits, the running work is taken to hang. */
export const stallMs = 3_000;

export class Limiter {
  readonly #runningMax: number;
  readonly #clock: Clock | undefined;
  #running = 0;
  #waiting: (() => void)[] = [];
  /** Counts the stalls. Work has its slot only until the next one. */
  #stalls = 0;
  #stallTimer: Timer | undefined;

  /** With a clock, work that hangs loses its slot, and goes on beside the limit. */
  constructor(runningMax: number, clock?: Clock) {
    this.#runningMax = runningMax;
    this.#clock = clock;
  }

  get running(): number {
    return this.#running;
  }

  /** Runs `work` once a slot is free. An abort in the queue rejects with the signal's reason. */
  async run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    await this.#acquire(signal);
    const stalls = this.#stalls;
    try {
      return await work();
    } finally {
      if (stalls === this.#stalls) this.#release();
    }
  }

  async #acquire(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    if (this.#running < this.#runningMax) {
      this.#running++;
      return;
    }
    const { promise: turn, resolve: admit } = Promise.withResolvers<void>();
    if (this.#waiting.push(admit) === 1) this.#restartStallTimer();
    if (signal === undefined) return turn;
    try {
      await abortable(turn, signal);
    } catch (error) {
      const position = this.#waiting.indexOf(admit);
      // Not queued any more: the abort came just after admission, so pass the slot on.
      if (position < 0) this.#release();
      else this.#waiting.splice(position, 1);
      if (this.#waiting.length === 0) this.#stallTimer?.cancel();
      throw error;
    }
  }

  /** Passes the slot to the next in the queue, in which case `#running` stays the same. */
  #release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#running--;
    else next();
    this.#restartStallTimer();
  }

  #restartStallTimer(): void {
    this.#stallTimer?.cancel();
    if (this.#waiting.length === 0) return;
    this.#stallTimer = this.#clock?.schedule(stallMs, () => {
      this.#stalls++;
      for (let slots = this.#running; slots > 0; slots--) this.#release();
    });
  }
}
