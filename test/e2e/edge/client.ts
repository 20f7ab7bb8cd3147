/** Clients of the edge: single requests, steady load and WebSockets. */
import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as https from 'node:https';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, type PeerCertificate, TLSSocket } from 'node:tls';

const timeoutMs = 30_000;
const failuresKeptMax = 10;

export interface Ask {
  /** See `EdgeLab.gate`. */
  readonly gate: string;
  readonly host: string;
  /** The root to trust. Without it, the request is not encrypted. */
  readonly ca?: string;
  readonly path?: string;
  /** Makes it a POST, which a proxy must not repeat. */
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly agent?: http.Agent;
  /** Only for a `Load`, and with `ca`. */
  readonly isHttp2?: boolean;
  /** The client gives up after this much silence. */
  readonly patienceMs?: number;
}

export interface Answer {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
  readonly certificate: PeerCertificate | undefined;
}

/** What the application answers. */
export interface Echo {
  readonly version: string;
  /** The hostname of the container. */
  readonly task: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether an earlier request has come on the same connection. */
  readonly isShared: boolean;
}

function send(what: Ask): http.ClientRequest {
  const { gate, host, ca, path = '/', body, headers, agent, patienceMs = timeoutMs } = what;
  const options = {
    socketPath: gate,
    path,
    method: body === undefined ? 'GET' : 'POST',
    headers: { host, ...headers },
    agent: agent ?? false,
    timeout: patienceMs,
  };
  const request = ca ? https.request({ ...options, ca, servername: host }) : http.request(options);
  return request.on('timeout', () => request.destroy(new Error('no answer'))).end(body);
}

export async function ask(what: Ask): Promise<Answer> {
  const [response] = (await once(send(what), 'response')) as [http.IncomingMessage];
  const { statusCode: status = 0, headers, socket } = response;
  const isNew = socket instanceof TLSSocket && what.agent === undefined;
  const certificate = isNew ? socket.getPeerCertificate() : undefined;
  return { status, headers, certificate, body: await text(response) };
}

/** Throws unless the application answers with status 200. */
export async function echo(what: Ask): Promise<Echo> {
  const { status, body } = await ask(what);
  if (status !== 200) throw new Error(`status ${status}: ${body}`);
  return JSON.parse(body);
}

/** A client that keeps its connection, and opens another one after that has ended. */
interface Visitor {
  echo(): Promise<Echo>;
  close(): void;
}

function http1Visitor(what: Ask): Visitor {
  const agent = new (what.ca ? https : http).Agent({ keepAlive: true });
  return { echo: () => echo({ ...what, agent }), close: () => agent.destroy() };
}

function http2Visitor({
  gate,
  host,
  ca,
  path = '/',
  body,
  headers,
  patienceMs = timeoutMs,
}: Ask): Visitor {
  const createConnection = (): TLSSocket =>
    connect({ path: gate, ca, servername: host, ALPNProtocols: ['h2'] });
  const open = (): http2.ClientHttp2Session =>
    http2.connect(`https://${host}`, { createConnection }).on('error', () => undefined);
  const request = { ':method': body === undefined ? 'GET' : 'POST', ':path': path, ...headers };
  let session = open();
  return {
    async echo() {
      if (session.closed || session.destroyed) session = open();
      const signal = AbortSignal.timeout(patienceMs);
      const stream = session.request(request, { signal });
      stream.on('error', () => undefined).end(body);
      const [{ ':status': status }] = await once(stream, 'response', { signal });
      const answer = await text(stream);
      if (status !== 200) throw new Error(`status ${status}: ${answer}`);
      return JSON.parse(answer);
    },
    close: () => session.destroy(),
  };
}

export interface Tally {
  requests: number;
  failed: number;
  /** Successful requests that reached the application on a used connection. */
  shared: number;
  /** The first failures. */
  readonly failures: string[];
  /** Successful requests, by the version of the application. */
  readonly versions: Record<string, number>;
}

/** Clients that each send one request after the other, and keep their connections open. */
export class Load {
  readonly tally: Tally = { requests: 0, failed: 0, shared: 0, failures: [], versions: {} };
  readonly #clients: Promise<unknown>;
  #left: number;

  constructor(clients: readonly Ask[], requests = Number.POSITIVE_INFINITY) {
    this.#left = requests;
    this.#clients = Promise.all(clients.map((client) => this.#run(client)));
  }

  async finished(): Promise<Tally> {
    await this.#clients;
    return this.tally;
  }

  stop(): Promise<Tally> {
    this.#left = 0;
    return this.finished();
  }

  async #run(client: Ask): Promise<void> {
    const { tally } = this;
    const visitor = client.isHttp2 ? http2Visitor(client) : http1Visitor(client);
    while (this.#left-- > 0) {
      try {
        const { version, isShared } = await visitor.echo();
        if (isShared) tally.shared++;
        tally.versions[version] = (tally.versions[version] ?? 0) + 1;
      } catch (error) {
        if (tally.failed++ < failuresKeptMax) tally.failures.push(`${client.gate}: ${error}`);
        // A failure takes as long as an answer, so that the failed share is a share of the time.
        const waitMs = Number(/ms=(\d+)/.exec(client.path ?? '')?.[1] ?? 0);
        await new Promise((resolve) => setTimeout(resolve, waitMs));
      }
      tally.requests++;
    }
    visitor.close();
  }
}

/** Opens a WebSocket, on which the application returns all bytes. */
export async function openWebSocket(what: Ask): Promise<Socket> {
  const headers = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
  };
  const signal = AbortSignal.timeout(timeoutMs);
  const [, socket] = await once(send({ ...what, headers }), 'upgrade', { signal });
  return socket.setTimeout(0).on('error', () => socket.destroy());
}

/** Throws if the WebSocket has been closed. */
export async function ping(socket: Socket): Promise<string> {
  if (socket.destroyed || socket.readableEnded) throw new Error('the WebSocket is closed');
  socket.write('ping');
  const [data] = await once(socket, 'data', { signal: AbortSignal.timeout(timeoutMs) });
  return String(data);
}
