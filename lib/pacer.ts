/**
 * Spaces out repeated work, so that requests in quick succession share one run. After a quiet time,
 * work runs at once. In a long burst, the pauses grow with the duration of the runs, and thus with
 * the load of the machine.
 */
import type { Clock } from './clock.ts';
import { Wakeup } from './signal.ts';

export interface PacerOptions {
  /** The share of time that runs may take in a long burst. */
  readonly share: number;
  /** Runs of this total duration need no pauses after a quiet time. */
  readonly burstMs: number;
  readonly pauseMsMax: number;
}

export class Pacer {
  readonly #options: PacerOptions;
  readonly #clock: Clock;
  readonly #go = new Wakeup();
  /** Duration of recent runs. It shrinks by `share` of the time that passes. */
  #usedMs = 0;
  #usedAtMs = 0;

  constructor(options: PacerOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  /** Resolves when the next run may start: after the pause, or early after `hurry` or an abort. */
  async turn(signal?: AbortSignal): Promise<void> {
    const { share, burstMs, pauseMsMax } = this.#options;
    const pauseMs = Math.min(pauseMsMax, (this.#recentMs() - burstMs) / share);
    const start = (): void => this.#go.signal();
    const timer = pauseMs > 0 ? this.#clock.schedule(pauseMs, start) : undefined;
    if (timer === undefined) start();
    await this.#go.wait(signal);
    timer?.cancel();
  }

  /** Ends the current pause, or else skips the next one. */
  hurry(): void {
    this.#go.signal();
  }

  /** Runs the work and counts its duration. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    const beganMs = this.#clock.monotonic();
    try {
      return await work();
    } finally {
      this.spend(this.#clock.monotonic() - beganMs);
    }
  }

  /** Counts work of this duration. */
  spend(durationMs: number): void {
    const { share, burstMs, pauseMsMax } = this.#options;
    // More than this would outlast the longest pause.
    this.#usedMs = Math.min(this.#recentMs() + durationMs, burstMs + pauseMsMax * share);
  }

  #recentMs(): number {
    const nowMs = this.#clock.monotonic();
    const passedMs = nowMs - this.#usedAtMs;
    this.#usedMs = Math.max(0, this.#usedMs - passedMs * this.#options.share);
    this.#usedAtMs = nowMs;
    return this.#usedMs;
  }
}
