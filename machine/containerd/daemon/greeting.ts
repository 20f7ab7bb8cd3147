/**
 * Checks that a gRPC server accepts and serves a new connection. It exchanges only the greeting of
 * HTTP/2, because a new channel with a call costs an idle daemon several times as much.
 */
import { connect } from 'node:net';

/** The client's preface and an empty SETTINGS frame (RFC 9113, section 3.4). */
const greeting = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');

/** Resolves to false if the server is missing, closes the connection or is silent for too long. */
export function answersGreeting(socketPath: string, deadlineMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path: socketPath, timeout: deadlineMs });
    const end = (hasAnswered: boolean): void => {
      socket.destroy();
      resolve(hasAnswered);
    };
    socket.on('data', () => end(true));
    for (const failure of ['error', 'timeout', 'close']) socket.on(failure, () => end(false));
    socket.write(greeting);
  });
}
