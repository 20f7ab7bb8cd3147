/** Requests wait while their route is held. Needs root and the program haproxy. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { Agent, createServer, type OutgoingHttpHeaders } from 'node:http';
import type { ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { test } from 'node:test';
import { holdsTable, waitingMax } from '#machine/edge/holds';
import { hopsTable } from '#machine/edge/second-hop';
import { spoolBytesMax } from '#machine/edge/spool';
import { backendOf, desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeBackend, EdgeDesired, EdgeRoute } from '#machine/edge/types';
import { parseAccessLine } from '#model/edge/access-line';
import { RouteOptions } from '#proto/gen/shoal';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { type Answer, Edge, freePorts, listen, startApp } from './edge-fixture.ts';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 120_000 };
const hold = { taskId: 'old', waitMs: 300_000, awaitedIds: ['db'] };

function serving(backends: readonly EdgeBackend[], rest: Partial<EdgeRoute> = {}): EdgeDesired {
  return desiredOf([routeOf('a.test', backends, { allowsHttp: true, ...rest })]);
}

function untilTracked(edge: Edge, table: string, count: number): Promise<unknown> {
  return waitFor(`${count} requests in the table ${table}`, 60_000, async () => {
    const counts = [...(await edge.ask(`show table ${table}`)).matchAll(/conn_cur=(\d+)/g)];
    return counts.reduce((sum, [, each]) => sum + Number(each), 0) === count || undefined;
  });
}

const untilWaiting = (edge: Edge, count: number) => untilTracked(edge, holdsTable, count);
/** Resolves when all but `count` first hops have ended. */
const untilHops = (edge: Edge, count: number) => untilTracked(edge, hopsTable, count);

function refusalOf({ status, headers }: Answer): unknown[] {
  return [status, headers['retry-after']];
}

test(
  'hold: a new task is ready → each request runs once, and none counts as failed',
  options,
  async (t) => {
    const [old, next] = [await startApp(t, 'old'), await startApp(t, 'next')];
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([old.backend]));
    const running = edge.who('a.test/hold', { method: 'POST' });
    const finish = await old.held();
    await edge.proxy.apply(serving([{ ...old.backend, weight: 0 }], { hold }));
    const upload = { method: 'PUT', body: 'x'.repeat(1_000_000) };
    const answers = [
      edge.call('a.test/a'),
      edge.call('a.test/b', { method: 'POST', isPlain: true }),
      edge.call('a.test/c', upload),
      edge.call2('a.test/d'),
      edge.call2('a.test/e', { method: 'POST', body: 'data' }),
      edge.call2('a.test/f', upload),
    ];
    const socket = edge.webSocket(t, 'a.test');
    await untilWaiting(edge, 7);
    finish();
    assert.equal(await running, 'old');
    await edge.proxy.apply(serving([], { hold }));
    await edge.proxy.apply(serving([next.backend]));
    for (const { headers } of await Promise.all(answers)) assert.equal(headers['x-task'], 'next');
    assert.equal(await (await socket)('echo'), 'echo');
    assert.deepEqual(next.seen.sort(), [
      'GET /a',
      'GET /d',
      'POST /b',
      'POST /e',
      'PUT /c',
      'PUT /f',
    ]);
    const traffic = await edge.proxy.takeTraffic();
    assert.deepEqual(
      traffic.filter(({ errors, abandoned }) => errors + abandoned > 0),
      [],
    );
    assert.equal(edge.reloads, 0);
  },
);

