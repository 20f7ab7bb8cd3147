/**
 * Checks the machine's addresses every few seconds and moves the node when it has lost the one that
 * it advertises. Moves run one at a time; none starts after `stop`.
 */
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';

/** Reading the addresses takes less than a millisecond. */
const pollMs = 3_000;

export interface AddressWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** Moves the node if the machine's address has changed, and takes up late kernel features. */
  follow(): Promise<void>;
  readonly onBroken: (error: unknown) => void;
}

export class AddressWatch {
  readonly #deps: AddressWatchDeps;
  #timer: Timer | undefined;
  #running: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(deps: AddressWatchDeps) {
    this.#deps = deps;
  }

  start(): void {
    if (this.#isStopped) return;
    const poll = (): void => {
      this.#running = this.#round().catch(this.#deps.onBroken);
    };
    this.#timer = this.#deps.clock.schedule(pollMs, poll, 'rough');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#running;
  }

  async #round(): Promise<void> {
    try {
      await this.#deps.follow();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.error('the node was not moved to its address', { reason: explain(error) });
    }
    this.start();
  }
}
