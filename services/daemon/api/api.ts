/**
 * Serves Docker's HTTP API on the node's sockets, so that Docker's own tools work unmodified.
 * Requests about the node are answered from its runtime, requests about the cluster by its
 * managers.
 */

import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Caller } from '#model/access/callers';
import { withClaim } from './access/claims.ts';
import { SignInKeeper } from './access/sign-in/keeper.ts';
import type { NetworkApi, NetworkApiDeps } from './access/tls/network-api.ts';
import type { NetworkOptions } from './access/tls/options.ts';
import type { Backend } from './backend.ts';
import { EventHub } from './events/hub.ts';
import { socketPathOf } from './http/listener.ts';
import { bind, Router } from './http/router.ts';
import { HttpServer } from './http/server.ts';
import { listeningSockets, plainSocketPath } from './http/unix-table.ts';
import { apiVersion } from './http/versions.ts';
import { lazyBuildKit } from './routes/build/buildkit.ts';
import { buildCallbacks } from './routes/build/callbacks.ts';
import { afterManagerStart } from './routes/cluster/after-start.ts';
import type { RouteDeps } from './routes/deps.ts';
import { OpenDryRuns } from './routes/dry-run/open-runs.ts';
import { withFullDisk } from './routes/node/full-disk.ts';
import { PinWarnings } from './routes/node/pin-warnings.ts';
import { closedInRehearsal } from './routes/node/rehearsal.ts';
import { routeTable } from './routes/table.ts';

export interface ApiServerOptions {
  /** Where to listen: `unix:///path`. */
  readonly hosts: readonly string[];
  /** Also served, unless another program listens there. */
  readonly optionalHosts?: readonly string[];
  /** File descriptors of listening sockets that another process, such as systemd, keeps open. */
  readonly inherited?: readonly number[];
  /** Where to listen with TLS, for users with certificates. */
  readonly network?: NetworkOptions | undefined;
  /** Lets a manager serve the dashboard with "Sign in": on `host`, or else on all addresses. */
  readonly signIn?: { readonly host?: string } | undefined;
  /** Version of the daemon, for the Server header. */
  readonly version: string;
  /** Group that may use the sockets besides root. */
  readonly socketGroupId?: number;
}

export interface ApiServerDeps {
  readonly backend: Backend;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** A process of the daemon that works for a user. */
export interface Delegate {
  readonly socket: string;
  readonly groupId: number;
  readonly user: Caller;
  readonly actor: string;
  /** Ends its rights. */
  readonly signal: AbortSignal;
}

export class ApiServer {
  /** The events of this node. */
  readonly events: EventHub;
  readonly #options: ApiServerOptions;
  readonly #http: HttpServer<RouteDeps>;
  readonly #networkDeps: NetworkApiDeps;
  readonly #signIn: SignInKeeper;
  readonly #stopping = new AbortController();
  #network: NetworkApi | undefined;

  constructor(options: ApiServerOptions, deps: ApiServerDeps) {
    this.#options = options;
    this.events = new EventHub(deps);
    const routeDeps: RouteDeps = {
      ...deps,
      events: this.events,
      pinWarnings: new PinWarnings(),
      dryRuns: new OpenDryRuns(deps),
      callbacks: buildCallbacks(deps),
      buildKit: lazyBuildKit({ ...deps, events: this.events }),
      findRoute: (method, path) => bind(router.find(method, path), routeDeps),
      stopping: this.#stopping.signal,
      reachability: () => this.#network?.reachability(),
    };
    const headers = {
      'api-version': apiVersion,
      'docker-experimental': 'false',
      ostype: 'linux',
      server: `Shoal/${options.version} (linux)`,
    };
    const routes = afterManagerStart(closedInRehearsal(routeTable));
    const router = new Router(withFullDisk(deps.backend.disk, routes));
    this.#http = new HttpServer({
      ...deps,
      headers,
      router: {
        find: (verb, path, message) => withClaim(router.find(verb, path), message.headers),
      },
      routeDeps,
    });
    const listeners = options.network?.addresses ?? [];
    this.#networkDeps = { ...deps, headers, router, routeDeps, listeners };
    this.#signIn = new SignInKeeper(options.signIn?.host, this.#networkDeps);
  }

  /**
   * Resolves when every socket accepts connections. Throws `invalid_argument` for a host that is
   * not a unix socket and `failed_precondition` if another program serves it; then no socket stays
   * open.
   */
  async start(): Promise<void> {
    const { hosts, inherited = [], socketGroupId } = this.#options;
    const paths = hosts.map(socketPathOf);
    this.events.start();
    try {
      for (const fd of inherited) await this.#http.adopt(fd);
      for (const path of paths) await this.#http.listen(path, socketGroupId);
      await this.#listenOnOptionalHosts();
      await this.#listenOnNetwork();
      if (this.#options.signIn !== undefined) this.#signIn.start();
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Serves one more socket, with the checks that the user's own requests get. */
  async serveDelegate(delegate: Delegate): Promise<{ stop(): Promise<void> }> {
    const { socket, groupId, user, actor, signal } = delegate;
    const { Gate } = await import('./access/gate.ts');
    const deps = this.#networkDeps;
    const router = new Gate({
      ...deps,
      actor,
      identityOf: () => (signal.aborted ? 'this work was cancelled' : user),
    });
    const server = new HttpServer({ ...deps, router });
    await server.listen(socket, groupId);
    return server;
  }

  async #listenOnNetwork(): Promise<void> {
    const { network } = this.#options;
    if (network === undefined) return;
    const { NetworkApi } = await import('./access/tls/network-api.ts');
    this.#network = new NetworkApi(network, this.#networkDeps);
    await this.#network.start();
  }

  async #listenOnOptionalHosts(): Promise<void> {
    const { optionalHosts = [], socketGroupId } = this.#options;
    // Read the kernel's table. A probing connection would start an engine that systemd starts on
    // demand.
    const taken = optionalHosts.length === 0 ? [] : await listeningSockets();
    for (const host of optionalHosts) {
      try {
        const path = socketPathOf(host);
        if (taken.some((other) => plainSocketPath(other.path) === plainSocketPath(path))) {
          throw new ShoalError('failed_precondition', 'another program listens there');
        }
        await this.#http.listen(path, socketGroupId);
      } catch (error) {
        this.#networkDeps.log.info('optional socket not served', { host, reason: explain(error) });
      }
    }
  }

  /** Ends streams and lets requests in flight finish. Resolves when all sockets are closed. */
  async stop(): Promise<void> {
    this.#stopping.abort(new ShoalError('unavailable', 'the daemon is stopping'));
    this.events.stop();
    await Promise.all([this.#http.stop(), this.#network?.stop(), this.#signIn.stop()]);
    this.#networkDeps.routeDeps.dryRuns.stop();
  }
}
