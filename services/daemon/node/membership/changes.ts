/**
 * Serializes changes of this node's membership. A change that is requested while the daemon starts
 * waits until the saved membership is resumed, so that the two do not interfere.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { waitUntil } from '../wait-until.ts';

/**
 * Resuming takes 1–2 s. After this deadline the client gets an error, and `info` shows the state.
 */
const startWaitMs = 20_000;

export class MembershipChanges {
  readonly #clock: Clock;
  readonly #settle: () => Promise<void>;
  #isRunning = false;
  #isStarting = true;

  /** Calls `settle` after the start and after every change, even a failed one. */
  constructor(clock: Clock, settle: () => Promise<void>) {
    this.#clock = clock;
    this.#settle = settle;
  }

  /** Whether the daemon is still reading or resuming the saved membership. */
  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** Whether a change runs, or waits for the start. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** The start has ended, successfully or not. */
  async startFinished(): Promise<void> {
    this.#isStarting = false;
    await this.#settle();
  }

  /**
   * Runs `body` as the only change. Throws `unavailable` if another one is in progress, and
   * `deadline_exceeded` if the start takes too long.
   */
  async run<T>(body: () => Promise<T>): Promise<T> {
    if (this.#isRunning) {
      throw new ShoalError(
        'unavailable',
        'this node is joining or leaving a swarm right now: wait',
      );
    }
    this.#isRunning = true;
    try {
      await waitUntil(this.#clock, startWaitMs, 'this daemon to start', () => !this.#isStarting);
      try {
        return await body();
      } finally {
        await this.#settle();
      }
    } finally {
      this.#isRunning = false;
    }
  }
}
