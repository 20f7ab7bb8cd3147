/** Ends streams that a client asked for until a certain time. */
import type { Clock } from '#lib/clock';

/** A signal that aborts when the client disconnects or at `untilMs`. */
export function signalUntil(
  clock: Clock,
  untilMs: number | undefined,
  signal: AbortSignal,
): AbortSignal {
  if (untilMs === undefined) return signal;
  const aborter = new AbortController();
  const timer = clock.schedule(Math.max(0, untilMs - clock.now()), () => aborter.abort());
  const end = (): void => {
    timer.cancel();
    aborter.abort();
  };
  signal.addEventListener('abort', end, { once: true });
  return aborter.signal;
}
