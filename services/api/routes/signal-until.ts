/** Ends streams that a client asked for until a certain time. */
import type { Clock } from '#lib/clock';

export interface TimedSignal {
  readonly signal: AbortSignal;
  /** Call when the stream has ended. */
  cancel(): void;
}

/** A signal that aborts when the client disconnects or at `untilMs`. */
export function signalUntil(
  clock: Clock,
  untilMs: number | undefined,
  signal: AbortSignal,
): TimedSignal {
  if (untilMs === undefined) return { signal, cancel: () => undefined };
  const aborter = new AbortController();
  const end = (): void => aborter.abort();
  signal.addEventListener('abort', end, { once: true });
  const timer = clock.schedule(Math.max(0, untilMs - clock.now()), end);
  return {
    signal: aborter.signal,
    cancel: () => {
      timer.cancel();
      signal.removeEventListener('abort', end);
    },
  };
}
