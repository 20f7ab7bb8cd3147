/**
 * Serves the API on TCP addresses, always with TLS and client certificates. The handshake accepts
 * any certificate, and the gate judges each request, so that a refusal can say why. Only the routes for
 * logins need no certificate.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, isIP, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { explain, ShoalError } from '#lib/errors';
import type { ReconcileLoop } from '#lib/reconcile-loop';
import { authorityIn, serverNamesIn, type UserView } from '#model/access/users';
import { closeServer } from '../../http/listener.ts';
import { HttpServer, type HttpServerDeps, serverOptions } from '../../http/server.ts';
import { localView } from '../../routes/cluster/control.ts';
import type { RouteDeps } from '../../routes/deps.ts';
import { Gate, type GateDeps } from '../gate.ts';
import { type ClientCertificate, type Identity, identify } from '../identify.ts';
import {
  anchorOf,
  clientCertificateOf,
  contextOptions,
  coversName,
  dayMs,
  type GivenFiles,
  issueServerPair,
  readGivenFiles,
} from './credentials.ts';
import { expiryWatch } from './expiry-watch.ts';
import { isLoginPath, loginRoutes, publicRouter } from './login-routes.ts';
import type { NetworkOptions, Reachability, TcpAddress } from './options.ts';
import { Strangers } from './strangers.ts';

export type NetworkApiDeps = HttpServerDeps<RouteDeps> &
  Pick<GateDeps, 'router' | 'listeners'> &
  Pick<RouteDeps, 'backend'>;

/** Leaves file descriptors for the nodes and containers. */
export const connectionsMax = 4_096;
/** Finds clients that vanished in the middle of a quiet stream. */
export const probeAfterMs = 60_000;
/** Any client can connect, and must not be able to fill the log. */
const warningPauseMs = 10_000;
const anyAddress = ['0.0.0.0', '::'];

