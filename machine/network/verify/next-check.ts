/**
 * Holds the time of the next comparison with the kernel. The time is monotonic: if the node's wall
 * clock is set back, comparisons must not stop.
 */
import type { Clock } from '#lib/clock';

export class NextCheck {
  readonly #clock: Clock;
  #atMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Postpones the next comparison. */
  postpone(delayMs: number): void {
    this.#atMs = this.#clock.monotonic() + delayMs;
  }

  /** Makes the next comparison due now. */
  makeDue(): void {
    this.#atMs = 0;
  }

  get isDue(): boolean {
    return this.#clock.monotonic() >= this.#atMs;
  }

  /** The due time in wall time, for a `ReconcileLoop`. */
  get dueAtMs(): number {
    return this.#clock.now() + this.#atMs - this.#clock.monotonic();
  }
}
