/** A simulated server: the production routes behind simulated connections. */
import { status } from '@grpc/grpc-js';
import { must } from '#lib/assert';
import { type Clock, sleep } from '#lib/clock';
import type { RoleProof } from '#lib/rpc/authorize';
import type { ClientTls } from '#lib/rpc/channel';
import { Routes } from '#lib/rpc/routes';
import {
  type RpcServerDeps,
  type RpcServerOptions,
  type ServerTls,
  serverKeepalive,
} from '#lib/rpc/server';
import type { Service } from '#lib/rpc/service';
import type { Server } from '#lib/rpc/transport';
import type { Handlers } from '#lib/rpc/types';
import type { Established, SimCall } from './call.ts';
import type { Handshakes } from './handshake.ts';
import type { Socket } from './socket.ts';

const drainPollMs = 10;

export interface SimServerDeps extends RpcServerDeps {
  readonly handshakes: Handshakes;
  /** Takes a port of the machine, and returns the function that gives it back. */
  bind(port: number, server: SimServer): () => void;
}

interface Accepted {
  readonly certPem: string | undefined;
  readonly served: ReadonlySet<SimCall>;
}

export class SimServer implements Server {
  readonly #routes: Routes;
  readonly #deps: SimServerDeps;
  readonly #paths = new Set<string>();
  readonly #accepted = new Map<Socket, Accepted>();
  #tls: ServerTls | undefined;
  readonly #unbind = new Map<number, () => void>();

  constructor(options: RpcServerOptions, deps: SimServerDeps) {
    this.#routes = new Routes(options.rules, deps);
    this.#deps = deps;
  }

  get tls(): ServerTls {
    return must(this.#tls, 'a server that gets connections listens');
  }

  handle<S extends Service>(service: S, handlers: Handlers<S>, proof?: RoleProof): void {
    this.#routes.add(service, handlers, proof);
    for (const { path } of Object.values(service.methods)) this.#paths.add(path);
  }

  async listenTls({ port }: { readonly port: number }, tls: ServerTls): Promise<number> {
    this.#tls = tls;
    this.#unbind.set(port, this.#deps.bind(port, this));
    return port;
  }

  stopListening(port: number): void {
    this.#unbind.get(port)?.();
    this.#unbind.delete(port);
  }

  updateTls(tls: ServerTls): void {
    const hasNewRoots = tls.rootsPem !== this.#tls?.rootsPem;
    this.#tls = tls;
    for (const [socket, { certPem }] of hasNewRoots ? this.#accepted : []) {
      if (certPem === undefined || this.#deps.handshakes.isTrusted(certPem, tls.rootsPem)) continue;
      socket.close('the roots have changed');
    }
  }

  async stop(deadlineMs: number): Promise<void> {
    for (const port of [...this.#unbind.keys()]) this.stopListening(port);
    await this.#routes.stop(() => this.#drained(this.#deps.clock, deadlineMs));
    for (const socket of this.#accepted.keys()) socket.close('the server has stopped');
  }

  /** The server's part of the handshake. */
  accept(socket: Socket, client: ClientTls): Pick<Established, 'served' | 'begin'> {
    const caller = this.#deps.handshakes.caller(client, this.tls, socket.remoteAddress);
    const served = new Set<SimCall>();
    this.#accepted.set(socket, { certPem: client.identity?.certPem, served });
    socket.onClose(() => {
      this.#accepted.delete(socket);
      for (const call of served) call.cancelAtServer();
    });
    socket.keepAlive({ ...serverKeepalive, isWanted: () => true });
    if (this.#routes.isStopping) socket.close('the server has stopped');
    const begin: Established['begin'] = (path, call) => {
      if (this.#paths.has(path)) this.#routes.begin(path, call, caller);
      else call.sendStatus({ code: status.UNIMPLEMENTED, details: `no method ${path}` });
    };
    return { served, begin };
  }

  async #drained(clock: Clock, deadlineMs: number): Promise<void> {
    const isBusy = (): boolean =>
      [...this.#accepted.values()].some(({ served }) => served.size > 0);
    for (let waitedMs = 0; waitedMs < deadlineMs && isBusy(); waitedMs += drainPollMs) {
      await sleep(clock, drainPollMs);
    }
  }
}
