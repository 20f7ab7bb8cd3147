/** Requests run once and arrive whole, on each protocol. Needs root and the program haproxy. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { backendOf, desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeBackend, EdgeDesired } from '#machine/edge/types';
import { followedBy, noCounts, sumOf, type TrafficCounts } from '#model/edge/traffic-counts';
import { waitFor } from '../support/wait.ts';
import {
  type Call,
  type Client,
  clientsOf,
  Edge,
  listen,
  startApp,
  startSilentTask,
} from './edge-fixture.ts';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 120_000 };
const method = 'POST';

/** The task speaks HTTP/1.1 for `h1.test`, and h2c for `h2.test`. */
function serving(backend: EdgeBackend, rest: Partial<EdgeDesired> = {}): EdgeDesired {
  const routes = ['h1.test', 'h2.test'].map((host) =>
    routeOf(host, [backend], { allowsHttp: true, isH2c: host === 'h2.test' }),
  );
  return desiredOf(routes, rest);
}

test('edge: a task drops a request → 502, which no client repeats', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend, seen } = await startApp(t, 'app');
  await edge.proxy.apply(serving(backend));
  const clients = clientsOf(t, edge);
  for (const host of ['h1.test', 'h2.test']) {
    for (const [name, client] of Object.entries(clients)) {
      for (const request of [
        'POST /drop',
        'PUT /drop',
        'PATCH /drop',
        'DELETE /drop',
        'POST /hint-and-drop',
      ]) {
        const [method = '', path] = request.split(' ');
        const { status } = await client(host + path, { method });
        assert.deepEqual([status, seen.splice(0)], [502, [request]], `${name} to ${host}`);
      }
    }
    const upload = await clients.http2(`${host}/drop-unread`, { method, body: 'x'.repeat(4e6) });
    assert.deepEqual([upload.status, seen.splice(0)], [502, ['POST /drop-unread']]);
  }

  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  await edge.call('h1.test/', { isPlain: true, agent });
  await edge.proxy.apply(serving(backend, { trustedProxies: ['10.0.0.0/8'] }));
  const throughOldWorker = await edge.who('h1.test/drop', { isPlain: true, agent, method });
  assert.deepEqual([throughOldWorker, seen], [502, ['GET /', 'POST /drop']]);
});

test(
  'edge: safe requests → share connections; with a body or the opt-out → run once',
  options,
  async (t) => {
    const edge = await Edge.open(t);
    const app = await startApp(t, 'app');
    await edge.proxy.apply(desiredOf([routeOf('first.test')]));
    await edge.proxy.apply(serving(app.backend));
    const clients = clientsOf(t, edge);
    for (let n = 0; n < 40; n++)
      await clients.fresh('h1.test/', { method: n % 2 ? 'GET' : 'HEAD' });
    assert.ok(app.connections < 20, `${app.connections} connections`);
    const runsOnce = async (client: Client, call?: Call): Promise<void> => {
      app.seen.length = 0;
      assert.deepEqual([(await client('h1.test/drop', call)).status, app.seen.length], [502, 1]);
    };
    for (const headers of [{ 'content-length': 1 }, { 'transfer-encoding': 'chunked' }]) {
      await runsOnce(clients.keptAlive, { headers, body: 'x' });
    }
    await runsOnce(clients.http2, { method: 'OPTIONS', body: 'x' });
    await edge.proxy.apply(
      desiredOf([routeOf('h1.test', [app.backend], { allowsHttp: true, mayRepeat: false })]),
    );
    for (const client of Object.values(clients)) await runsOnce(client);
  },
);

test(
  'edge: a task drops every GET → another answers, and each drop is one error',
  options,
  async (t) => {
    const [edge, good] = await Promise.all([Edge.open(t), startApp(t, 'good')]);
    let drops = 0;
    const server = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .once('data', () => {
          drops += 1;
          socket.destroy();
        }),
    );
    t.after(() => server.close());
    const bad = backendOf('bad', { port: await listen(server) });
    for (const backends of [[bad, good.backend], [bad]]) {
      drops = 0;
      await edge.proxy.apply(desiredOf([routeOf('h1.test', backends, { allowsHttp: true })]));
      const clients = Object.values(clientsOf(t, edge));
      for (const client of [...clients, ...clients]) {
        const answer = await client('h1.test/').catch(() => undefined);
        assert.equal(answer?.status === 200, backends.length === 2);
      }
      const traffic = (await edge.proxy.takeTraffic()).filter(({ taskId }) => taskId === 'bad');
      const { requests, errors, abandoned } = sumOf(traffic);
      // HAProxy 3.0 counts the last attempt of a request twice.
      const counts = backends.length === 2 ? [drops] : [drops, drops + 2 * clients.length];
      assert.ok(drops > 0 && counts.includes(errors), `${errors} errors for ${drops} drops`);
      assert.deepEqual([requests, abandoned], [errors, 0]);
    }
  },
);

