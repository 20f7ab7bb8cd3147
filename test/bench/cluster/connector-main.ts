/**
 * Runs in a lab's switch, opens TCP connections there and hands them to its parent. Unlike a relay,
 * it adds no work to a request.
 */
import { connect } from 'node:net';
import type { ConnectReply, ConnectRequest } from './connector.ts';

process.on('message', ({ id, host, port }: ConnectRequest) => {
  const socket = connect({ host, port, noDelay: true });
  socket.once('connect', () => process.send?.({ id } satisfies ConnectReply, socket));
  socket.once('error', ({ message }) =>
    process.send?.({ id, error: message } satisfies ConnectReply),
  );
});
