/** Opens a stream again after its daemon has gone away. */
import type { IncomingMessage } from 'node:http';
import { ApiError, type CallOptions } from '#services/client/api';
import type { Context } from './context.ts';

/** Long enough for an upgrade of the daemon, or a quick reboot. */
const resumeWithinMs = 60_000;
const retryPauseMs = 500;

/** If the daemon does not return, the error ends with `advice`. */
export async function reopenStream(
  deps: Pick<Context, 'client' | 'nowMs' | 'sleep'>,
  path: string,
  query: NonNullable<CallOptions['query']>,
  advice: string,
): Promise<IncomingMessage> {
  const endMs = deps.nowMs() + resumeWithinMs;
  for (;;) {
    await deps.sleep(retryPauseMs, new AbortController().signal);
    try {
      return await deps.client().open('GET', path, { query });
    } catch (cause) {
      if (!(cause instanceof Error) || (cause instanceof ApiError && cause.status < 500))
        throw cause;
      if (deps.nowMs() < endMs) continue;
      throw new Error(`${cause.message}\n${advice}`, { cause });
    }
  }
}
