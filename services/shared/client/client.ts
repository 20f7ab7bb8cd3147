/** Client of the API over a socket, TLS or ssh. */

import { Agent, type IncomingMessage, request } from 'node:http';
import { type Duplex, Readable, type Writable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Clock, pause, within } from '#lib/clock';
import { refusedHeader } from '#model/reasons/refusals';
import { Api, apiError, type CallOptions, ownUserAgent, pathOf } from './api.ts';
import type { Endpoint } from './contexts.ts';
import { connectionError, dialerOf } from './dial.ts';
import { claimHeaders } from './ssh.ts';

/** Request header that accepts an outdated answer, and response header that marks one. */
export const staleHeader = 'shoal-stale';

/** A connection with a process. */
export interface Talk {
  readonly output: Readable;
  /** Undefined if the daemon only sends. */
  readonly input: Writable | undefined;
}

/** Shorter than the time after which the daemon closes an idle connection. */
const idleMs = 5_000;
/** A daemon answers `_ping` at once. This leaves time for a busy machine and a login with ssh. */
const pingMsMax = 10_000;
const pingPauseMs = 1_000;

export class Client extends Api {
  readonly host: string;
  readonly endpoint: Endpoint;
  /** Opens a connection of its own to the daemon. */
  readonly connect: () => Duplex;
  /** What each request on such a connection should say about the user. */
  readonly claim: Readonly<Record<string, string>>;
  readonly #agent = new Agent({ keepAlive: true, timeout: idleMs });
  readonly #onStale: ((note: string) => void) | undefined;
  #silence: Error | undefined;

  /**
   * With `onStale`, the node may answer from its own copy while the swarm has no leader; `onStale`
   * gets a note about the age of that copy.
   */
  constructor(daemon: string | Endpoint, onStale?: (note: string) => void) {
    super();
    this.endpoint = typeof daemon === 'string' ? { host: daemon } : daemon;
    this.host = this.endpoint.host;
    this.connect = dialerOf(this.endpoint);
    this.claim = claimHeaders(this.host, process.env.USER ?? process.env.USERNAME);
    Object.assign(this.#agent, { createConnection: this.connect });
    this.#onStale = onStale;
  }

  override async open(
    method: string,
    path: string,
    options: CallOptions = {},
  ): Promise<IncomingMessage> {
    return this.#accept(path, await this.#send(method, path, options));
  }

  /** Asks the daemon to use the connection for the streams of a process. */
  async talk(path: string, options: CallOptions = {}): Promise<Talk> {
    const headers = { ...options.headers, connection: 'Upgrade', upgrade: 'tcp' };
    let socket: Duplex | undefined;
    const answer = await this.#send('POST', path, { ...options, headers }, (upgraded) => {
      socket = upgraded;
    });
    if (socket !== undefined) return { output: socket, input: socket };
    return { output: await this.#accept(path, answer), input: undefined };
  }

  /** Ends all connections. Requests that still wait fail. */
  close(): void {
    this.#agent.destroy();
  }

  /**
   * From `afterMs` on, fails all open and later requests if the daemon stops answering. It asks with
   * `_ping`, because a build or a stream of logs may rightly be silent for any time.
   */
  async failIfSilent(clock: Clock, afterMs: number, signal: AbortSignal): Promise<void> {
    await pause(clock, afterMs, signal);
    while (!signal.aborted) {
      // A refusal is no silence: the other requests get their own.
      const ping = this.open('GET', '/_ping', { signal }).then(textOf);
      if ((await within(clock, pingMsMax, Promise.allSettled([ping]))) === undefined) {
        const message = 'the daemon does not answer; it may still carry out the last request';
        this.#silence = Object.assign(new Error(message), { code: 'ETIMEDOUT' });
        for (const socket of Object.values(this.#agent.sockets).flat())
          socket?.destroy(this.#silence);
        return;
      }
      await pause(clock, pingPauseMs, signal);
    }
  }

  async #accept(path: string, answer: IncomingMessage): Promise<IncomingMessage> {
    const status = answer.statusCode ?? 0;
    const note = answer.headers[staleHeader];
    if (note !== undefined) this.#onStale?.(String(note));
    if (status < 300) return answer;
    const refused = new URLSearchParams(String(answer.headers[refusedHeader]));
    throw apiError(path, status, await textOf(answer), refused);
  }

  #send(
    method: string,
    path: string,
    options: CallOptions,
    onUpgrade?: (socket: Duplex) => void,
  ): Promise<IncomingMessage> {
    if (this.#silence) return Promise.reject(connectionError(this.endpoint, this.#silence));
    const { body, stream, signal } = options;
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const stale = this.#onStale === undefined ? {} : { [staleHeader]: 'true' };
    const headers: Record<string, string> = {
      host: 'shoal',
      'user-agent': ownUserAgent,
      ...this.claim,
      ...stale,
      ...options.headers,
    };
    if (payload !== undefined) {
      headers['content-type'] = 'application/json';
      headers['content-length'] = String(Buffer.byteLength(payload));
    }
    return new Promise((resolve, reject) => {
      const call = request(
        { agent: this.#agent, method, path: pathOf(path, options.query), headers, signal },
        resolve,
      );
      call.on('error', (cause) => reject(connectionError(this.endpoint, cause)));
      call.on('upgrade', (answer, socket, head) => {
        if (head.length > 0) socket.unshift(head);
        onUpgrade?.(socket);
        resolve(answer);
      });
      if (stream === undefined) {
        call.end(payload);
        return;
      }
      // If the daemon answers before the whole body is sent, use that answer: it says why. The rest
      // is of no use, and the program would end only after it.
      pipeline(Readable.from(stream), call).catch(reject);
      call.on('response', (answer) => {
        answer.on('end', () => {
          if (!call.writableFinished) call.destroy();
        });
      });
    });
  }
}
