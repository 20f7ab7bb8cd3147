/** A real HAProxy on free ports of the loopback interface, with applications and clients. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import * as tls from 'node:tls';
import { type Clock, systemClock } from '#lib/clock';
import { type Logger, nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { Haproxy, type HaproxyOptions } from '#machine/edge/haproxy';
import { backendOf, desiredOf } from '#machine/edge/testing/samples';
import type { EdgeBackend } from '#machine/edge/types';

const host = '127.0.0.1';
/** Clients and applications accept more than the proxy does. */
const maxHeaderSize = 200_000;
/** Creating one takes longer than a request. */
const secureContext = tls.createSecureContext();
const http2Limits = { maxHeaderListPairs: 2_000, maxSendHeaderBlockLength: maxHeaderSize };

export async function listen(server: net.Server, port = 0): Promise<number> {
  await once(server.listen(port, host), 'listening');
  return (server.address() as net.AddressInfo).port;
}

/** Ports on which nothing listens. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => net.createServer());
  const ports = await Promise.all(servers.map((server) => listen(server)));
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

export interface Answer {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
}

export interface Call {
  readonly isPlain?: boolean;
  readonly method?: string;
  readonly headers?: http.OutgoingHttpHeaders;
  readonly body?: string;
  readonly localAddress?: string;
  readonly localPort?: number;
  /** The name in the TLS handshake. */
  readonly servername?: string;
  /** Only for plain requests. */
  readonly agent?: http.Agent;
  readonly signal?: AbortSignal;
}

export class Edge {
  proxy: Haproxy;
  /** How far the proxy's monotonic clock is ahead. */
  skippedMs = 0;
  /** The messages of the proxy's log. */
  readonly logged: string[] = [];
  /** The lines of the access log, each after the id of its service. */
  readonly accessLines: string[] = [];
  readonly directory: string;
  readonly ports: { readonly http: number; readonly https: number };
  readonly #options: HaproxyOptions;

