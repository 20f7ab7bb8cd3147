/** Tries a TCP connection and sends nothing. */

import { connect } from 'node:net';
import { messageOf } from '#lib/errors';

export interface Unreached {
  readonly reason: string;
  /** The machine is up, but nothing listens on the port. */
  readonly isRefused: boolean;
}

/** Resolves to undefined if the connection was accepted. Never rejects. */
export function tryConnection(
  host: string,
  port: number,
  deadlineMs: number,
): Promise<Unreached | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: deadlineMs });
    const end = (problem: Unreached | undefined): void => {
      socket.destroy();
      resolve(problem);
    };
    socket.once('connect', () => end(undefined));
    socket.once('timeout', () =>
      end({ reason: `no answer in ${deadlineMs / 1_000} s`, isRefused: false }),
    );
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const first = error instanceof AggregateError ? error.errors[0] : error;
      const reason = messageOf(first);
      end({ reason, isRefused: error.code === 'ECONNREFUSED' });
    });
  });
}
