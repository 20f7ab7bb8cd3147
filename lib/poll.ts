/** Waits for a condition that cannot be watched. */
import { Backoff, type BackoffOptions } from './backoff.ts';
import { type Clock, sleep } from './clock.ts';
import type { Random } from './random.ts';

export interface Polling {
  readonly limitMs: number;
  /** The time between two checks: fixed, or growing. */
  readonly pauseMs: number | (BackoffOptions & { readonly random: Pick<Random, 'fraction'> });
  readonly signal?: AbortSignal;
}

/**
 * Returns true once `isDone` does, and false if it still does not after the limit. Rejects with an
 * error of `isDone` or the signal's reason.
 */
export async function poll(
  clock: Clock,
  { limitMs, pauseMs, signal }: Polling,
  isDone: () => boolean | Promise<boolean>,
): Promise<boolean> {
  const endMs = clock.monotonic() + limitMs;
  const pauses =
    typeof pauseMs === 'number' ? { nextMs: () => pauseMs } : new Backoff(pauseMs, pauseMs.random);
  while (!(await isDone())) {
    if (clock.monotonic() >= endMs) return false;
    await sleep(clock, pauses.nextMs(), signal);
  }
  return true;
}
