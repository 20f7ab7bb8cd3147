/**
 * The HTTP server: API versions, routing, errors as JSON, upgrades, and a stop that lets requests
 * finish. One handler serves all sockets.
 */

import { createServer, type IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import {
  headerBytesMax,
  headersTimeoutMs,
  keepAliveMs,
  stopGraceMs,
  urlPathCharsMax,
} from '../limits.ts';
import { RequestTiming } from '../request-timing.ts';
import type { Answer } from './answer.ts';
import { hasBody } from './body.ts';
import { HttpError, statusOf } from './http-error.ts';
import { listenInherited, listenUnix, type UnixListener } from './listener.ts';
import { serveRaw, takeSocket, upgradeOf, upgradeSource } from './raw-connection.ts';
import { ApiRequest, type RequestTarget, splitUrl } from './request.ts';
import type { Match, Route } from './router.ts';
import { splitVersion } from './versions.ts';
import { acceptWebSocket, wantsWebSocket } from './web-socket.ts';
import { errorBody, writeAnswer, writeError } from './writer.ts';

export interface HttpServerDeps<Deps> {
  /** A `Router` or, on the network, the gate of `services/daemon/api/access/gate.ts`. */
  readonly router: { find(method: string, path: string, message: IncomingMessage): Match<Deps> };
  readonly routeDeps: Deps;
  /** Headers of every answer. */
  readonly headers: Readonly<Record<string, string>>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export const serverOptions = {
  // No limit: uploads and streams may take any time.
  requestTimeout: 0,
  maxHeaderSize: headerBytesMax,
  headersTimeout: headersTimeoutMs,
  keepAliveTimeout: keepAliveMs,
} as const;

/** Every request ends with this reason, so it is created once: a stack trace is costly. */
const clientGone = new HttpError(499, 'the client went away');

export class HttpServer<Deps> {
  readonly #deps: HttpServerDeps<Deps>;
  /** One per request in flight. */
  readonly #requests = new Set<AbortController>();
  #stopping = false;
  readonly #servers: { readonly server: Server; readonly listener: UnixListener }[] = [];

  constructor(deps: HttpServerDeps<Deps>) {
    this.#deps = deps;
  }

  /** Also serves on the unix socket at `path`. Throws `failed_precondition` if it is in use. */
  async listen(path: string, groupId: number | undefined): Promise<void> {
    const server = this.#attach(createServer(serverOptions), path);
    this.#servers.push({ server, listener: await listenUnix(server, path, groupId) });
  }

  /** Also serves on a listening socket that another process keeps open for this one. */
  async adopt(fd: number): Promise<void> {
    const server = this.#attach(createServer(serverOptions), `descriptor ${fd}`);
    this.#servers.push({ server, listener: await listenInherited(server, fd) });
  }

  /** Also serves the requests of a server that the caller has opened. */
  add(server: Server, socketName: string, listener: UnixListener): void {
    this.#servers.push({ server: this.#attach(server, socketName), listener });
  }

  #attach(server: Server, socketName: string): Server {
    server.timeout = 0;
    server.on('request', (message, response) => {
      this.#serve(message, response).catch((error: unknown) => {
        this.#deps.log.error('answering failed', { socket: socketName, error: explain(error) });
        response.destroy();
      });
    });
    server.on('upgrade', (message: IncomingMessage, stream: Duplex, first: Buffer) => {
      const { socket, head } = upgradeOf(message, stream, first);
      this.#onUpgrade(message, socket, head);
    });
    server.on('clientError', (error: Error, socket: Duplex) => {
      if (socket.writable) this.#end(socket, rawError(400, `malformed request: ${error.message}`));
      else socket.destroy();
    });
    return server;
  }

  /**
   * Accepts no new connections, ends streams and lets requests finish within `stopGraceMs`.
   * Idempotent.
   */
  async stop(): Promise<void> {
    this.#stopping = true;
    for (const request of this.#requests) request.abort(stoppingError());
    await Promise.all(
      this.#servers.splice(0).map(async ({ server, listener }) => {
        const timer = this.#deps.clock.schedule(stopGraceMs, () => server.closeAllConnections());
        const closed = listener.close();
        server.closeIdleConnections();
        await closed;
        timer.cancel();
      }),
    );
  }

  #find(message: IncomingMessage): { route: Route<Deps>; target: RequestTarget } {
    const url = splitUrl(message.url ?? '/');
    const { path, version } = splitVersion(url.path);
    const { route, params } = this.#deps.router.find(message.method ?? 'GET', path, message);
    return { route, target: { path, version, params, query: url.query } };
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const aborter = this.#track(response);
    const { signal } = aborter;
    const timing = new RequestTiming(this.#deps.clock);
    try {
      for (const [name, value] of Object.entries(this.#deps.headers)) {
        response.setHeader(name, value);
      }
      const { route, target } = this.#find(message);
      timing.route = route;
      const request = new ApiRequest({ target, message, signal, connection: message.socket });
      const answer = await route.handle(this.#deps.routeDeps, request);
      timing.end('status' in answer ? answer.status : 200);
      for (const [name, value] of request.answerHeaders) response.setHeader(name, value);
      if (answer.kind !== 'connection') await writeAnswer(response, answer, signal);
      else await this.#serveConnection(takeSocket(message, response), answer, false, aborter);
    } catch (error) {
      timing.end(statusOf(signal.aborted ? signal.reason : error) ?? 500);
      this.#fail(message, response, error);
    }
    // Discard the rest of a refused upload; it would be parsed as the next request.
    if (!message.complete) message.resume();
  }

  /**
   * The controller aborts when the request is over, because the client has its answer or has gone,
   * and when the server stops. This also ends the stream of a HEAD request, which has no reader.
   */
  #track(response: ServerResponse): AbortController {
    const aborter = new AbortController();
    this.#requests.add(aborter);
    if (this.#stopping) aborter.abort(stoppingError());
    response.on('close', () => {
      this.#requests.delete(aborter);
      aborter.abort(clientGone);
    });
    response.on('error', (error) => aborter.abort(error));
    return aborter;
  }

  #fail(message: IncomingMessage, response: ServerResponse, error: unknown): void {
    if (response.destroyed) return;
    const status = statusOf(error);
    const info = {
      method: message.method,
      path: message.url?.slice(0, urlPathCharsMax).split('?', 1)[0],
    };
    if (status === undefined) {
      const id = newId(this.#deps.random);
      const stack = error instanceof Error ? error.stack : undefined;
      const reason = explain(error);
      this.#deps.log.error('request failed unexpectedly', { ...info, id, error: reason, stack });
      this.#finish(response, 500, new Error(`unexpected error: see the daemon's log for ${id}`));
      return;
    }
    this.#deps.log.debug('request refused', { ...info, status, error: explain(error) });
    this.#finish(response, status, error);
  }

  /** After the headers are sent, closing the connection is the only way to report an error. */
  #finish(response: ServerResponse, status: number, error: unknown): void {
    if (response.headersSent) response.destroy();
    else writeError(response, status, error);
  }

  /** Answers a request to upgrade the connection (exec, attach, `/session`, `/grpc`). */
  #onUpgrade(message: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', (error: Error) => {
      this.#deps.log.debug('upgraded connection broke', { error: error.message });
    });
    this.#answerUpgrade(message, socket, head).catch((error: unknown) => {
      this.#deps.log.error('answering an upgrade failed', { error: explain(error) });
      socket.destroy();
    });
  }

  /**
   * Ends a connection that Node.js no longer looks after. It must be read on, or the client's close
   * goes unnoticed; and a client that never closes must not keep the server from stopping.
   */
  #end(socket: Duplex, last: string): void {
    if (socket.destroyed) return;
    const timer = this.#deps.clock.schedule(stopGraceMs, () => socket.destroy());
    socket.on('close', () => timer.cancel());
    socket.resume().end(last);
  }

  /** Answers in HTTP/1.1. Some clients offer a newer protocol with every request. */
  #responseOn(message: IncomingMessage, socket: Duplex): ServerResponse {
    const response = new ServerResponse(message);
    // No parser reads further requests from this connection.
    response.shouldKeepAlive = false;
    response.assignSocket(socket as Socket);
    response.on('finish', () => this.#end(socket, ''));
    return response;
  }

  async #answerUpgrade(message: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const aborter = new AbortController();
    const { signal } = aborter;
    this.#requests.add(aborter);
    if (this.#stopping) aborter.abort(stoppingError());
    socket.on('close', () => aborter.abort(clientGone));
    try {
      const { route, target } = this.#find(message);
      if (route.upgradable !== true && !hasBody(message)) {
        await this.#serve(message, this.#responseOn(message, socket));
        return;
      }
      // The body would arrive as the first bytes of the other protocol.
      if (route.upgradable !== true) {
        throw new HttpError(400, `${target.path} cannot be upgraded to another protocol`);
      }
      const source = await upgradeSource(message, socket, head, signal);
      const request = new ApiRequest({ target, message: source, signal, connection: socket });
      const answer = await route.handle(this.#deps.routeDeps, request);
      if (answer.kind !== 'connection') {
        await writeAnswer(this.#responseOn(message, socket), answer, signal);
      } else if (wantsWebSocket(message)) {
        const stream = await acceptWebSocket(message, socket, signal);
        await serveRaw(stream, answer.serve, signal, this.#deps.clock);
      } else await this.#serveConnection(socket, answer, true, aborter);
    } catch (error) {
      const status = statusOf(error);
      if (status === undefined) throw error;
      this.#end(socket, rawError(status, explain(error)));
    } finally {
      this.#requests.delete(aborter);
    }
  }

  async #serveConnection(
    socket: Duplex,
    { contentType, protocol = 'tcp', serve }: Extract<Answer, { kind: 'connection' }>,
    isUpgrade: boolean,
    aborter: AbortController,
  ): Promise<void> {
    const { clock, headers } = this.#deps;
    const head = [
      ...(isUpgrade
        ? ['HTTP/1.1 101 UPGRADED', 'Connection: Upgrade', `Upgrade: ${protocol}`]
        : ['HTTP/1.1 200 OK', 'Connection: close']),
      `Content-Type: ${contentType}`,
      ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ];
    this.#requests.add(aborter);
    socket.on('close', () => aborter.abort(clientGone));
    try {
      socket.write(`${head.join('\r\n')}\r\n\r\n`);
      await serveRaw(socket, serve, aborter.signal, clock);
    } finally {
      this.#requests.delete(aborter);
    }
  }
}

function stoppingError(): HttpError {
  return new HttpError(503, 'the daemon is stopping');
}

const reasons: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  409: 'Conflict',
  501: 'Not Implemented',
  503: 'Service Unavailable',
};

/** A complete HTTP response, for a socket without a `ServerResponse`. */
function rawError(status: number, text: string): string {
  const body = errorBody(text);
  return [
    `HTTP/1.1 ${status} ${reasons[status] ?? 'Error'}`,
    'Content-Type: application/json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
    '',
    body,
  ].join('\r\n');
}