test('hold: the options of the route change → the requests go on waiting', options, async (t) => {
  const { backend, seen } = await startApp(t, 'app');
  const edge = await Edge.open(t);
  const compressing = { options: RouteOptions.create({ compress: true }) };
  const answers: Promise<unknown>[] = [];
  for (const change of [{}, compressing, { mayRepeat: false }, compressing]) {
    await edge.proxy.apply(serving([], { hold, ...change }));
    answers.push(edge.who('a.test/'), edge.who('a.test/', { method: 'POST' }));
    await untilWaiting(edge, answers.length);
  }
  await edge.proxy.apply(serving([backend], { mayRepeat: false }));
  assert.deepEqual(new Set(await Promise.all(answers)), new Set(['app']));
  // The slots that were kept for these requests are given up with their servers.
  await edge.proxy.apply(serving([backend], { mayRepeat: false }));
  await edge.proxy.apply(serving([backend], compressing));
  assert.deepEqual([seen.length, edge.reloads], [answers.length, 0]);
});

test('hold: the client leaves → its request never runs', options, async (t) => {
  const { backend, seen } = await startApp(t, 'app');
  const edge = await Edge.open(t);
  await edge.proxy.apply(serving([backend], { hold, options: RouteOptions.create({ log: true }) }));
  const agent = new Agent({ keepAlive: true });
  await edge.call('a.test/.shoal/health', { isPlain: true, agent });
  const left = new AbortController();
  const gone = [{}, { isPlain: true }, { isPlain: true, agent }].flatMap((how) =>
    ['POST', 'GET'].map((method) =>
      assert.rejects(edge.call('a.test/gone', { ...how, method, signal: left.signal })),
    ),
  );
  const [reset, closed] = [edge.http2('a.test'), edge.http2('a.test')];
  t.after(() => reset.destroy());
  const [stream] = [reset, closed].map((session) =>
    session.request({ ':method': 'POST', ':path': '/gone' }).end('data'),
  );
  const stays = edge.who('a.test/stays');
  await untilWaiting(edge, 9);
  left.abort();
  stream?.close(8);
  closed.destroy();
  await Promise.all(gone);
  await untilWaiting(edge, 1);
  await edge.proxy.apply(serving([backend]));
  assert.equal(await stays, 'app');
  assert.deepEqual(seen, ['GET /stays']);
  await waitFor('the log', 30_000, async () => edge.accessLines.length === 9);
  const statuses = edge.accessLines.map(
    (line) => parseAccessLine(line.replace(/^\S+/, ''))?.status,
  );
  assert.deepEqual(statuses.sort(), [...Array(8).fill(0), 200]);
});

test(
  'hold: an HTTP/2 client only closes its connection, or resets one stream → just those are dropped',
  options,
  async (t) => {
    const { backend, seen } = await startApp(t, 'app');
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([], { hold }));
    const [cut, open] = [edge.http2('a.test'), edge.http2('a.test')];
    t.after(() => open.destroy());
    const [, socket] = await once(cut, 'connect');
    const post = (session: ClientHttp2Session, path: string, headers: OutgoingHttpHeaders) =>
      session.request({ ':method': 'POST', ':path': path, ...headers }).end('data');
    const sized = { 'content-length': 4 };
    for (const headers of [sized, { 'content-type': 'application/grpc' }]) {
      post(cut, '/gone', headers).on('error', () => undefined);
    }
    const reset = post(open, '/gone', sized);
    await untilWaiting(edge, 3);
    const answer = once(post(open, '/stays', sized).resume(), 'response');
    await untilWaiting(edge, 4);
    socket.destroy();
    reset.close(8);
    await untilWaiting(edge, 1);
    await edge.proxy.apply(serving([backend]));
    assert.equal((await answer)[0][':status'], 200);
    assert.deepEqual(seen, ['POST /stays']);
  },
);

