/** Things by id that a client opens on one connection or call and may name earlier on another. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';

/** A client sends all calls of a build at once, but `ssh://` may have to log in for each. */
export const arrivalWaitMs = 60_000;

export class Arrivals<T> {
  /** What the things are, such as `session`. */
  readonly #kind: string;
  readonly #countMax: number;
  readonly #clock: Clock;
  readonly #present = new Map<string, T>();
  readonly #waiting = new Set<{ readonly id: string; resolve(value: T): void }>();

  constructor(kind: string, countMax: number, clock: Clock) {
    this.#kind = kind;
    this.#countMax = countMax;
    this.#clock = clock;
  }

  /** Throws unless `add` would take this id. */
  requireRoom(id: string): void {
    if (this.#present.has(id)) {
      throw new ShoalError('already_exists', `the ${this.#kind} ${id} exists already`);
    }
    if (this.#present.size >= this.#countMax) {
      const message = `${this.#countMax} ${this.#kind}s are open, and no more are allowed`;
      throw new ShoalError('resource_exhausted', `${message}: run fewer builds at once`);
    }
  }

  add(id: string, value: T): void {
    this.requireRoom(id);
    this.#present.set(id, value);
    for (const waiter of this.#waiting) if (waiter.id === id) waiter.resolve(value);
  }

  find(id: string): T | undefined {
    return this.#present.get(id);
  }

  remove(id: string): void {
    this.#present.delete(id);
  }

  /** Errors: deadline_exceeded. */
  async wait(id: string, signal: AbortSignal): Promise<T> {
    const present = this.#present.get(id);
    if (present !== undefined) return present;
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const waiter = { id, resolve };
    this.#waiting.add(waiter);
    const timer = this.#clock.schedule(arrivalWaitMs, () => {
      const message = `the client did not open the ${this.#kind} ${id}`;
      reject(new ShoalError('deadline_exceeded', `${message} within ${arrivalWaitMs / 1000} s`));
    });
    try {
      return await abortable(promise, signal);
    } finally {
      timer.cancel();
      this.#waiting.delete(waiter);
    }
  }
}
