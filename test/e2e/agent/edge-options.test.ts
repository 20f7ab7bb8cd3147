/** The options of routes that protect nothing, affinity and the fallback, with a real HAProxy. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import { test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { lotsOf } from '#agent/edge/affinity';
import { certificateFor, routeOf } from '#machine/edge/testing/samples';
import type { EdgeBackend, EdgeRoute } from '#machine/edge/types';
import { long } from '../support/long.ts';
import { Edge, freePorts, startApp } from './edge-fixture.ts';
import {
  clientsOf,
  keepAsking,
  routeWith,
  serving,
  startFallback,
  startServer,
  usersOf,
} from './edge-options-fixture.ts';

/** `/TYPE/SUBTYPE` answers with 200 kB of this type. */
const pages: http.RequestListener = ({ url = '' }, response) => {
  const headers = { 'content-type': url.slice(1), server: 'app', 'x-frame-options': 'own' };
  response.writeHead(200, headers).end('text '.repeat(40_000));
};

test('headers: set, replaced and removed, also on large and on own answers', async (t) => {
  const [edge, app] = await Promise.all([
    Edge.open(t),
    startServer(t, 'app', http.createServer(pages)),
  ]);
  const policy = `default-src 'self'; %[src] \\ "]]" # \${HOME} <<`.padEnd(8_000, 'x');
  const headers = { 'Content-Security-Policy': policy, 'X-Frame-Options': 'DENY', Server: '' };
  const users = usersOf('app', { ann: 'pw' });
  const routes = [
    routeWith('a.test', app, { headers }),
    routeWith('b.test', app, { headers, users }),
  ];
  const plain = routeWith('plain.test', app);
  await edge.proxy.apply(serving([plain]));
  // First through the socket, and then from the files.
  for (const trustedProxies of [[], ['192.0.2.1']]) {
    await edge.proxy.apply(serving([plain, ...routes], { trustedProxies }));
    for (const ask of clientsOf(edge)) {
      for (const target of ['a.test/text/html', 'b.test/']) {
        const given = (await ask(target)).headers;
        const values = [given['content-security-policy'], given['x-frame-options'], given.server];
        assert.deepEqual(values, [policy, 'DENY', undefined]);
      }
      assert.equal((await ask('plain.test/text/html')).headers['x-frame-options'], 'own');
    }
  }
  assert.equal(edge.reloads, 1);
});

test('compress: text → gzip on this route alone; events and images → as they are', async (t) => {
  const [edge, app] = await Promise.all([
    Edge.open(t),
    startServer(t, 'app', http.createServer(pages)),
  ]);
  await edge.proxy.apply(serving([routeWith('a.test', app), routeWith('b.test', app)]));
  await edge.proxy.apply(
    serving([routeWith('a.test', app, { compress: true }), routeWith('b.test', app)]),
  );
  for (const ask of clientsOf(edge)) {
    const encoding = async (target: string, accepted = 'br, gzip'): Promise<unknown> =>
      (await ask(target, { headers: { 'accept-encoding': accepted } })).headers['content-encoding'];
    assert.equal(await encoding('a.test/text/html;charset=utf-8'), 'gzip');
    assert.equal(await encoding('a.test/text/html', 'identity'), undefined);
    for (const target of ['a.test/text/event-stream', 'a.test/image/png', 'b.test/text/html']) {
      assert.equal(await encoding(target), undefined, target);
    }
  }
  assert.equal(edge.reloads, 0);
});

test('strip and canonical: the task gets the rest of the path; other hosts are redirected', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const options = { strip: true, canonical: 'a.test', denyPaths: ['/admin'] };
  const keys = ['a.test/v1.0/api', 'www.a.test/v1.0/api', 'a.test/x'];
  await edge.proxy.apply(serving(keys.map((key) => routeWith(key, app.backend, options))));
  for (const ask of clientsOf(edge)) {
    for (const rest of ['', '/', '?q=1', '/v1.0/api/%2F?q=%20']) {
      const { body } = await ask(`a.test/v1.0/api${rest}`, {
        headers: { 'x-forwarded-prefix': '/no' },
      });
      assert.equal(JSON.parse(body)['x-forwarded-prefix'], '/v1.0/api');
    }
    assert.deepEqual(app.seen.splice(0), [
      'GET /',
      'GET /',
      'GET /?q=1',
      'GET /v1.0/api/%2F?q=%20',
    ]);
    for (const path of ['//x/a', '/%78/a', '/x%2Fa'])
      assert.equal((await ask(`a.test${path}`)).status, 400);
    assert.equal((await ask('a.test/x/admin')).status, 404);
    const { status, headers } = await ask('WWW.a.test/v1.0/api/b?c=%0D');
    assert.deepEqual([status, headers.location], [308, 'https://a.test/v1.0/api/b?c=%0D']);
    assert.equal(
      (await ask('www.a.test:8443/v1.0/api')).headers.location,
      'https://a.test:8443/v1.0/api',
    );
  }
});

test('https: the task gets TLS with the name of the host, by HTTP/1.1 or HTTP/2', async (t) => {
  const { chain: cert, key } = certificateFor('other.test');
  const server = http2.createSecureServer({ cert, key, allowHTTP1: true }, (request, response) =>
    response.end(`${(request.socket as TLSSocket).servername} ${request.url}`),
  );
  const [edge, app] = await Promise.all([Edge.open(t), startServer(t, 'app', server)]);
  await edge.proxy.apply(serving([routeOf('b.test')]));
  await edge.proxy.apply(serving([routeWith('a.test', app, { isTls: true })]));
  for (const ask of clientsOf(edge)) assert.equal((await ask('a.test/x')).body, 'a.test /x');
  const target = { ...app, host: 'a.test', isH2c: false, isTls: true, isPlain: false };
  assert.equal(await edge.proxy.probe(target), 'answers');
  assert.equal(edge.reloads, 0);
});