test(
  'hold: the client of a large request or a WebSocket leaves → the task gets nothing',
  options,
  async (t) => {
    const app = await startApp(t, 'app');
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([app.backend], { hold }));
    const upgrade =
      'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n';
    const bodies = [60_000, 70_000, 200_000, 1_000_000, 3_000_000].map((size) => 'x'.repeat(size));
    const rests = bodies.flatMap((body) => [
      `Content-Length: ${body.length}\r\n\r\n${body}`,
      `Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`,
    ]);
    const sockets = [...rests, upgrade].map((rest) => {
      const socket = connect(edge.ports.http, '127.0.0.1');
      socket.write(
        `${rest === upgrade ? 'GET' : 'POST'} /gone HTTP/1.1\r\nHost: a.test\r\n${rest}`,
      );
      return socket;
    });
    const session = edge.http2('a.test');
    t.after(() => session.destroy());
    const streams = bodies.flatMap((body) =>
      [{}, { 'content-length': body.length }].map((length) =>
        session.request({ ':method': 'POST', ':path': '/gone', ...length }).end(body),
      ),
    );
    await untilWaiting(edge, sockets.length + streams.length);
    await waitFor('all is sent', 60_000, async () => streams.every((it) => it.writableFinished));
    for (const socket of sockets) socket.destroy();
    for (const stream of streams) stream.close(8);
    await untilWaiting(edge, 0);
    await edge.proxy.apply(serving([app.backend]));
    assert.equal(await edge.who('a.test/stays'), 'app');
    assert.deepEqual([app.seen, app.connections], [['GET /stays'], 1]);
  },
);

test('hold: uploads wait → each arrives whole; one that exceeds the memory gets 503', {
  ...options,
  ...long,
}, async (t) => {
  const digestOf = (data: Buffer | string): string =>
    createHash('sha256').update(data).digest('hex');
  const server = createServer(async (request, response) => {
    response.end(digestOf(Buffer.concat(await request.toArray())));
  });
  t.after(() => server.close());
  const backend = backendOf('app', { port: await listen(server) });
  const edge = await Edge.open(t);
  await edge.proxy.apply(serving([], { hold }));
  const huge = connect(edge.ports.http, '127.0.0.1').on('error', () => undefined);
  huge.write(`PUT / HTTP/1.1\r\nHost: a.test\r\nContent-Length: ${2 * spoolBytesMax}\r\n\r\n`);
  huge.write(Buffer.alloc(spoolBytesMax + 1_000_000));
  assert.match(String(await once(huge, 'data')), /^HTTP\/1.1 503 .*retry-after/s);
  huge.destroy();
  await untilHops(edge, 0);
  const bodies = [20_000, 100_000, 1_000_000].map((size) =>
    Array.from({ length: size }, (_, at) => at).join(),
  );
  const answers = bodies.flatMap((body) => [
    edge.call('a.test/', { method: 'PUT', body }),
    edge.call('a.test/', {
      method: 'PUT',
      body,
      isPlain: true,
      headers: { 'transfer-encoding': 'chunked' },
    }),
    edge.call2('a.test/', { method: 'PUT', body }),
  ]);
  await untilWaiting(edge, answers.length);
  await edge.proxy.apply(serving([backend]));
  assert.deepEqual(
    (await Promise.all(answers)).map(({ body }) => body),
    bodies.flatMap((body) => Array(3).fill(digestOf(body))),
  );
});

test(
  'hold: gRPC → a small call waits and keeps its trailers, and a large one is refused',
  options,
  async (t) => {
    const { backend } = await startApp(t, 'app');
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([], { hold }));
    const headers = { 'content-type': 'application/grpc', te: 'trailers' };
    const large = await edge.call2('a.test/', {
      method: 'POST',
      headers,
      body: 'x'.repeat(100_000),
    });
    assert.deepEqual(refusalOf(large), [503, '5']);
    const session = edge.http2('a.test');
    t.after(() => session.destroy());
    const small = session.request({ ':method': 'POST', ':path': '/', ...headers }).end('data');
    const trailers = once(small.resume(), 'trailers');
    await untilWaiting(edge, 1);
    await edge.proxy.apply(serving([backend], { isH2c: true }));
    assert.equal((await trailers)[0]['grpc-status'], '5');
  },
);

