/** Offers a client's ssh agent on a socket of the node, for `RUN --mount=type=ssh`. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { explain, ShoalError } from '#lib/errors';
import type { ConnectAgent } from './types.ts';

/** A step must not use up the daemon's file descriptors. */
const connectionsMax = 128;
/** The kernel's limit. Node.js would cut a longer path. */
const socketPathBytesMax = 107;

async function forward(socket: Socket, connect: ConnectAgent): Promise<void> {
  const agent = await connect();
  if (socket.destroyed) agent.destroy();
  socket.once('close', () => agent.destroy());
  await pipeline(socket, agent, socket);
}

/** Returns a function that closes the socket and all its connections. */
export async function serveAgent(path: string, connect: ConnectAgent): Promise<() => void> {
  const failure = 'the ssh agent cannot be forwarded';
  if (Buffer.byteLength(path) > socketPathBytesMax) {
    const message = `${failure}: ${path} is too long for a socket; use a shorter --exec-root`;
    throw new ShoalError('failed_precondition', message);
  }
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    // After an error, the program in the step reports that its agent has gone.
    socket.on('error', () => undefined);
    forward(socket, connect).catch(() => socket.destroy());
  });
  server.maxConnections = connectionsMax;
  await once(server.listen(path), 'listening').catch((cause: unknown) => {
    throw new ShoalError('unavailable', `${failure}: ${explain(cause)}`, { cause });
  });
  // Only a failed `accept` is left, which the step sees.
  server.on('error', () => undefined);
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}