  private constructor(options: HaproxyOptions, ports: Edge['ports']) {
    this.directory = options.directory;
    this.ports = ports;
    const programPaths = process.env.SHOAL_TEST_HAPROXY?.split(':');
    this.#options = {
      ...(programPaths && { programPaths }),
      ...options,
      listen: { addresses: [host, '::1'], ports },
    };
    this.proxy = this.#open();
  }

  static async open(t: TestContext, options: Partial<HaproxyOptions> = {}): Promise<Edge> {
    const [http = 0, https = 0] = await freePorts(2);
    const directory = await mkdtemp(join(tmpdir(), 'shoal edge, '));
    const edge = new Edge({ directory, ...options }, { http, https });
    t.after(async () => {
      await edge.proxy.apply(desiredOf([]));
      await edge.proxy.close();
    });
    return edge;
  }

  get reloads(): number {
    return this.logged.filter((message) => message === 'reloaded HAProxy').length;
  }

  async restartDaemon(): Promise<void> {
    await this.proxy.close();
    this.proxy = this.#open();
  }

  /** `target` is `HOST/PATH`; the path is sent as it is. */
  async call(target: string, call: Call = {}): Promise<Answer> {
    const { isPlain = false, agent, servername = 'any.test', ...rest } = call;
    const slash = target.indexOf('/');
    const secure = (): tls.TLSSocket =>
      this.#tls(servername, 'http/1.1', rest.localAddress, rest.localPort);
    const request = http.request({
      ...rest,
      maxHeaderSize,
      host,
      port: this.ports.http,
      path: target.slice(slash),
      headers: { host: target.slice(0, slash), ...rest.headers },
      ...(isPlain ? { agent: agent ?? false } : { createConnection: secure }),
    });
    request.end(rest.body ?? (rest.method === 'POST' ? 'data' : undefined));
    const [response] = (await once(request, 'response')) as [http.IncomingMessage];
    const body = Buffer.concat(await response.toArray()).toString();
    return { status: response.statusCode ?? 0, headers: response.headers, body };
  }

  /** Like `call`, by HTTP/2. */
  async call2(target: string, call: Call = {}): Promise<Answer> {
    const slash = target.indexOf('/');
    const session = this.http2(call.servername ?? 'any.test', call.localAddress);
    const head = { ':authority': target.slice(0, slash), ':path': target.slice(slash) };
    const stream = session.request({ ...head, ':method': call.method ?? 'GET', ...call.headers });
    try {
      const [headers] = await once(stream.end(call.body), 'response');
      const body = Buffer.concat(await stream.toArray()).toString();
      return { status: headers[':status'], headers, body };
    } finally {
      session.close();
    }
  }

  /** The task that answers, or else the status. */
  async who(target: string, call: Call = {}): Promise<string | number> {
    const { status, headers } = await this.call(target, call);
    return headers['x-task']?.toString() ?? status;
  }

  /** Sends `text` to the port without TLS, and resolves to all that comes back. */
  async raw(text: string): Promise<string> {
    const socket = net.connect(this.ports.http, host);
    socket.write(text);
    return Buffer.concat(await socket.toArray()).toString();
  }

  /** Sends a command to the current worker. */
  async ask(command: string): Promise<string> {
    const socket = net.connect(join(this.directory, 'worker.sock'));
    socket.write(`${command}\n`);
    return Buffer.concat(await socket.toArray()).toString();
  }

  async commonNameFor(servername: string): Promise<string> {
    const socket = this.#tls(servername);
    await once(socket, 'secureConnect');
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return String(subject.CN);
  }

  http2(name: string, from?: string): http2.ClientHttp2Session {
    const createConnection = (): tls.TLSSocket => this.#tls(name, 'h2', from);
    return http2.connect(`https://${name}`, { ...http2Limits, createConnection });
  }

  /** Opens a WebSocket. The function sends text through it and resolves to the echo or `closed`. */
  async webSocket(
    t: TestContext,
    name: string,
    headers = '',
  ): Promise<(text: string) => Promise<string>> {
    const socket = this.#tls(name).on('error', () => undefined);
    t.after(() => socket.destroy());
    const closed = new Promise((resolve) => socket.once('close', () => resolve('closed')));
    const exchange = async (text: string): Promise<string> => {
      socket.write(text);
      return String(await Promise.race([once(socket, 'data'), closed]));
    };
    const key = 'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13';
    const upgrade = `Connection: Upgrade\r\nUpgrade: websocket\r\n${key}`;
    const answer = await exchange(
      `GET / HTTP/1.1\r\nHost: ${name}\r\n${headers}${upgrade}\r\n\r\n`,
    );
    if (!answer.startsWith('HTTP/1.1 101')) throw new Error(answer);
    return exchange;
  }

  #tls(
    servername: string,
    protocol = 'http/1.1',
    localAddress = host,
    localPort = 0,
  ): tls.TLSSocket {
    const options = { servername, ALPNProtocols: [protocol], rejectUnauthorized: false };
    const ends = { host: net.isIPv6(localAddress) ? localAddress : host, localAddress, localPort };
    return tls.connect({ ...ends, port: this.ports.https, secureContext, ...options });
  }

  #open(): Haproxy {
    const clock: Clock = {
      ...systemClock,
      monotonic: () => systemClock.monotonic() + this.skippedMs,
    };
    const record = (message: string): void => void this.logged.push(message);
    const log: Logger = { ...nullLogger, info: record, warn: record };
    const add = (lines: readonly string[]): void => void this.accessLines.push(...lines);
    const accessLogs = { add, rest: async () => undefined };
    return new Haproxy(this.#options, { clock, random: systemRandom, log, accessLogs });
  }
}

export type Client = (target: string, call?: Call) => Promise<Answer>;

/** HAProxy treats the first request of a connection, later ones and HTTP/2 differently. */
export function clientsOf(
  t: TestContext,
  edge: Edge,
): Record<'fresh' | 'keptAlive' | 'http2', Client> {
  const agent = new http.Agent({ keepAlive: true });
  const session = edge.http2('any.test').on('error', () => undefined);
  t.after(() => {
    agent.destroy();
    session.destroy();
  });
  return {
    fresh: (target, call) => edge.call(target, call),
    keptAlive: async (target, call) => {
      await edge.call('h1.test/.shoal/health', { isPlain: true, agent });
      return edge.call(target, { ...call, isPlain: true, agent });
    },
    http2: async (target, call = {}) => {
      const { host, pathname } = new URL(`https://${target}`);
      const head = { ':authority': host, ':path': pathname, ':method': call.method ?? 'GET' };
      const stream = session.request({ ...head, ...call.headers }).end(call.body);
      const [headers] = (await once(stream, 'response')) as [http.IncomingHttpHeaders];
      const [body] = await once(stream, 'data');
      stream.destroy();
      return { status: Number(headers[':status']), headers, body: String(body) };
    },
  };
}

