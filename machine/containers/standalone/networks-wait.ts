/** Lets requests wait for the node's networks while the daemon starts, or joins or leaves a swarm. */
import { type Clock, within } from '#lib/clock';

/** The networks take about a second to start, and tens of seconds on an overloaded machine. */
export const networksWaitMs = 60_000;

export class NetworksWait {
  readonly #clock: Clock;
  /** Undefined unless the networks are on their way. */
  #pending: PromiseWithResolvers<void> | undefined = Promise.withResolvers();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The networks are gone, and are expected to return. */
  begin(): void {
    this.#pending ??= Promise.withResolvers();
  }

  /** The networks are there, or will not come without the operator. */
  end(): void {
    this.#pending?.resolve();
    this.#pending = undefined;
  }

  /** Resolves after `end` or at the deadline. The request then fails if it finds no networks. */
  async wait(): Promise<void> {
    if (this.#pending !== undefined)
      await within(this.#clock, networksWaitMs, this.#pending.promise);
  }
}
