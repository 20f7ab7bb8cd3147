/** Limits how long a request waits for something. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable, withEither } from '#lib/signal';

/**
 * Settles like `work`, or rejects with `deadline_exceeded` after `deadlineMs`. The signal that
 * `work` gets aborts at that time or when `outer` aborts.
 */
export async function withDeadline<T>(
  clock: Clock,
  deadlineMs: number,
  what: string,
  outer: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const message = `${what} did not answer within ${deadlineMs} ms`;
  const timer = clock.schedule(deadlineMs, () =>
    late.abort(new ShoalError('deadline_exceeded', message)),
  );
  try {
    return await withEither([outer, late.signal], (signal) => abortable(work(signal), signal));
  } finally {
    timer.cancel();
  }
}
