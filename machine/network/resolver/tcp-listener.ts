/** Serves DNS over TCP: one query at a time per connection. Idle connections are closed. */
import type { Server, Socket } from 'node:net';
import type { Clock, Timer } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { frame, readFrames } from './frames.ts';
import {
  connectionsMax,
  connectionsPerContainerMax,
  drainingIdleMs,
  idleConnectionMs,
} from './limits.ts';

/** Resolves to undefined for no answer. */
type Respond = (message: Buffer, from: string) => Promise<Buffer | undefined>;

export class TcpListener {
  readonly #respond: Respond;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly server: Server;
  /** Open connections, by the client's address. */
  readonly #sockets = new Map<string, Set<Socket>>();
  #idleMs = idleConnectionMs;

  /** `server` must be listening already. */
  constructor(
    server: Server,
    respond: Respond,
    deps: { readonly clock: Clock; readonly log: Logger },
  ) {
    this.server = server;
    this.#respond = respond;
    this.#clock = deps.clock;
    this.#log = deps.log;
    server.maxConnections = connectionsMax;
    server.on('connection', (socket) => void this.#serve(socket));
    server.on('error', (error) => {
      this.#log.warn('a DNS connection could not be accepted', { err: explain(error) });
    });
  }

  /** Resolves when all connections are closed. */
  close(): Promise<void> {
    for (const sockets of this.#sockets.values()) for (const socket of sockets) socket.destroy();
    return this.drain();
  }

  /** Accepts no more connections. Resolves when the open ones have ended. */
  drain(): Promise<void> {
    this.#idleMs = drainingIdleMs;
    return new Promise((resolve) => {
      this.server.close(() => resolve());
    });
  }

  async #serve(socket: Socket): Promise<void> {
    const from = socket.remoteAddress ?? '';
    const connections = this.#sockets.get(from) ?? new Set();
    if (connections.size >= connectionsPerContainerMax) {
      socket.destroy();
      return;
    }
    this.#sockets.set(from, connections.add(socket));
    let idle = this.#endWhenIdle(socket);
    try {
      for await (const message of readFrames(socket)) {
        idle.cancel();
        const answer = await this.#respond(message, from);
        if (answer === undefined) break;
        idle = this.#endWhenIdle(socket);
        await write(socket, frame(answer));
      }
    } catch (error) {
      // The client has disconnected.
      this.#log.debug('a DNS connection broke', { from, err: explain(error) });
    } finally {
      idle.cancel();
      socket.destroy();
      connections.delete(socket);
      if (connections.size === 0) this.#sockets.delete(from);
    }
  }

  #endWhenIdle(socket: Socket): Timer {
    return this.#clock.schedule(this.#idleMs, () => socket.destroy());
  }
}

function write(socket: Socket, bytes: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.write(bytes, (error) => (error ? reject(error) : resolve()));
  });
}
