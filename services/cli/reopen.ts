/** Opens a stream again after its daemon has gone away. */

import type { IncomingMessage } from 'node:http';
import { messageOf } from '#lib/errors';
import { ApiError, type CallOptions } from '#services/shared/client/api';
import { type Retry, retrying, type Time } from '#services/shared/client/wait';
import type { Context } from './context.ts';

/** Long enough for an upgrade of the daemon, or a quick reboot. */
const resumeWithinMs = 60_000;

/** If the daemon does not return, the error ends with `advice`. */
export function reopenStream(
  deps: Time & Pick<Context, 'client'>,
  path: string,
  query: NonNullable<CallOptions['query']>,
  advice: string,
): Promise<IncomingMessage> {
  const retry: Retry = {
    limitMs: resumeWithinMs,
    pace: 'steady',
    pausesFirst: true,
    isTemporary: (error) =>
      error instanceof ApiError ? error.status >= 500 : error instanceof Error,
    lastError: (cause) => new Error(`${messageOf(cause)}\n${advice}`, { cause }),
  };
  return retrying(deps, retry, () => deps.client().open('GET', path, { query }));
}
