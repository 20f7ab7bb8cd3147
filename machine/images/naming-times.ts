/**
 * When the node's images got their names, which decides whose image a tag means in the swarm.
 * containerd stores the wall clock, which may have been wrong.
 */
import type { Clock } from '#lib/clock';

export class NamingTimes {
  readonly #clock: Clock;
  /** On the monotonic clock, like the start. */
  readonly #namedAtMs = new Map<string, number>();
  readonly #startedAtMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedAtMs = clock.monotonic();
  }

  note(name: string): void {
    this.#namedAtMs.set(name, this.#clock.monotonic());
  }

  forget(name: string): void {
    this.#namedAtMs.delete(name);
  }

  /** The time on the present wall clock. A name that this process has not given is older than it. */
  of(name: string, storedMs: number): number {
    const offsetMs = this.#clock.now() - this.#clock.monotonic();
    const namedAtMs = this.#namedAtMs.get(name);
    if (namedAtMs !== undefined) return namedAtMs + offsetMs;
    return Math.min(storedMs, this.#startedAtMs + offsetMs);
  }
}