test('edge: no task, and a small body comes late → 503 without a reset', options, async (t) => {
  const edge = await Edge.open(t);
  await edge.proxy.apply(desiredOf([routeOf('a.test')]));
  const session = edge.http2('a.test');
  t.after(() => session.destroy());
  const stream = session.request({ ':method': method, 'content-length': 4 }).resume();
  const ended = Promise.all([once(stream, 'response'), once(stream, 'close')]);
  await once(session.request().resume(), 'close');
  await edge.call('a.test/');
  if (!stream.closed) stream.end('late');
  const [[headers]] = await ended;
  assert.deepEqual([headers[':status'], stream.rstCode], [503, 0]);
});

test('edge: a task closes idle connections as requests arrive → none lost', options, async (t) => {
  const edge = await Edge.open(t);
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => {
      socket.write('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok');
      socket.once('data', () => socket.destroy());
    });
  });
  t.after(() => server.close());
  await edge.proxy.apply(serving(backendOf('app', { port: await listen(server) })));
  for (const client of Object.values(clientsOf(t, edge))) {
    for (const call of [{}, {}, { method: 'PURGE' }, { method: 'PURGE' }]) {
      assert.equal((await client('h1.test/', call)).body, 'ok');
    }
  }
});

test('edge: many idle connections are stale at once → no GET is lost', options, async (t) => {
  const edge = await Edge.open(t);
  await edge.proxy.apply(desiredOf([routeOf('first.test')]));
  const count = 20;
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => {
      socket.once('data', () => socket.destroy());
      // The first answers wait for each other, so that each has a connection of its own.
      if (sockets.push(socket) < count) return;
      for (const one of sockets.length === count ? sockets : [socket])
        one.write('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
    });
  });
  t.after(() => server.close());
  await edge.proxy.apply(serving(backendOf('app', { port: await listen(server) })));
  const ask = (): Promise<unknown> => edge.who('h1.test/', { isPlain: true });
  await Promise.all(Array.from({ length: count }, ask));
  for (let n = 0; n < count; n++) assert.equal(await ask(), 200);
  assert.equal(edge.reloads, 0);
});

test(
  'edge: POSTs to a quiet route → a connection each, and no port stays taken',
  options,
  async (t) => {
    const edge = await Edge.open(t);
    const app = await startApp(t, 'app');
    await edge.proxy.apply(desiredOf([routeOf('first.test')]));
    await edge.proxy.apply(serving(app.backend));
    const { keptAlive, http2 } = clientsOf(t, edge);
    const { headers, body } = await keptAlive('h1.test/', { method });
    assert.deepEqual([JSON.parse(body).connection, headers.connection], ['close', undefined]);
    for (let n = 0; n < 50; n++) {
      await http2('h1.test/', { method });
      await keptAlive('h2.test/', { method });
    }
    assert.equal(app.connections, 101);
    const timeWait = `:${app.backend.port.toString(16).toUpperCase()} 06 `;
    const taken = readFileSync('/proc/net/tcp', 'utf8').split(timeWait).length - 1;
    assert.ok(taken < 10, `${taken} ports are in TIME_WAIT`);
  },
);

test('edge: a request waits → the kernel probes its connection to the task', options, async (t) => {
  const edge = await Edge.open(t);
  const app = await startApp(t, 'app');
  await edge.proxy.apply(serving(app.backend));
  const status = edge.who('h1.test/hold');
  const answer = await app.held();
  // Timer 2 is that of keepalives, and the ticks left have at most three digits below 41 s.
  const port = app.backend.port.toString(16).toUpperCase();
  const probed = new RegExp(`:${port} 01 \\S+ 02:00000`);
  await waitFor('a timer', 30_000, async () => probed.test(readFileSync('/proc/net/tcp', 'utf8')));
  answer();
  assert.equal(await status, 'app');
});

