/** Sends one command to a socket of HAProxy. */
import { connect } from 'node:net';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';

/** A worker answers within milliseconds, unless the machine is overloaded. */
export const answerWaitMsMax = 10_000;

/** Resolves to the whole answer. Throws `unavailable` if there is none. */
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
    socket.on('error', (cause) =>
      reject(new ShoalError('unavailable', `HAProxy does not answer: ${explain(cause)}`)),
    );
    socket.on('close', () => resolve(Buffer.concat(chunks).toString()));
    socket.end(`${text}\n`);
  }).finally(() => timer.cancel());
}