export interface App {
  readonly backend: EdgeBackend;
  /** `METHOD PATH` of each request. */
  readonly seen: string[];
  connections: number;
  /** Resolves when a request for `/hold` has arrived. The function answers it. */
  held(): Promise<() => void>;
}

/**
 * `/cookies` sets the cookies that it gets. `/huge-headers` sets more than HAProxy's buffer holds:
 * with h2c, HAProxy 2.6 can hang on headers that reach into the buffer's reserve.
 */
function cookiesFor(url: string, { cookie = '' }: http.IncomingHttpHeaders): string[] {
  if (url === '/huge-headers') return Array.from({ length: 24 }, () => 'a='.padEnd(4_096, 'b'));
  return url === '/cookies' ? cookie.split('; ') : [];
}

const hints = { link: '</a>; rel=preload' };

/**
 * Speaks HTTP/1.1, WebSocket and h2c on one port. It answers with the request's headers, and with
 * the status that a path such as `/500` names. For a path with `drop`, it closes the connection.
 */
export async function startApp(t: TestContext, taskId: string): Promise<App> {
  const plain = http.createServer({ maxHeaderSize }, (request, response) => {
    const { url = '', headers, socket } = request;
    app.seen.push(`${request.method} ${url}`);
    const answer = (): void => {
      const status = Number(url.slice(1)) || 200;
      response.writeHead(status, { 'x-task': taskId, 'set-cookie': cookiesFor(url, headers) });
      response.end(JSON.stringify({ ...headers, peer: socket.remoteAddress }));
    };
    if (url === '/drop-unread') socket.destroy();
    request.resume().on('end', () => {
      if (url === '/drop') socket.destroy();
      else if (url === '/hint-and-drop') response.writeEarlyHints(hints, () => socket.destroy());
      else if (url === '/hold') plain.emit('held', answer);
      else if (url === '/stream') response.write('event');
      else if (url === '/break') response.write('half', () => socket.destroy());
      else answer();
    });
  });
  plain.on('upgrade', (_, socket: net.Socket) => {
    const headers = 'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: x';
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers}\r\n\r\n`);
    socket.pipe(socket);
  });
  const grpc = http2.createServer(http2Limits);
  grpc.on('stream', (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => {
    const url = headers[':path'] ?? '';
    app.seen.push(`${headers[':method']} ${url}`);
    stream.on('error', () => undefined);
    if (url === '/hint-and-drop') stream.additionalHeaders({ ':status': 103, ...hints });
    if (url.includes('drop')) {
      setImmediate(() => stream.session?.destroy());
      return;
    }
    const head = { ':status': 200, 'x-task': taskId, 'set-cookie': cookiesFor(url, headers) };
    stream.respond(head, { waitForTrailers: true });
    if (headers.te === undefined) stream.write('ok');
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '5' })).pipe(stream);
  });
  const sockets = new Set<net.Socket>();
  const server = net.createServer((socket) => {
    app.connections += 1;
    sockets.add(socket.on('error', () => undefined));
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null;
      if (first === null) return;
      socket.unshift(first);
      (first.toString().startsWith('PRI ') ? grpc : plain).emit('connection', socket);
    });
  });
  const app: App = {
    backend: backendOf(taskId, { port: await listen(server) }),
    seen: [],
    connections: 0,
    held: async () => (await once(plain, 'held'))[0] as () => void,
  };
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return app;
}

/**
 * Answers no SYN, like a task on a lost node: its queue of connections is full. Node.js cannot
 * listen without accepting.
 */
export async function startSilentTask(t: TestContext, taskId: string): Promise<EdgeBackend> {
  const script = `
    my $server = IO::Socket::INET->new(LocalAddr => "${host}", Listen => 1);
    my @queue = map { IO::Socket::INET->new("${host}:" . $server->sockport) } 1, 2;
    syswrite STDOUT, $server->sockport;
    <STDIN>`;
  const child = spawn('perl', ['-MIO::Socket::INET', '-e', script]);
  t.after(() => child.kill());
  const [port] = await once(child.stdout, 'data', { signal: t.signal });
  return backendOf(taskId, { port: Number(String(port)) });
}
