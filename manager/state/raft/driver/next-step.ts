/**
 * A timer whose step runs in a turn of the driver, so that a stalled process first reads what has
 * arrived meanwhile. Each step replaces the one before.
 */
import type { Clock, Timer } from '#lib/clock';

export class NextStep {
  readonly #clock: Clock;
  readonly #wake: () => void;
  #timer: Timer | undefined;
  #due: (() => void) | undefined;

  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  /** Returns a function that tells whether the step is still the latest one. */
  after(delayMs: number, step: () => void): () => boolean {
    this.cancel();
    const timer = this.#clock.schedule(delayMs, () => {
      this.#due = step;
      this.#wake();
    });
    this.#timer = timer;
    return () => this.#timer === timer;
  }

  runIfDue(): void {
    const due = this.#due;
    this.#due = undefined;
    due?.();
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#due = undefined;
  }
}
