/**
 * A process on a simulated machine, with its own clock and event loop. A dead process never
 * continues, not even at a pending `await`; a frozen one continues later.
 */
import type { Clock, Timer } from '#lib/clock';
import type { Random } from '#lib/random';
import type { Scheduled, Scheduler } from './scheduler.ts';

/** The longest turn of an event loop. */
const turnMsMax = 0.2;
/** After a freeze, timers run this much before all else; but after one in so many, in order. */
const timersMs = 0.01;
const inOrderOneIn = 4;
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
  readonly #death = Promise.withResolvers<void>();
  #isAlive = true;
  #timersFromMs = 0;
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
   * Afterwards Node.js mostly runs all timers that are due before it reads what has arrived.
   */
  freeze(durationMs: number): void {
    const untilMs = this.#scheduler.nowMs + durationMs;
    if (untilMs <= this.#timersFromMs) return;
    this.#timersFromMs = untilMs;
    this.#frozenUntilMs = untilMs + (this.#random.integer(inOrderOneIn) === 0 ? 0 : timersMs);
  }

  get isFrozen(): boolean {
    return this.#frozenUntilMs > this.#scheduler.nowMs;
  }

  /** Runs `run` in this process after `delayMs`, later if it is frozen, never if it is dead. */
  after(delayMs: number, run: () => void): Scheduled {
    return this.#at(this.#scheduler.nowMs + Math.max(0, delayMs), run, false);
  }

  /** Runs `run` at once, or after a freeze; never if the process is dead. */
  whenAwake(run: () => void): void {
    if (!this.#isAlive) return;
    if (this.isFrozen) this.#at(this.#frozenUntilMs, run, false);
    else run();
  }

  #at(atMs: number, run: () => void, isTimer: boolean): Scheduled {
    const wake = (): void => {
      if (!this.#isAlive) return;
      const fromMs = isTimer ? this.#timersFromMs : this.#frozenUntilMs;
      if (fromMs > this.#scheduler.nowMs) scheduled = this.#scheduler.at(fromMs, wake);
      else run();
    };
    let scheduled = this.#scheduler.at(atMs, wake);
    return { cancel: () => scheduled.cancel() };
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
    const realMs = Math.max(1, Math.trunc(delayMs)) / this.#clockError.rate;
    return this.#at(this.#scheduler.nowMs + realMs, callback, true);
  }
}
