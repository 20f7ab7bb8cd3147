/**
 * Serves the dashboard and the API to browsers at one address. The port is its own, so that it asks
 * for no client certificate, and shares its origin with no route.
 */
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { ListenOptions, Socket } from 'node:net';
import { explain } from '#lib/errors';
import type { HostCertificate } from '#proto/gen/swarm';
import { securityHeaders } from '#services/dashboard/headers';
import { HttpError } from '../../http/http-error.ts';
import { closeServer } from '../../http/listener.ts';
import type { Match, Router } from '../../http/router.ts';
import { HttpServer, serverOptions } from '../../http/server.ts';
import { localView } from '../../routes/cluster/control.ts';
import type { RouteDeps } from '../../routes/deps.ts';
import { isCrossSite } from '../cross-site.ts';
import { Gate, type GateDeps } from '../gate.ts';
import type { Identity } from '../identify.ts';
import { contextOptions } from '../tls/credentials.ts';
import { publicRouter } from '../tls/login-routes.ts';
import { connectionsMax, type NetworkApiDeps, probeAfterMs } from '../tls/network-api.ts';
import { Strangers } from '../tls/strangers.ts';
import { isSignInPath, signInRoutes } from './routes.ts';
import { identifyBrowser } from './sessions.ts';

export class SignInServer {
  readonly origin: string;
  readonly #deps: NetworkApiDeps;
  readonly #server: Server;
  readonly #http: HttpServer<RouteDeps>;
  readonly #strangers: Strangers;
  readonly #publicRoutes: Router<RouteDeps>;
  readonly #gate: Gate;
  #chain = '';

  constructor(origin: string, deps: NetworkApiDeps) {
    this.origin = origin;
    this.#deps = deps;
    this.#strangers = new Strangers(deps.clock);
    const identityOf: GateDeps['identityOf'] = (_socket, headers) => this.#identityOf(headers);
    this.#gate = new Gate({ ...deps, identityOf });
    this.#publicRoutes = publicRouter(signInRoutes(origin), this.#strangers);
    this.#http = new HttpServer({
      ...deps,
      headers: { ...securityHeaders, 'cache-control': 'no-store' },
      router: { find: (method, path, message) => this.#find(method, path, message) },
    });
    this.#server = createServer({
      ...serverOptions,
      keepAlive: true,
      keepAliveInitialDelay: probeAfterMs,
    });
    this.#server.maxConnections = connectionsMax;
    this.#server.prependListener('connection', (socket: Socket) => this.#strangers.add(socket));
  }

  /** Listens with this certificate. Idempotent; open connections outlast a new certificate. */
  async serve(address: ListenOptions, { chain, key }: HostCertificate): Promise<void> {
    const server = this.#server;
    const { log } = this.#deps;
    if (chain !== this.#chain)
      server.setSecureContext(contextOptions({ certPem: chain, keyPem: key }, []));
    this.#chain = chain;
    if (server.listening) return;
    await once(server.listen(address), 'listening');
    server.on('error', (error) => log.debug('browser not accepted', { reason: explain(error) }));
    this.#http.add(server, this.origin, { close: () => closeServer(server) });
    log.info('serving the dashboard', { address: this.origin });
  }

  async stop(): Promise<void> {
    this.#strangers.closeAll();
    await this.#http.stop();
  }

  #find(method: string, path: string, message: IncomingMessage): Match<RouteDeps> {
    const { headers, socket } = message;
    if (`https://${headers.host}` !== this.origin) {
      throw new HttpError(421, `open the dashboard at ${this.origin}`);
    }
    const isPublic = isSignInPath(path);
    // Links and the provider lead to the page, which is the same for everybody.
    if (!(isPublic && method === 'GET') && isCrossSite(headers, false)) {
      throw new HttpError(403, 'other sites may not use the dashboard');
    }
    if (isPublic) return this.#publicRoutes.find(method, path);
    const identity = this.#identityOf(headers);
    if (typeof identity === 'string') throw new HttpError(401, identity, { connection: 'close' });
    this.#strangers.forget(socket);
    return this.#gate.find(method, path, message);
  }

  #identityOf(headers: IncomingHttpHeaders): Identity {
    const { backend, clock } = this.#deps;
    const view = localView(backend.swarm);
    if (view === undefined) return 'this node is no longer a manager';
    return identifyBrowser({ view, origin: this.origin }, headers, clock.now());
  }
}
