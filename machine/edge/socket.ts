/** Sends one command to a socket of HAProxy. */
import { connect } from 'node:net';
import type { Clock } from '#lib/clock';
import { explain, hasCode, ShoalError } from '#lib/errors';

/** A worker answers within milliseconds, unless the machine is overloaded. */
export const answerWaitMsMax = 10_000;

function errorOf(cause: unknown): ShoalError {
  return hasCode(cause, 'EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS')
    ? new ShoalError('resource_exhausted', `cannot open a socket to HAProxy: ${explain(cause)}`)
    : new ShoalError('unavailable', `HAProxy does not answer: ${explain(cause)}`);
}

/**
 * Resolves to the whole answer. Throws `unavailable` if there is none, and `resource_exhausted` if
 * this process could not send the command.
 */
export function ask(
  path: string,
  text: string,
  clock: Clock,
  waitMs: number = answerWaitMsMax,
): Promise<string> {
  const socket = connect({ path });
  const timer = clock.schedule(waitMs, () =>
    socket.destroy(new Error(`timed out after ${waitMs / 1000} s`)),
  );
  return new Promise<string>((resolve, reject) => {
    const chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('error', (cause) => reject(errorOf(cause)));
    socket.on('close', () => resolve(Buffer.concat(chunks).toString()));
    socket.end(`${text}\n`);
  }).finally(() => timer.cancel());
}
