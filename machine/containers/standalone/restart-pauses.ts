/**
 * Keeps the pause before a restart at its length. The record has its end on the wall clock, which may
 * be set during the pause or may have been wrong in an earlier run of the daemon.
 */
import type { Clock } from '#lib/clock';
import type { StandaloneRecord } from './types.ts';

type Pause = Pick<StandaloneRecord, 'id' | 'restartAtMs' | 'pauseMs'>;

export class RestartPauses {
  readonly #clock: Clock;
  /** By container id: the stored end of its latest pause, and that end on the monotonic clock. */
  readonly #ends = new Map<string, { readonly storedMs: number; readonly endMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** What is left of the container's pause; 0 if it is over. */
  leftMs({ id, restartAtMs: storedMs, pauseMs }: Pause): number {
    const nowMs = this.#clock.monotonic();
    let end = this.#ends.get(id);
    if (end?.storedMs !== storedMs) {
      end = { storedMs, endMs: nowMs + Math.min(pauseMs, storedMs - this.#clock.now()) };
      this.#ends.set(id, end);
    }
    return Math.max(0, Math.ceil(end.endMs - nowMs));
  }

  forget(id: string): void {
    this.#ends.delete(id);
  }
}
