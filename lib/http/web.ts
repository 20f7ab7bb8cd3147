/**
 * Small requests to servers that the operator has named. Each rejects with `unavailable` and a
 * message that names the peer, or with the reason of its signal.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable, withEither } from '#lib/signal';

export interface WebRequest {
  readonly url: string;
  readonly method: 'GET' | 'HEAD' | 'POST' | 'DELETE';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Roots to trust beside the system's, PEM. */
  readonly ca: string;
  /** The flag that sets `ca`, if not `--acme-ca`. */
  readonly caFlag?: string;
}

export interface WebResponse {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: string;
}

export interface Web {
  /** Uses the daemon's proxies, and follows no redirect. */
  fetch(request: WebRequest, signal: AbortSignal): Promise<WebResponse>;
}

export function unavailable(message: string): ShoalError {
  return new ShoalError('unavailable', message);
}

/** Aborts `work` after `limitMs`, and then rejects with a message that names `peer`. */
export async function withDeadline<T>(
  { clock, limitMs, peer }: { clock: Clock; limitMs: number; peer: string },
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const deadline = new AbortController();
  const timer = clock.schedule(limitMs, () =>
    deadline.abort(unavailable(`${peer} did not answer within ${limitMs / 1000} s`)),
  );
  try {
    return await withEither([signal, deadline.signal], (either) => abortable(work(either), either));
  } finally {
    timer.cancel();
  }
}
