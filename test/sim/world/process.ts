/**
 * A process on a simulated machine, with its own clock and event loop. A dead process never
 * continues, not even at a pending `await`; a frozen one continues later.
 */
import type { Clock, Timer } from '#lib/clock';
import type { Random } from '#lib/random';
import { deferred } from '#lib/signal';
import type { Scheduled, Scheduler } from './scheduler.ts';

/** The longest turn of an event loop. */
const turnMsMax = 0.2;
/** The wall clock at the start of a run. Every schedule is due 20 s later, amid the faults. */
export const epochMs = Date.UTC(2025, 11, 31, 23, 59, 40);

export interface ClockError {
  /** Added to the right time. It changes when the clock is set. */
  offsetMs: number;
  /** Speed of the clock; 1 is right. */
  readonly rate: number;
}

export class SimProcess {
  readonly name: string;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #clockError: ClockError;
  readonly #death = deferred<void>();
  #isAlive = true;
  #frozenUntilMs = 0;
  readonly clock: Clock;

  constructor(
    name: string,
    scheduler: Scheduler,
    random: Random,
    clockError: ClockError = { offsetMs: 0, rate: 1 },
  ) {
    this.name = name;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#clockError = clockError;
    const { rate } = clockError;
    const elapsed = (): number => scheduler.nowMs * rate;
    this.clock = {
      now: () => Math.floor(epochMs + clockError.offsetMs + elapsed()),
      monotonic: elapsed,
      schedule: (delayMs, callback) => this.#timer(delayMs, callback),
    };
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Resolves when the process has ended. */
  get death(): Promise<void> {
    return this.#death.promise;
  }

  kill(): void {
    this.#isAlive = false;
    this.#death.resolve();
  }

  /**
   * Stops the process for `durationMs`, like a paused virtual machine or a long garbage collection.
   */
  freeze(durationMs: number): void {
    const untilMs = this.#scheduler.nowMs + durationMs;
    this.#frozenUntilMs = Math.max(this.#frozenUntilMs, untilMs);
  }

  get isFrozen(): boolean {
    return this.#frozenUntilMs > this.#scheduler.nowMs;
  }

  /** Runs `run` in this process after `delayMs`, later if it is frozen, never if it is dead. */
  after(delayMs: number, run: () => void): Scheduled {
    let scheduled = this.#scheduler.after(delayMs, () => {
      scheduled = this.whenAwake(run) ?? scheduled;
    });
    return { cancel: () => scheduled.cancel() };
  }

  /** Runs `run` at once, or after a freeze; never if the process is dead. */
  whenAwake(run: () => void): Scheduled | undefined {
    if (!this.#isAlive) return undefined;
    if (this.#frozenUntilMs > this.#scheduler.nowMs) {
      return this.#scheduler.at(this.#frozenUntilMs, () => this.whenAwake(run));
    }
    run();
    return undefined;
  }

  /** Runs `callback` in the next turn of the event loop. */
  readonly defer = (callback: () => void): void => {
    this.after(this.#random.fraction() * turnMsMax, callback);
  };

  /** Resolves after `delayMs` of virtual time; never if the process dies before. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** Like timers of Node: whole milliseconds, at least one. */
  #timer(delayMs: number, callback: () => void): Timer {
    return this.after(Math.max(1, Math.trunc(delayMs)) / this.#clockError.rate, callback);
  }
}
