/**
 * One health check by HTTP. Its output has nothing of the answer but the status code: viewers see
 * it, and a page may show the program's secrets.
 */

import { request, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { type Clock, within } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { shortened } from '#lib/text/printable';
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import type { HttpCheck } from '#model/settings/types/container';
import type { ExecResult } from '../runtime/types.ts';

/** A body is read up to here, so that the server logs no broken connection. */
const bodyBytesMax = 64 * 1024;
/** A task's status has the start of the output, which must include the cause. */
const shownPathLengthMax = 80;

export interface HttpProbeDeps {
  readonly clock: Clock;
  /** See `Containers.connect`. */
  connect(port: number, signal: AbortSignal): Promise<Duplex>;
}

/** The status code, or the reason why there is none. */
type Answer = number | string;

function get(connection: Duplex, { host, port, path }: HttpCheck): Promise<Answer> {
  const headers = {
    Host: host ?? `localhost:${port}`,
    'User-Agent': 'shoal-health-check',
    Accept: '*/*',
  };
  const closed = 'the connection was closed before the answer was complete';
  return new Promise((resolve) => {
    const outgoing = request({ createConnection: () => connection, path, headers });
    outgoing.on('response', (answer) => {
      const status = answer.statusCode ?? 0;
      let bytes = 0;
      answer.on('data', (data: Buffer) => {
        bytes += data.length;
        if (bytes > bodyBytesMax) resolve(status);
      });
      answer.on('end', () => resolve(status)).on('error', () => resolve(closed));
    });
    outgoing.on('upgrade', ({ statusCode = 0 }) => resolve(statusCode));
    outgoing.on('error', ({ code = '' }: NodeJS.ErrnoException) =>
      resolve(code.startsWith('HPE_') ? `the answer is not valid HTTP (${code})` : closed),
    );
    outgoing.end();
  });
}

/**
 * Exit code 0 for a status from 200 to 399, as with `curl --fail`. It follows no redirect. Rejects
 * when `signal` aborts, and with the errors of `connect` other than a refusal.
 */
export async function probeHttp(
  check: HttpCheck,
  timeoutMs: number,
  deps: HttpProbeDeps,
  signal: AbortSignal,
): Promise<ExecResult> {
  const answer = await ask(check, timeoutMs, deps, signal);
  const isGood = typeof answer === 'number' && answer >= 200 && answer < 400;
  const text =
    typeof answer === 'number' ? `status ${answer} ${STATUS_CODES[answer] ?? ''}` : answer;
  const path = shortened(check.path, shownPathLengthMax);
  return {
    code: isGood ? 0 : 1,
    output: `GET ${check.host ?? ''}:${check.port}${path}: ${text.trim()}`,
  };
}

async function ask(
  check: HttpCheck,
  timeoutMs: number,
  { clock, connect }: HttpProbeDeps,
  signal: AbortSignal,
): Promise<Answer> {
  const attempt = new AbortController();
  const asking = async (): Promise<Answer> => {
    const connection = await connect(check.port, attempt.signal);
    if (attempt.signal.aborted) connection.destroy();
    else attempt.signal.addEventListener('abort', () => connection.destroy());
    return get(connection, check);
  };
  try {
    const answer = await within(clock, timeoutMs, abortable(asking(), signal));
    return answer ?? `no answer within ${durationText(timeoutMs * nsPerMs)}`;
  } catch (error) {
    if (isShoalError(error) && error.details.reason !== undefined) return error.details.reason;
    throw error;
  } finally {
    // The default reason would cost a stack trace for each probe.
    attempt.abort('ended');
  }
}
