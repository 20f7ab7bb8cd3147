/** Repeats a failed start of the agent in the background, with backoff, until it succeeds. */
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';

/** Each attempt probes the kernel and runs programs, and the cause may last for days. */
const delays = { firstMs: 1_000, capMs: 15_000 };

export interface StartRetriesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  attempt(): Promise<void>;
  readonly onBroken: (error: unknown) => void;
}

export class StartRetries {
  readonly #deps: StartRetriesDeps;
  #stop = new AbortController();
  #running: Promise<void> | undefined;
  /** Why the last attempt has failed; undefined if none has, or a later one has succeeded. */
  reason: string | undefined;

  constructor(deps: StartRetriesDeps) {
    this.#deps = deps;
  }

  /** Call this when the first start has failed. */
  failed(error: unknown): void {
    this.reason = explain(error);
    this.#start();
  }

  /** Resolves when no attempt is under way. None follows until `resume`. */
  async pause(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#running = undefined;
  }

  resume(): void {
    this.#stop = new AbortController();
    this.#start();
  }

  #start(): void {
    if (this.reason === undefined) return;
    this.#running ??= this.#run(this.#stop.signal).catch(this.#deps.onBroken);
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock, random, log } = this.#deps;
    const backoff = new Backoff(delays, random);
    while (this.reason !== undefined) {
      await pause(clock, backoff.nextMs(), signal);
      if (signal.aborted) return;
      try {
        await this.#deps.attempt();
        this.reason = undefined;
      } catch (error) {
        if (!isShoalError(error) && !isSystemError(error)) throw error;
        const reason = explain(error);
        if (reason !== this.reason) log.warn('the agent cannot start yet', { reason });
        this.reason = reason;
      }
    }
  }
}
