/**
 * The part of BuildKit's API that buildx uses with its `docker` driver, over the node's builder. A
 * client makes its calls on one connection, and answers the node's calls in a session on another.
 */
import type { Duplex } from 'node:stream';
import type { Logger } from '#lib/log';
import { Connection, type ConnectionDeps } from './connection.ts';
import { GrpcServer } from './grpc/server.ts';
import { type Headers, type Serve, Sessions } from './sessions.ts';

export interface BuildKitDeps extends Omit<ConnectionDeps, 'sessions'> {
  readonly log: Logger;
}

/** One command of buildx opens up to four. */
export const connectionsMax = 256;

export class BuildKit {
  readonly #deps: BuildKitDeps;
  readonly #sessions: Sessions;
  #connections = 0;

  constructor(deps: BuildKitDeps) {
    this.#deps = deps;
    this.#sessions = new Sessions(deps.clock);
  }

  /**
   * Serves a connection until it closes. One over the limit is closed, not refused with a status:
   * buildx would take that to mean that the node has no builder, and start one in a container.
   */
  async serveCalls(connection: Duplex, signal: AbortSignal): Promise<void> {
    if (this.#connections >= connectionsMax) {
      this.#deps.log.warn('closing the connection of a build client', { connectionsMax });
      return;
    }
    const { routes } = new Connection({ ...this.#deps, sessions: this.#sessions });
    this.#connections++;
    try {
      await new GrpcServer(routes, this.#deps).serve(connection, signal);
    } finally {
      this.#connections--;
    }
  }

  /** Errors: already_exists, resource_exhausted. */
  admitSession(headers: Headers): Serve {
    return this.#sessions.admit(headers);
  }
}
