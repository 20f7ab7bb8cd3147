/**
 * The server of `shoal dashboard`. It listens on loopback and forwards the requests of signed-in
 * browsers to the daemon, with the rights of the user who started it. The page comes from the
 * daemon too, so it always matches the API.
 */
import { once } from 'node:events';
import {
  Agent,
  type ClientRequest,
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type ServerResponse,
  STATUS_CODES,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { type Clock, systemClock } from '#lib/clock';
import { isReachable, ownLoopback } from '#lib/ip/own-loopback';
import type { Random } from '#lib/random';
import { refusedHeader } from '#model/reasons/refusals';
import { securityHeaders } from '../headers.ts';
import { pagePath, socketProtocol, tokenFragment } from '../protocol.ts';
import { admit } from './admit.ts';
import { Sessions } from './sessions.ts';

export interface ProxyDeps {
  readonly random: Random;
  /** Opens a connection to the daemon. */
  connect(): Duplex;
  /** Headers that name the user to the daemon. */
  readonly claim?: IncomingHttpHeaders;
  /** A browser has used a link. */
  onSignIn(): void;
}

/** The proxy drops an unused connection before the daemon does, which could fail a request. */
const idleMs = 4_000;

const bodyHeaders = ['content-type', 'content-length', 'transfer-encoding'];
const socketHeaders = ['connection', 'upgrade', 'sec-websocket-key', 'sec-websocket-version'];
const answerHeaders = [
  refusedHeader,
  'content-type',
  'content-length',
  'content-encoding',
  'cache-control',
  'vary',
];

function pick(headers: IncomingHttpHeaders, names: readonly string[]): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.includes(name)));
}

function sendJson(response: ServerResponse, status: number, value: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(value)}\n`);
}

function responseHead(status: number, headers: IncomingHttpHeaders): string {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n`;
}

export class DashboardProxy {
  readonly #deps: ProxyDeps;
  readonly #sessions: Sessions;
  readonly #server = createServer();
  /** Keeps connections, because each new one may cost an ssh login. */
  readonly #agent = new Agent({ keepAlive: true, timeout: idleMs });
  readonly #upgraded = new Set<Duplex>();

  constructor(deps: ProxyDeps) {
    this.#deps = deps;
    this.#sessions = new Sessions(deps.random);
    Object.assign(this.#agent, { createConnection: () => deps.connect() });
    this.#server.on('request', (message, response) => this.#serve(message, response));
    this.#server.on('upgrade', (message, socket) => this.#upgrade(message, socket));
  }

  /**
   * Port 0 chooses a free one. On a node, a service may have published the port, and its tasks
   * would get the browser's requests with the token. The server then moves to another address.
   */
  async listen(port: number, clock: Clock = systemClock): Promise<void> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening');
    if (await isReachable(this.#server, clock)) return;
    await once(this.#server.close(), 'close');
    await once(this.#server.listen(port, ownLoopback), 'listening');
    if (await isReachable(this.#server, clock)) return;
    this.#server.close();
    throw new Error('a service of the swarm has published it');
  }

  /** Returns a link that signs in one browser. */
  newLink(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}${pagePath}${tokenFragment}${this.#sessions.newToken()}`;
  }

  async close(): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    for (const socket of this.#upgraded) socket.destroy();
    this.#agent.destroy();
    await closed;
  }

  #serve(message: IncomingMessage, response: ServerResponse): void {
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    response.setHeader('cache-control', 'no-store');
    const verdict = admit(message, this.#sessions);
    switch (verdict.kind) {
      case 'refuse':
        sendJson(response, verdict.status, { message: verdict.message });
        return;
      case 'redirect':
        response.writeHead(302, { location: pagePath }).end();
        return;
      case 'sign-in':
        this.#signIn(verdict.token, response);
        return;
      case 'forward':
        this.#forward(message, response);
    }
  }

  #signIn(token: string, response: ServerResponse): void {
    const Session = this.#sessions.redeem(token);
    if (Session === undefined) {
      sendJson(response, 401, { message: 'this link was used before or is from an earlier run' });
      return;
    }
    sendJson(response, 200, { Session });
    this.#deps.onSignIn();
  }

  #call({ method, url }: IncomingMessage, headers: IncomingHttpHeaders): ClientRequest {
    return request({
      agent: this.#agent,
      method,
      path: url,
      headers: { ...headers, ...this.#deps.claim, host: 'shoal' },
    });
  }

  #forward(message: IncomingMessage, response: ServerResponse): void {
    // A GET may come without a session, so nothing but its path must reach the daemon.
    const hasBody = message.method !== 'GET';
    const call = this.#call(
      message,
      pick(message.headers, ['accept-encoding', ...(hasBody ? bodyHeaders : [])]),
    );
    call.on('response', (answer) => {
      response.writeHead(answer.statusCode ?? 502, pick(answer.headers, answerHeaders));
      response.flushHeaders();
      // A failure closes both connections, which tells both sides.
      pipeline(answer, response, () => {});
    });
    call.on('error', (error) => {
      if (response.headersSent) response.destroy();
      else sendJson(response, 502, { message: `the daemon does not answer: ${error.message}` });
    });
    response.on('close', () => {
      if (!response.writableFinished) call.destroy();
    });
    if (hasBody) message.pipe(call);
    else call.end();
  }

  #upgrade(message: IncomingMessage, browser: Duplex): void {
    const refuse = (status: number): void => {
      browser.end(responseHead(status, { connection: 'close' }), () => browser.destroy());
    };
    browser.on('error', () => browser.destroy());
    const verdict = admit(message, this.#sessions);
    if (verdict.kind !== 'forward') {
      refuse(verdict.kind === 'refuse' ? verdict.status : 400);
      return;
    }
    const call = this.#call(message, {
      ...pick(message.headers, socketHeaders),
      'sec-websocket-protocol': socketProtocol,
    });
    this.#upgraded.add(browser);
    browser.on('close', () => {
      this.#upgraded.delete(browser);
      call.destroy();
    });
    call.on('error', () => refuse(502));
    call.on('response', (answer) => refuse(answer.statusCode ?? 502));
    call.on('upgrade', (answer, daemon, head) => {
      browser.write(responseHead(101, answer.headers));
      browser.write(head);
      pipeline(browser, daemon, browser, () => daemon.destroy());
    });
    call.end();
  }
}
