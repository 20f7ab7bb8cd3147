/**
 * The part of BuildKit's API that buildx uses with its `docker` driver, over the node's builder. A
 * client makes its calls on one connection, and answers the node's calls in a session on another.
 */
import type { Duplex } from 'node:stream';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Arrivals } from './arrivals.ts';
import { Connection, type ConnectionDeps } from './connection.ts';
import { GrpcClient } from './grpc/client.ts';
import { GrpcServer } from './grpc/server.ts';
import { Session, type SessionInfo } from './session.ts';

export interface BuildKitDeps extends Omit<ConnectionDeps, 'sessions'> {
  readonly log: Logger;
}

/** Serves a connection until it closes, or until `signal` aborts. */
export type Serve = (connection: Duplex, signal: AbortSignal) => Promise<void>;

/** One for each target, and one for each directory that targets share. */
export const sessionsMax = 1024;
/** One command of buildx opens up to four. */
export const connectionsMax = 256;

export class BuildKit {
  readonly #deps: BuildKitDeps;
  readonly #sessions: Arrivals<Session>;
  #connections = 0;

  constructor(deps: BuildKitDeps) {
    this.#deps = deps;
    this.#sessions = new Arrivals('session', sessionsMax, deps.clock);
  }

  /**
   * Never refuses: buildx takes a refusal of the connection to mean that the node has no builder,
   * and starts one in a container.
   */
  async serveCalls(connection: Duplex, signal: AbortSignal): Promise<void> {
    if (this.#connections >= connectionsMax) {
      this.#deps.log.warn('closing the connection of a build client', { connectionsMax });
      return;
    }
    const { routes } = new Connection({ ...this.#deps, sessions: this.#sessions });
    const stopped = new ShoalError('unavailable', 'the daemon stopped before the end of the build');
    this.#connections++;
    try {
      await new GrpcServer(routes, this.#deps).serve(connection, signal, stopped);
    } finally {
      this.#connections--;
    }
  }

  /** Errors: already_exists, resource_exhausted. */
  admitSession(info: SessionInfo): Serve {
    this.#sessions.requireRoom(info.id);
    return async (connection, signal) => {
      const grpc = new GrpcClient('the client', connection);
      const stop = (): void => grpc.close('the daemon is stopping');
      this.#sessions.add(info.id, new Session(info, grpc));
      if (signal.aborted) stop();
      signal.addEventListener('abort', stop, { once: true });
      try {
        await grpc.watch(this.#deps.clock);
      } finally {
        signal.removeEventListener('abort', stop);
        this.#sessions.remove(info.id);
      }
    };
  }
}