export class NetworkApi {
  readonly #options: NetworkOptions;
  readonly #deps: NetworkApiDeps;
  readonly #http: HttpServer<RouteDeps>;
  readonly #strangers: Strangers;
  readonly #certificates = new WeakMap<Socket, ClientCertificate | undefined>();
  readonly #bound: TcpAddress[] = [];
  #given: GivenFiles = { caPem: '', pair: undefined };
  #context: { readonly key: string; readonly options: SecureContextOptions } | undefined;
  #expiryWatch: ReconcileLoop | undefined;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: NetworkOptions, deps: NetworkApiDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#strangers = new Strangers(deps.clock);
    const gate = new Gate({
      ...deps,
      identityOf: (socket) => this.#identityOf(socket),
      listeners: this.#bound,
    });
    const logins = publicRouter(loginRoutes, this.#strangers, (socket, reason) =>
      this.#warn(socket, reason),
    );
    const router: HttpServerDeps<RouteDeps>['router'] = {
      find: (method, path, message) =>
        isLoginPath(path) ? logins.find(method, path) : gate.find(method, path, message),
    };
    this.#http = new HttpServer({ ...deps, router });
  }

  async start(): Promise<void> {
    this.#given = await readGivenFiles(this.#options);
    this.#expiryWatch = expiryWatch(this.#given, this.#deps);
    this.#expiryWatch.start();
    for (const address of this.#options.addresses) await this.#listen(address);
    this.#deps.log.info('serving the API with TLS', { addresses: this.#bound.map(urlOf) });
  }

  async stop(): Promise<void> {
    this.#strangers.closeAll();
    await Promise.all([this.#http.stop(), this.#expiryWatch?.stop()]);
  }

  reachability(): Reachability {
    const own = this.#options.names[0] ?? this.#deps.backend.swarm.membership().nodeAddr;
    const hosts = this.#bound.map(({ host, port }) =>
      urlOf({ host: anyAddress.includes(host) ? own : host, port }),
    );
    const canServe = (name: string): boolean => coversName(this.#given, name);
    return { hosts, caPem: anchorOf(this.#given), canServe };
  }

  async #listen(address: TcpAddress): Promise<void> {
    const server = createServer({
      ...serverOptions,
      requestCert: true,
      rejectUnauthorized: false,
      // A client closes its direction at the end of a command's input.
      allowHalfOpen: true,
      keepAlive: true,
      keepAliveInitialDelay: probeAfterMs,
    });
    server.maxConnections = connectionsMax;
    this.#guardHandshakes(server);
    server.prependListener('secureConnection', (socket: TLSSocket) => this.#onSecure(socket));
    try {
      await once(server.listen(address), 'listening');
    } catch (error) {
      throw new ShoalError(
        'failed_precondition',
        `cannot listen on ${urlOf(address)}: ${explain(error)}`,
      );
    }
    server.on('error', (error) => this.#warn(undefined, explain(error)));
    this.#bound.push({ ...address, port: (server.address() as AddressInfo).port });
    this.#http.add(server, urlOf(address), { close: () => closeServer(server) });
  }

  /** Brings the certificate up to date before each handshake, which needs no timer and no watch. */
  #guardHandshakes(server: Server): void {
    const handshakes = server.listeners('connection');
    let current: SecureContextOptions | undefined;
    server.removeAllListeners('connection');
    server.on('connection', (socket: Socket) => {
      try {
        const options = this.#contextOptions();
        if (options !== current) server.setSecureContext(options);
        current = options;
      } catch (error) {
        this.#warn(socket, explain(error));
        socket.destroy();
        return;
      }
      this.#strangers.add(socket);
      for (const handshake of handshakes) handshake.call(server, socket);
    });
  }

  #contextOptions(): SecureContextOptions {
    const { clock, random } = this.#deps;
    const view = this.#view();
    const authority = view && authorityIn(view);
    const { nodeAddr } = this.#deps.backend.swarm.membership();
    const named = [nodeAddr, ...new Set(view && serverNamesIn(view))];
    const key = [authority?.id, ...named, Math.floor(clock.now() / dayMs)].join();
    if (this.#context?.key === key) return this.#context.options;
    const authorities = [this.#given.caPem, authority?.certPem ?? ''].filter(Boolean);
    const pair =
      this.#given.pair ??
      (authority && issueServerPair(authority, this.#names(named), clock.now(), random));
    if (pair === undefined || authorities.length === 0) {
      const reason = view
        ? 'the swarm has no users: run "shoal user add"'
        : 'this node is not an unlocked manager';
      throw new ShoalError('unavailable', reason);
    }
    this.#context = { key, options: contextOptions(pair, authorities) };
    return this.#context.options;
  }

  #names(named: readonly string[]): readonly string[] {
    const { names, addresses } = this.#options;
    const own = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
    const all = [
      ...[...names, this.#deps.backend.machine().hostname, 'localhost', ...named],
      ...addresses.map(({ host }) => host),
      ...own.filter(({ scopeid }) => !scopeid).map(({ address }) => address),
    ];
    return [...new Set(all)].filter((name) => name !== '' && !anyAddress.includes(name));
  }

  #onSecure(socket: TLSSocket): void {
    try {
      const view = this.#view();
      const certificate = clientCertificateOf(socket, this.#given.caPem, view && authorityIn(view));
      // Such a client may have come to log in.
      if (certificate === undefined) return;
      this.#certificates.set(socket, certificate);
      const identity = this.#identityOf(socket);
      if (typeof identity === 'string') this.#warn(socket, identity);
      else this.#strangers.forget(socket);
    } catch (error) {
      this.#warn(socket, explain(error));
      socket.destroy();
    }
  }

  #identityOf(socket: Socket): Identity {
    return identify(this.#certificates.get(socket), this.#view(), this.#deps.clock.now());
  }

  #view(): UserView | undefined {
    return localView(this.#deps.backend.swarm);
  }

  #warn(socket: Socket | undefined, reason: string): void {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - this.#warnedAtMs < warningPauseMs) return;
    this.#warnedAtMs = nowMs;
    this.#deps.log.warn('client refused', { address: socket?.remoteAddress, reason });
  }
}

function urlOf({ host, port }: TcpAddress): string {
  return `tcp://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}