test('hold: protections → they refuse without a wait', options, async (t) => {
  const { backend, seen } = await startApp(t, 'app');
  const edge = await Edge.open(t);
  const guarded = RouteOptions.create({ allow: ['127.0.0.1/32'], denyPaths: ['/admin'] });
  await edge.proxy.apply(serving([], { hold, options: guarded }));
  assert.equal(await edge.who('a.test/', { localAddress: '127.0.0.2' }), 403);
  assert.equal(await edge.who('a.test/admin'), 404);
  const admitted = edge.who('a.test/');
  await untilWaiting(edge, 1);
  await edge.proxy.apply(serving([backend], { options: guarded }));
  assert.equal(await admitted, 'app');
  assert.deepEqual(seen, ['GET /']);
});

test(
  'hold: a login service is held → the requests that it protects wait too',
  options,
  async (t) => {
    const [app, login] = [await startApp(t, 'app'), await startApp(t, 'login')];
    const edge = await Edge.open(t);
    const options = RouteOptions.create({ authHost: 'a.test', authPath: '/check' });
    const withSite = ({ routes }: EdgeDesired): EdgeDesired =>
      desiredOf([...routes, routeOf('site.test', [app.backend], { owner: 'site', options })]);
    await edge.proxy.apply(withSite(serving([], { hold })));
    const answer = edge.who('site.test/');
    const left = new AbortController();
    const gone = ['data', 'x'.repeat(1_000_000)].map((body) =>
      assert.rejects(edge.call('site.test/gone', { method: 'PUT', body, signal: left.signal })),
    );
    const grpc = edge.call2('site.test/grpc', {
      method: 'POST',
      headers: { 'content-type': 'application/grpc', te: 'trailers' },
      body: 'x'.repeat(300_000),
    });
    await untilWaiting(edge, 4);
    left.abort();
    await Promise.all(gone);
    await untilHops(edge, 2);
    await edge.proxy.apply(withSite(serving([login.backend])));
    assert.equal(await answer, 'app');
    assert.deepEqual(refusalOf(await grpc), [503, '5']);
    await untilWaiting(edge, 0);
    assert.equal(await edge.who('site.test/last'), 'app');
    assert.deepEqual(app.seen, ['GET /', 'GET /last']);
  },
);

test(
  'hold: it expires without a daemon → the ready task answers, and a new daemon does not renew it',
  options,
  async (t) => {
    const { backend, seen } = await startApp(t, 'app');
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([backend]));
    const short = { ...hold, waitMs: 3_000 };
    await edge.proxy.apply(serving([backend], { hold: short }));
    const waiting = edge.call('a.test/', { method: 'POST' });
    await edge.proxy.close();
    const upload = { method: 'PUT', body: 'x'.repeat(100_000) };
    const unread = edge.call2('a.test/', upload);
    assert.equal((await waiting).headers['x-task'], 'app');
    assert.deepEqual(refusalOf(await unread), [503, '5']);
    assert.equal(await edge.who('a.test/', upload), 'app');
    assert.equal(await (await edge.webSocket(t, 'a.test'))('echo'), 'echo');
    await edge.restartDaemon();
    await edge.proxy.apply(serving([backend], { hold: short }));
    assert.equal(await edge.who('a.test/'), 'app');
    assert.deepEqual(seen, ['POST /', 'PUT /', 'GET /']);
    // Another length counts from the same start.
    await edge.proxy.apply(serving([backend], { hold: { ...short, waitMs: 2_999 } }));
    assert.equal(await edge.who('a.test/'), 'app');
    await edge.proxy.apply(serving([], { hold: short }));
    assert.deepEqual(refusalOf(await edge.call('a.test/')), [503, '5']);
  },
);

test('hold: it expires while no task is ready → 503, which is no error', options, async (t) => {
  const { backend, seen } = await startApp(t, 'old');
  const edge = await Edge.open(t);
  const draining = [{ ...backend, weight: 0 }];
  await edge.proxy.apply(serving(draining));
  await edge.proxy.apply(serving(draining, { hold: { ...hold, waitMs: 3_000 } }));
  const answer = await edge.call('a.test/');
  assert.deepEqual([...refusalOf(answer), seen], [503, '5', []]);
  assert.deepEqual(await edge.proxy.takeTraffic(), []);
});

