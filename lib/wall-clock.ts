/** Reads the wall clock and notices when it was set, by comparing it with the monotonic clock. */
import type { Clock } from './clock.ts';

/** A smaller difference between the two clocks is rounding, and no delay is that exact. */
const stepMsMin = 50;

export class WallClock {
  readonly #clock: Clock;
  #offsetMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offsetMs = Math.round(clock.now() - clock.monotonic());
  }

  /** The wall clock minus the monotonic clock. It changes only when `now` finds the clock set. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** Reads the wall clock. */
  now(): number {
    // The process may be suspended between two readings, which must not look like a step.
    const beforeMs = this.#clock.monotonic();
    const nowMs = this.#clock.now();
    const afterMs = this.#clock.monotonic();
    const expectedMs = nowMs - this.#offsetMs;
    if (expectedMs < beforeMs - stepMsMin || expectedMs > afterMs + stepMsMin) {
      this.#offsetMs = Math.round(nowMs - afterMs);
    }
    return nowMs;
  }
}
