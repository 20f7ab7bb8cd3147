/** The RPC server: serves any number of services on TLS ports. */

import type { Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { assert } from '#lib/assert';
import { within } from '#lib/clock';
import type { RoleProof, Rules } from './authorize.ts';
import { type Caller, callerOf } from './caller.ts';
import { directProtocol } from './direct/frames.ts';
import { type DirectRoutes, serveDirect } from './direct/serve-direct.ts';
import { releaseLastMessage } from './last-message.ts';
import { Routes } from './routes.ts';
import type { ServerCallDeps } from './server-call.ts';
import type { Service } from './service.ts';
import { writeInPieces } from './small-writes.ts';
import { enlargeWindows } from './stream-window.ts';
import { type ServerTls, TlsListener, type TlsListenerOptions } from './tls-listener.ts';
import type { Handlers } from './types.ts';

export type { ServerTls } from './tls-listener.ts';

export interface RpcServerOptions {
  readonly rules: Rules;
  /** The largest request accepted; larger ones fail with `resource_exhausted`. */
  readonly messageBytesMax?: number;
}

export type RpcServerDeps = ServerCallDeps;

/** The default of gRPC servers. */
const messageBytesMaxDefault = 4 * 1024 * 1024;
/** Limit of open calls per connection. Further calls wait at the client. */
const streamsMax = 1_000;
/**
 * A client that vanished is detected after the sum of these two. The timeout is gRPC's default. With
 * a shorter one, an overloaded node loses its connection, and the new one adds to its load.
 */
export const serverKeepalive = { periodMs: 10_000, timeoutMs: 20_000 } as const;

export class RpcServer {
  readonly #deps: RpcServerDeps;
  readonly #server: grpc.Server;
  readonly #routes: Routes;
  readonly #tlsListeners = new Set<TlsListener>();
  readonly #listening = new Map<number, TlsListener>();
  /** Connections that were handed over to grpc-js. */
  readonly #served = new Set<Socket>();
  readonly #directPaths = new Set<string>();
  readonly #messageBytesMax: number;

  constructor(options: RpcServerOptions, deps: RpcServerDeps) {
    this.#routes = new Routes(options.rules, deps);
    this.#deps = deps;
    this.#messageBytesMax = options.messageBytesMax ?? messageBytesMaxDefault;
    this.#server = new grpc.Server({
      'grpc.max_receive_message_length': this.#messageBytesMax,
      'grpc.max_concurrent_streams': streamsMax,
      'grpc.keepalive_time_ms': serverKeepalive.periodMs,
      'grpc.keepalive_timeout_ms': serverKeepalive.timeoutMs,
      'grpc.enable_channelz': 0,
    });
  }

  /** Adds a service. Methods without a handler answer `unimplemented`. */
  handle<S extends Service>(service: S, handlers: Handlers<S>, proof?: RoleProof): void {
    this.#routes.add(service, handlers, proof);
    for (const method of Object.values(service.methods)) {
      // Only makes the path known to grpc-js: `#intercept` handles the call.
      this.#server.register(method.path, neverCalled, passThrough, passThrough, 'bidi');
      if (method.isDirect) this.#directPaths.add(method.path);
    }
  }

  /** Resolves with the port. Rejects with `unavailable` if the address cannot be bound. */
  async listenTls(options: TlsListenerOptions, tls: ServerTls): Promise<number> {
    const listener = new TlsListener(tls, this.#deps.log, (socket) => {
      if (socket.alpnProtocol === directProtocol) this.#serveDirect(socket, callerOf(socket));
      else this.#serve(socket, callerOf(socket));
    });
    const port = await listener.listen(options);
    this.#tlsListeners.add(listener);
    this.#listening.set(port, listener);
    return port;
  }

  /** Frees the port. Its connections stay open until they end or the server stops. */
  stopListening(port: number): void {
    void this.#listening.get(port)?.close();
    this.#listening.delete(port);
  }

  /**
   * New connections use this key material. Existing connections stay open unless the roots have
   * changed and the peer's certificate does not chain to the new ones.
   */
  updateTls(tls: ServerTls): void {
    for (const listener of this.#tlsListeners) listener.update(tls);
  }

  /**
   * Accepts no more calls, ends streams immediately and gives unary calls `deadlineMs` to finish.
   * Resolves once every connection is closed.
   */
  async stop(deadlineMs: number): Promise<void> {
    const closed = [...this.#tlsListeners].map((listener) => listener.close());
    await this.#routes.stop(() => within(this.#deps.clock, deadlineMs, this.#drained()));
    this.#server.forceShutdown();
    for (const listener of this.#tlsListeners) listener.destroyConnections();
    await Promise.all(closed);
  }

  /**
   * Resolves when the last response has been sent. `tryShutdown` alone returns too early: from
   * Node.js 24 on, grpc-js takes sessions for closed while they still have calls.
   */
  async #drained(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.tryShutdown(() => resolve()));
    const ends = [...this.#served].map(
      (socket) => new Promise<void>((resolve) => socket.once('close', () => resolve())),
    );
    await Promise.all(ends);
  }

  /**
   * Hands a connection over to grpc-js. Each connection gets its own injector, whose interceptor is
   * bound to the caller of this socket, so that callers cannot be confused.
   */
  #serve(socket: Socket, caller: Caller): void {
    if (this.#routes.isStopping) {
      socket.destroy();
      return;
    }
    const credentials = grpc.experimental.createServerCredentialsWithInterceptors(
      grpc.ServerCredentials.createInsecure(),
      [(definition, call) => this.#intercept(definition.path, call, caller)],
    );
    const injector = this.#server.createConnectionInjector(credentials);
    this.#served.add(socket);
    socket.on('close', () => {
      this.#served.delete(socket);
      injector.destroy();
    });
    injector.injectConnection(socket);
  }

  #serveDirect(socket: Socket, caller: Caller): void {
    const routes: DirectRoutes = {
      paths: this.#directPaths,
      messageBytesMax: this.#messageBytesMax,
      begin: (path, call) => this.#routes.begin(path, call, caller),
    };
    serveDirect(socket, routes, this.#deps.clock);
  }

  #intercept(
    path: string,
    call: grpc.ServerInterceptingCallInterface,
    caller: Caller,
  ): grpc.ServerInterceptingCall {
    return new grpc.ServerInterceptingCall(call, { start: () => this.#begin(path, call, caller) });
  }

  #begin(path: string, call: grpc.ServerInterceptingCallInterface, caller: Caller): void {
    this.#routes.begin(path, call, caller, (method) => {
      if (method.requestStream) enlargeWindows(call);
      if (method.isFannedOut) writeInPieces(call);
      if (method.requestStream || method.responseStream) releaseLastMessage(call);
    });
  }
}

function neverCalled(): void {
  assert(false, 'the interceptor takes every call');
}

function passThrough(bytes: Buffer): Buffer {
  return bytes;
}
