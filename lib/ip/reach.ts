/** Tries a TCP connection and sends nothing. */

import { connect } from 'node:net';
import { systemClock, within } from '#lib/clock';
import { messageOf } from '#lib/errors';

export interface Unreached {
  readonly reason: string;
  /** The machine is up, but nothing listens on the port. */
  readonly isRefused: boolean;
}

/** Resolves to undefined if the connection was accepted. Never rejects. */
export async function tryConnection(
  host: string,
  port: number,
  deadlineMs: number,
): Promise<Unreached | undefined> {
  const socket = connect({ host, port });
  const answered = new Promise<Unreached | 'accepted'>((resolve) => {
    socket.once('connect', () => resolve('accepted'));
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const first = error instanceof AggregateError ? error.errors[0] : error;
      resolve({ reason: messageOf(first), isRefused: error.code === 'ECONNREFUSED' });
    });
  });
  const answer = await within(systemClock, deadlineMs, answered);
  socket.destroy();
  if (answer === 'accepted') return undefined;
  return answer ?? { reason: `no answer in ${deadlineMs / 1_000} s`, isRefused: false };
}
