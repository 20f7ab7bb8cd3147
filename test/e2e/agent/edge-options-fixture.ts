/** Routes with options, a login service and a fallback for the tests with a real HAProxy. */
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import type { TestContext } from 'node:test';
import { formatIp } from '#lib/ip/ip-block';
import { backendOf, certificateFor, desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeBackend, EdgeDesired, EdgeRoute } from '#machine/edge/types';
import { fallbackHosts } from '#model/edge/fallback';
import { passwordDigest, passwordSalt } from '#model/edge/password-digest';
import { RouteOptions } from '#proto/gen/shoal';
import { type Answer, type Call, type Edge, listen } from './edge-fixture.ts';

const usersKey = 'key';

export function serving(
  routes: readonly EdgeRoute[],
  rest: Partial<EdgeDesired> = {},
): EdgeDesired {
  return desiredOf(routes, { usersKey, ...rest });
}

/** A route of the service that has the id of its task. */
export function routeWith(
  key: string,
  backend: EdgeBackend,
  options: Partial<RouteOptions> = {},
): EdgeRoute {
  return routeOf(key, [backend], { owner: backend.taskId, options: RouteOptions.create(options) });
}

export function usersOf(owner: string, passwords: Record<string, string>): RouteOptions['users'] {
  return Object.entries(passwords).map(([name, password]) => ({
    name,
    digest: passwordDigest(name, password, passwordSalt(usersKey, owner)),
  }));
}

export function basic(credentials: string): { readonly authorization: string } {
  return { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` };
}

export type Client = (target: string, call?: Call) => Promise<Answer>;

/** HTTP/1.1, HTTP/2, and HTTP/2 from `::1`. */
export function clientsOf(edge: Edge): Client[] {
  return [
    (target, call) => edge.call(target, call),
    (target, call) => edge.call2(target, call),
    (target, call) => edge.call2(target, { localAddress: '::1', ...call }),
  ];
}

export async function startServer(
  t: TestContext,
  taskId: string,
  server: net.Server,
): Promise<EdgeBackend> {
  const sockets = new Set<net.Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('error', () => undefined)));
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return backendOf(taskId, { port: await listen(server) });
}

export interface Login {
  readonly backend: EdgeBackend;
  readonly questions: http.IncomingMessage[];
}

export const renewedCookies = ['s0', 's1'].map((name) => `${name}=${'x'.repeat(4_000)}; Path=/`);

/** The cookie `as` selects the answer. */
export async function startLogin(t: TestContext): Promise<Login> {
  const questions: http.IncomingMessage[] = [];
  const server = http.createServer((request, response) => {
    questions.push(request);
    const as = request.headers.cookie?.replace('as=', '');
    const groups = as === 'many' ? 'g'.repeat(15_000) : ['a', 'b'];
    if (as === 'ann' || as === 'many') {
      response.writeHead(202, { 'Remote-User': as, 'X-Groups': groups, 'X-Other': '1' }).end('ok');
    } else if (as === 'nameless') response.writeHead(204).end();
    else if (as === 'expiring') response.writeHead(204, { 'set-cookie': renewedCookies }).end();
    else if (as === 'broken') response.writeHead(500).end();
    else if (as === 'dropped') request.socket.destroy();
    else if (as === 'long') response.writeHead(401).end('x'.repeat(200_000));
    else {
      response.writeHead(302, { location: 'https://login.test/', 'set-cookie': ['a=1', 'b=2'] });
      response.write('please ');
      response.end('log in');
    }
  });
  return { backend: await startServer(t, 'login', server), questions };
}

/** Reads the header of the PROXY protocol, version 2, and resolves to the client's address. */
async function readProxyHeader(socket: net.Socket): Promise<string> {
  const read = async (length: number): Promise<Buffer> =>
    socket.read(length) ??
    new Promise((resolve) => socket.once('readable', () => resolve(read(length))));
  const head = await read(16);
  const rest = await read(head.readUInt16BE(14));
  const family = head[13] === 0x11 ? 4 : 6;
  return formatIp({ family, value: BigInt(`0x${rest.toString('hex', 0, family === 4 ? 4 : 16)}`) });
}

/** A proxy with a certificate for the name `fallback`. It answers `SCHEME CLIENT HOST PATH`. */
export async function startFallback(t: TestContext): Promise<EdgeRoute[]> {
  const { chain: cert, key } = certificateFor('old.test', 'fallback');
  const clients = new Map<number | undefined, string>();
  const handler =
    (scheme: string): http.RequestListener =>
    ({ socket, headers, url }, response) => {
      const text = `${scheme} ${clients.get(socket.remotePort)} ${headers.host} ${url}`;
      response.writeHead(200, { 'x-task': 'fallback' }).end(text);
    };
  const servers = {
    http: http.createServer(handler('http')),
    https: https.createServer({ cert, key }, handler('https')),
  };
  return Promise.all(
    (['http', 'https'] as const).map(async (scheme) => {
      const server = net.createServer(async (socket) => {
        clients.set(socket.remotePort, await readProxyHeader(socket));
        servers[scheme].emit('connection', socket);
      });
      return routeOf(fallbackHosts[scheme], [await startServer(t, 'proxy', server)]);
    }),
  );
}

/** Repeats each request until the returned function is called, which resolves to all outcomes. */
export function keepAsking(...asks: (() => Promise<unknown>)[]): () => Promise<Set<unknown>> {
  const outcomes = new Set<unknown>();
  let isRunning = true;
  const loops = asks.map(async (ask) => {
    while (isRunning) outcomes.add(await ask().catch(String));
  });
  return async () => {
    isRunning = false;
    await Promise.all(loops);
    return outcomes;
  };
}
