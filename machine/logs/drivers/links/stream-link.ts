/** A connection to a log server over TCP, TLS or a unix socket. */
import { connect as connectPlain, type LookupFunction, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { LogTarget, TargetOf } from '#model/logging/log-target';

const connectMsMax = 10_000;
/** A server that takes nothing for this long is given up, and the next attempt connects again. */
export const writeMsMaxDefault = 120_000;
const keepAliveMs = 30_000;

export type StreamTarget = TargetOf<'tcp' | 'tls' | 'unix'>;

export interface StreamLinkOptions {
  readonly target: StreamTarget;
  /** Read for each connection, so that renewed certificates are used. */
  readonly tls?: () => Promise<ConnectionOptions>;
  readonly writeMsMax?: number | undefined;
  /** How long to use a connection; undefined for ever. */
  readonly reconnectMs?: number | undefined;
  readonly onData?: (data: Buffer) => void;
}

export interface StreamLinkDeps {
  readonly clock: Clock;
  readonly lookup: LookupFunction;
}

export function describeTarget(target: LogTarget): string {
  return 'path' in target ? target.path : `${target.host}:${target.port}`;
}

interface OpenSocket {
  readonly socket: Socket;
  failure: unknown;
}

export class StreamLink {
  readonly #options: StreamLinkOptions;
  readonly #deps: StreamLinkDeps;
  #open: OpenSocket | undefined;
  #openedAtMs = 0;
  #isClosed = false;

  constructor(options: StreamLinkOptions, deps: StreamLinkDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Resolves once the kernel has taken all messages. Connects first if there is no connection. */
  async send(messages: readonly Uint8Array[]): Promise<void> {
    if (messages.length === 0) return;
    const open = await this.#connection();
    const { writeMsMax = writeMsMaxDefault } = this.#options;
    await this.#settle(open, writeMsMax, (done) =>
      open.socket.write(Buffer.concat(messages), () => done()),
    );
  }

  /** Rejects when the connection breaks before `promise` resolves. */
  async receive<T>(limitMs: number, promise: Promise<T>): Promise<T> {
    if (this.#open === undefined) throw this.#broken();
    await this.#settle(this.#open, limitMs, (done) => void promise.then(done));
    return promise;
  }

  /** Closes the connection. The next `send` opens another one. */
  reset(): void {
    this.#open?.socket.destroy();
    this.#open = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.reset();
  }

  #broken(cause?: unknown): ShoalError {
    const address = describeTarget(this.#options.target);
    return new ShoalError('unavailable', `connection to log server ${address}`, {
      cause: cause ?? new Error(this.#isClosed ? 'closed here' : 'closed by the server'),
    });
  }

  async #connection(): Promise<OpenSocket> {
    const { clock } = this.#deps;
    const { reconnectMs = Number.POSITIVE_INFINITY } = this.#options;
    if (clock.monotonic() - this.#openedAtMs >= reconnectMs) this.reset();
    if (this.#open?.socket.destroyed === false) return this.#open;
    const tls = await this.#options.tls?.();
    if (this.#isClosed) throw this.#broken();
    const socket = this.#connect(tls);
    const open: OpenSocket = { socket, failure: undefined };
    this.#open = open;
    this.#openedAtMs = clock.monotonic();
    socket.on('data', (data: Buffer) => this.#options.onData?.(data));
    socket.on('error', (error) => {
      open.failure = error;
    });
    socket.once('close', () => {
      if (this.#open === open) this.#open = undefined;
    });
    const event = tls === undefined ? 'connect' : 'secureConnect';
    await this.#settle(open, connectMsMax, (done) => socket.once(event, done));
    return open;
  }

  #connect(tls: ConnectionOptions | undefined): Socket {
    const { target } = this.#options;
    if (target.kind === 'unix') return connectPlain({ path: target.path });
    const { host, port } = target;
    const address = { host, port, lookup: this.#deps.lookup, keepAlive: true };
    const delay = { keepAliveInitialDelay: keepAliveMs };
    if (tls === undefined) return connectPlain({ ...address, ...delay });
    return connectTls({ ...address, ...tls });
  }

  /** Waits for `start` to call back, for at most `limitMs` and while the connection is open. */
  #settle(link: OpenSocket, limitMs: number, start: (done: () => void) => void): Promise<void> {
    const { socket } = link;
    return new Promise((resolve, reject) => {
      const end = (): void => {
        timer.cancel();
        socket.removeListener('close', end);
        if (socket.destroyed) reject(this.#broken(link.failure));
        else resolve();
      };
      const timer = this.#deps.clock.schedule(limitMs, () => {
        socket.destroy(new Error(`no answer within ${limitMs} ms`));
      });
      socket.once('close', end);
      if (socket.destroyed) end();
      else start(end);
    });
  }
}
