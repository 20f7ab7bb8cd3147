/**
 * Serves gRPC on one connection that is open already. `lib/rpc` runs the calls. Its own server does
 * not fit here, because BuildKit's calls depend on request headers and its errors have details.
 */
import {
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Duplex } from 'node:stream';
import { Metadata } from '@grpc/grpc-js';
import { explain, ShoalError } from '#lib/errors';
import { anonymousPeer } from '#lib/rpc/caller';
import {
  type AnyHandler,
  ServerCall,
  type ServerCallDeps,
  type ServerTransport,
} from '#lib/rpc/server-call';
import type { Method, Service } from '#lib/rpc/service';
import { statusOf } from '#lib/rpc/status';
import { streamWindowBytes } from '#lib/rpc/stream-window';
import type { Handlers } from '#lib/rpc/types';
import type { Any } from '#proto/gen/google';
import { Status } from '#proto/gen/google-rpc';
import { needsBuildKit } from '../refusal.ts';
import { connectionWindowBytes, framed, grpcContentType, MessageReader } from './messages.ts';

/** What a handler knows about its call besides the request. */
export interface CallInfo {
  /** Empty if it was not sent. */
  header(name: string): string;
  /** Adds a detail to the error with which the call ends. */
  addDetail(detail: Any): void;
}

export interface GrpcRoute {
  readonly method: Method<unknown, unknown>;
  handlerFor(call: CallInfo): AnyHandler | undefined;
}

/** `handlersFor` runs for each call. */
export function routesOf<S extends Service>(
  service: S,
  handlersFor: (call: CallInfo) => Handlers<S>,
): readonly GrpcRoute[] {
  return Object.entries(service.methods).map(([name, method]) => ({
    method,
    handlerFor: (call) => handlersFor(call)[name] as AnyHandler | undefined,
  }));
}

/** A job needs three calls at once. Further calls wait at the client. */
export const callsMax = 1024;
/** Of the requests of all open calls of a connection. */
export const requestBytesMax = 32 * 1024 * 1024;
/** The details of an error may have a Dockerfile. */
const trailerBytesMax = 1024 * 1024;
/** The time for the last answers on a connection that the server closes. */
const closeGraceMs = 1_000;

type Listener = Parameters<ServerTransport['start']>[0];

class StreamTransport implements ServerTransport, CallInfo {
  readonly #stream: ServerHttp2Stream;
  readonly #headers: IncomingHttpHeaders;
  readonly #reader: MessageReader;
  readonly #details: Any[] = [];
  #listener: Listener | undefined;
  #isEnded = false;

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    admit: (bytes: number) => void,
  ) {
    this.#stream = stream;
    this.#headers = headers;
    this.#reader = new MessageReader(stream, {
      admit,
      onMessage: (message) => this.#listener?.onReceiveMessage(message),
      onEnd: () => this.#listener?.onReceiveHalfClose(),
      onError: (error) => {
        this.sendStatus(statusOf(error));
        this.#listener?.onCancel();
      },
    });
    // `close` follows every error.
    stream.on('error', () => undefined);
    stream.on('close', () => this.#listener?.onCancel());
  }

  header(name: string): string {
    return String(this.#headers[name] ?? '');
  }

  addDetail(detail: Any): void {
    this.#details.push(detail);
  }

  start(listener: Listener): void {
    this.#listener = listener;
    listener.onReceiveMetadata(new Metadata());
  }

  startRead(): void {
    this.#reader.startRead();
  }

  sendMetadata(): void {
    if (!this.#isOpen || this.#stream.headersSent) return;
    const headers = { ':status': 200, 'content-type': grpcContentType };
    this.#stream.respond(headers, { waitForTrailers: true });
  }

  sendMessage(message: Buffer, callback: () => void): void {
    if (!this.#isOpen) return;
    this.sendMetadata();
    this.#stream.write(framed(message), () => callback());
  }

  sendStatus({ code = 0, details = '' }: Parameters<ServerTransport['sendStatus']>[0]): void {
    this.#reader.stop();
    if (!this.#isOpen) return;
    this.sendMetadata();
    this.#isEnded = true;
    const status = Status.encode({ code, message: details, details: this.#details });
    const trailers = {
      'grpc-status': code,
      'grpc-message': encodeURIComponent(details),
      ...(this.#details.length === 0
        ? {}
        : { 'grpc-status-details-bin': Buffer.from(status).toString('base64') }),
    };
    this.#stream.once('wantTrailers', () => this.#stream.sendTrailers(trailers));
    this.#stream.end();
  }

  getDeadline(): number {
    // The client cancels the call when its deadline passes.
    return Number.POSITIVE_INFINITY;
  }

  get #isOpen(): boolean {
    return !this.#isEnded && !this.#stream.destroyed && !this.#stream.closed;
  }
}

export class GrpcServer {
  readonly #routes: ReadonlyMap<string, GrpcRoute>;
  readonly #deps: ServerCallDeps;
  readonly #calls = new Set<ServerCall>();
  #requestBytes = 0;

  constructor(routes: readonly GrpcRoute[], deps: ServerCallDeps) {
    this.#routes = new Map(routes.map((route) => [route.method.path, route]));
    this.#deps = deps;
  }

  /** Resolves when the connection has closed. If `signal` aborts, open calls fail with its reason. */
  async serve(connection: Duplex, signal: AbortSignal): Promise<void> {
    const server = createServer({
      settings: { maxConcurrentStreams: callsMax, initialWindowSize: streamWindowBytes },
      maxSendHeaderBlockLength: trailerBytesMax,
    });
    server.on('stream', (stream: ServerHttp2Stream, headers) => this.#begin(stream, headers));
    server.on('sessionError', (error) => {
      this.#deps.log.debug('the connection of a build client broke', { error: error.message });
    });
    const session = await new Promise<ServerHttp2Session>((resolve) => {
      server.once('session', resolve).emit('connection', connection);
    });
    session.setLocalWindowSize(connectionWindowBytes);
    const stop = (): void => {
      const error = new ShoalError('unavailable', explain(signal.reason));
      for (const call of this.#calls) call.end(error);
      session.close();
      const timer = this.#deps.clock.schedule(closeGraceMs, () => connection.destroy());
      connection.once('close', () => timer.cancel());
    };
    if (signal.aborted) stop();
    else signal.addEventListener('abort', stop, { once: true });
    if (!connection.closed) await new Promise((resolve) => connection.once('close', resolve));
    signal.removeEventListener('abort', stop);
    session.destroy();
  }

  #begin(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const path = headers[':path'] ?? '';
    const route = this.#routes.get(path);
    let held = 0;
    const transport = new StreamTransport(stream, headers, (bytes) => {
      // Of a stream of requests, only the last one counts: the handler does not keep them.
      const total = this.#requestBytes - held + bytes;
      if (total > requestBytesMax) {
        const message = `the open requests of this client have more than ${requestBytesMax} bytes`;
        throw new ShoalError('resource_exhausted', `${message}: build fewer targets at once`);
      }
      this.#requestBytes = total;
      held = bytes;
    });
    stream.on('close', () => {
      this.#requestBytes -= held;
    });
    const handler = route?.handlerFor(transport);
    if (route === undefined || handler === undefined) {
      transport.sendStatus(statusOf(needsBuildKit(`the call ${path}`)));
      return;
    }
    const call = new ServerCall(route.method, transport, this.#deps, (ended) => {
      this.#calls.delete(ended);
    });
    this.#calls.add(call);
    call.start(anonymousPeer(''), handler);
  }
}