test('hold: the awaited task asks → only its requests pass, also a login', options, async (t) => {
  const { backend, seen } = await startApp(t, 'app');
  const edge = await Edge.open(t);
  const login = RouteOptions.create({ authHost: 'a.test', authPath: '/check' });
  const site = routeOf('site.test', [backend], { owner: 'site', options: login });
  const routes = [...serving([backend], { hold }).routes, site];
  await edge.proxy.apply(desiredOf(routes));
  const callers = [
    { path: 'a.test/own', serviceId: 'db', address: '127.0.0.1' },
    { path: 'site.test/own', serviceId: 'db', address: '127.0.0.1' },
    { path: 'a.test/translated', serviceId: 'db', address: '203.0.113.1' },
    { path: 'a.test/other-service', serviceId: 'web', address: '127.0.0.1' },
    { path: 'a.test/other-address', serviceId: 'db', address: '10.0.0.1' },
  ];
  const ports = await freePorts(callers.length);
  const answers = callers.map(({ path }, at) => {
    const isPlain = path.startsWith('a.test');
    return edge.call(path, { isPlain, localPort: ports[at] ?? 0 });
  });
  await untilWaiting(edge, callers.length);
  const ownConnections = callers.map((caller, at) => ({ ...caller, port: ports[at] ?? 0 }));
  await edge.proxy.apply(desiredOf(routes, { ownConnections }));
  const passed = await Promise.all(answers.slice(0, 3));
  await untilWaiting(edge, 2);
  assert.deepEqual(seen.toSorted(), ['GET /check', 'GET /own', 'GET /own', 'GET /translated']);
  for (const { body } of passed) assert.doesNotMatch(body, /x-forwarded-connection/);
  await edge.proxy.apply(serving([backend]));
  await Promise.all(answers);
});

test(
  'hold: too many requests wait → further ones get 503, and other routes serve',
  options,
  async (t) => {
    const { backend } = await startApp(t, 'app');
    const edge = await Edge.open(t);
    const other = routeOf('other.test', [backend], { owner: 'other' });
    const withOther = ({ routes }: EdgeDesired): EdgeDesired => desiredOf([...routes, other]);
    await edge.proxy.apply(withOther(serving([], { hold })));
    const all = Array.from({ length: waitingMax }, () => edge.who('a.test/', { isPlain: true }));
    await untilWaiting(edge, waitingMax);
    assert.deepEqual(refusalOf(await edge.call('a.test/')), [503, '5']);
    assert.equal(await edge.who('other.test/'), 'app');
    await edge.proxy.apply(withOther(serving([backend])));
    assert.deepEqual(new Set(await Promise.all(all)), new Set(['app']));
  },
);

test(
  'hold: HAProxy must be reloaded → the waiting requests get 503 at once',
  options,
  async (t) => {
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([], { hold }));
    const waiting = edge.call('a.test/');
    await untilWaiting(edge, 1);
    await edge.proxy.apply({ ...serving([], { hold }), trustedProxies: ['192.0.2.1'] });
    assert.deepEqual(refusalOf(await waiting), [503, '5']);
  },
);

test(
  'hold: a WebSocket is open → only other requests keep a held task busy',
  options,
  async (t) => {
    const app = await startApp(t, 'app');
    const edge = await Edge.open(t);
    await edge.proxy.apply(serving([app.backend]));
    await edge.webSocket(t, 'a.test');
    assert.deepEqual(await edge.proxy.busyTasks(['app']), ['app']);
    assert.deepEqual(await edge.proxy.busyTasks(['app'], ['app']), []);
    const running = edge.call('a.test/hold');
    const finish = await app.held();
    assert.deepEqual(await edge.proxy.busyTasks(['app'], ['app']), ['app']);
    finish();
    await running;
  },
);