test('edge: large headers → 32 KiB pass both ways, more get their cause', options, async (t) => {
  const edge = await Edge.open(t);
  await edge.proxy.apply(serving((await startApp(t, 'app')).backend));
  const clients = clientsOf(t, edge);
  const cookies = (count: number, bytes: number): string[] =>
    Array.from({ length: count }, (_, n) => `c${n}=`.padEnd(bytes, 'Zq'));
  for (const host of ['h1.test', 'h2.test']) {
    for (const client of [clients.keptAlive, clients.http2]) {
      for (const cookie of [cookies(1, 32_768), cookies(8, 4_096), cookies(500, 64)]) {
        const { status, headers } = await client(`${host}/cookies`, { headers: { cookie } });
        assert.deepEqual([status, headers['set-cookie']?.join() === cookie.join()], [200, true]);
      }
      const many = Object.fromEntries(Array.from({ length: 900 }, (_, n) => [`x-${n}`, 'value']));
      assert.equal((await client(`${host}/`, { headers: many })).status, 200);
      const large = await client(`${host}/`, { headers: { cookie: cookies(15, 4_096) } });
      assert.match(`${large.status} ${large.body}`, /^431 .* 48 KiB/);
      const answer = await client(`${host}/huge-headers`);
      assert.match(`${answer.status} ${answer.body}`, /^502 .* 48 KiB/);
    }
  }
});

test('edge: a task is gone → its requests end in all workers, others stay', options, async (t) => {
  const edge = await Edge.open(t);
  const [lost, kept] = await Promise.all([startApp(t, 'lost'), startApp(t, 'kept')]);
  const routes = [routeOf('lost.test', [lost.backend]), routeOf('kept.test', [kept.backend])];
  const checks: (() => Promise<void>)[] = [];
  for (const trustedProxies of [['10.0.0.0/8'], []]) {
    await edge.proxy.apply(desiredOf(routes, { trustedProxies }));
    const waiting = clientsOf(t, edge).http2('lost.test/hold', { method });
    await lost.held();
    const stream = edge.call('lost.test/stream').catch(() => 'broken');
    const toLost = await edge.webSocket(t, 'lost.test');
    const toKept = await edge.webSocket(t, 'kept.test');
    checks.push(async () => {
      const ends = [(await waiting).status, await stream, await toLost(''), await toKept('open')];
      assert.deepEqual(ends, [502, 'broken', 'closed', 'open']);
    });
  }
  await edge.proxy.apply(desiredOf([routeOf('lost.test')]));
  await edge.proxy.endRequestsExcept(new Set(['kept']));
  for (const check of checks) await check();
  assert.equal(edge.reloads, 1);
});

test('edge: a task is gone while a request connects → another task answers', options, async (t) => {
  const edge = await Edge.open(t);
  const [lost, kept] = await Promise.all([startSilentTask(t, 'lost'), startApp(t, 'kept')]);
  await edge.proxy.apply(serving(lost));
  const answer = edge.who('h1.test/', { method });
  await waitFor('it connects', 30_000, async () => (await edge.proxy.busyTasks(['lost']))[0]);
  await edge.proxy.apply(serving(kept.backend));
  await edge.proxy.endRequestsExcept(new Set(['kept']));
  assert.equal(await answer, 'kept');
  assert.deepEqual(kept.seen, ['POST /']);
});

test('edge: requests hang beside streams → only they wait or are abandoned', options, async (t) => {
  const edge = await Edge.open(t);
  const app = await startApp(t, 'app');
  await edge.proxy.apply(serving(app.backend));
  let total = noCounts;
  const counted = (expected: Partial<TrafficCounts>): Promise<unknown> =>
    waitFor('the counts', 30_000, async () => {
      total = followedBy(total, sumOf(await edge.proxy.takeTraffic()));
      assert.deepEqual(total, { ...total, ...expected });
      return true;
    });
  const session = edge.http2('h1.test');
  t.after(() => session.destroy());
  const client = new AbortController();
  const { signal } = client;
  for (const path of ['/hold', '/stream']) {
    edge.call(`h1.test${path}`, { signal }).catch(() => undefined);
    session.request({ ':path': path }, { signal }).on('error', () => undefined);
  }
  await edge.webSocket(t, 'h1.test');
  for (const status of [302, 401, 404]) await edge.call(`h1.test/${status}`);
  await counted({ requests: 6, redirects: 1, clientErrors: 2, waiting: 2, abandoned: 0 });
  await edge.proxy.apply(serving(app.backend, { trustedProxies: ['10.0.0.0/8'] }));
  await counted({ waiting: 2, abandoned: 0 });
  client.abort();
  await counted({ requests: 6, errors: 0, waiting: 0, abandoned: 2 });
  await assert.rejects(edge.call('h1.test/break'));
  await counted({ errors: 1, abandoned: 2 });
});