test('affinity: a client keeps its task on every node, and fails over', async (t) => {
  const edges = await Promise.all([Edge.open(t), Edge.open(t)]);
  const apps = await Promise.all(['a', 'b', 'c'].map((id) => startApp(t, id)));
  const sticky = (backends: EdgeBackend[]): EdgeRoute[] => [
    routeOf('a.test', backends, { lots: lotsOf(backends) }),
  ];
  const backends = apps.map(({ backend }) => backend);
  const [one, other] = edges;
  await one.proxy.apply(serving(sticky(backends)));
  await other.proxy.apply(serving([routeOf('first.test')]));
  await other.proxy.apply(serving(sticky(backends.toReversed())));
  const addresses = ['::1', ...Array.from({ length: 20 }, (_, at) => `127.0.0.${at + 1}`)];
  const tasksAt = (edge: Edge): Promise<unknown[]> =>
    Promise.all(addresses.map((localAddress) => edge.who('a.test/', { localAddress })));
  const tasks = await tasksAt(one);
  assert.deepEqual(new Set(tasks), new Set(['a', 'b', 'c']));
  for (const edge of [...edges, ...edges]) assert.deepEqual(await tasksAt(edge), tasks);
  const [port = 0] = await freePorts(1);
  await one.proxy.apply(
    serving(sticky(backends.map((it) => (it.taskId === 'a' ? { ...it, port } : it)))),
  );
  for (const [at, task] of (await tasksAt(one)).entries()) {
    assert.match(String(task), tasks[at] === 'a' ? /^[bc]$/ : new RegExp(`^${tasks[at]}$`));
  }
});

test(
  'fallback: unknown hosts → passed on with their TLS and address; a host moves both ways',
  long,
  async (t) => {
    const [edge, app, fallback] = await Promise.all([
      Edge.open(t),
      startApp(t, 'app'),
      startFallback(t),
    ]);
    const certificates = new Map(
      ['a.test', '*.b.test'].map((host) => [host, certificateFor(host)]),
    );
    const challenges = new Map([['ours', 'ours.key']]);
    const ours = [routeWith('a.test/app', app.backend), routeWith('*.b.test', app.backend)];
    await edge.proxy.apply(serving(ours, { certificates }));
    const staying = keepAsking(() => edge.who('x.b.test/', { servername: 'x.b.test' }));
    const both = serving([...fallback, ...ours], { certificates, challenges });
    await edge.proxy.apply(both);
    const names = ['old.test', 'b.test', 'A.test', 'a.test.', 'x.b.test'];
    const subjects = await Promise.all(names.map((name) => edge.commonNameFor(name)));
    assert.deepEqual(subjects, ['fallback', 'fallback', 'a.test', 'a.test', '*.b.test']);
    const text = async (target: string, call = {}): Promise<string> =>
      (await edge.call(target, { localAddress: '127.0.0.7', ...call })).body;
    const [plain, moved] = [{ isPlain: true }, { servername: 'a.test' }];
    const challenge = '/.well-known/acme-challenge/';
    assert.equal(await text('old.test/../x'), 'https 127.0.0.7 old.test /../x');
    assert.equal(await text('old.test/', { localAddress: '::1' }), 'https ::1 old.test /');
    assert.equal(await text('old.test/../x', plain), 'http 127.0.0.7 old.test /../x');
    assert.equal(await text('a.test/rest', moved), 'https 127.0.0.7 a.test /rest');
    assert.equal(JSON.parse(await text('a.test/app', moved))['x-real-ip'], '127.0.0.7');
    assert.equal(await text(`old.test${challenge}ours`, plain), 'ours.key');
    assert.equal(await edge.who(`x.b.test${challenge}theirs`, plain), 'fallback');
    assert.equal(await edge.who(`x.b.test${challenge}x/../../../y`, plain), 400);

    const session = edge.http2('a.test');
    t.after(() => session.destroy());
    const kept = async (): Promise<unknown> =>
      (await once(session.request({ ':path': '/app' }).resume(), 'response'))[0]['x-task'];
    await kept();
    const moving = keepAsking(
      kept,
      () => edge.who('a.test/app', moved),
      () => edge.commonNameFor('a.test'),
    );
    const back = serving([...fallback, ...ours.slice(1)], {
      certificates: new Map([...certificates].slice(1)),
    });
    for (const state of [back, both, back, both, back]) await edge.proxy.apply(state);
    assert.equal(await kept(), 'fallback');
    const expected: unknown[] = ['app', 'fallback', 'a.test'];
    assert.deepEqual(
      [...(await moving())].filter((one) => !expected.includes(one)),
      [],
    );
    assert.deepEqual(
      (await edge.proxy.takeTraffic()).filter(({ errors }) => errors > 0),
      [],
    );
    await edge.proxy.apply(serving(ours, { certificates }));
    assert.deepEqual(await staying(), new Set(['app']));
    assert.equal(await edge.who('old.test/'), 404);
    assert.equal(edge.reloads, 2);
  },
);
