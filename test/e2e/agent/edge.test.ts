/** What clients get from a real HAProxy. Needs root and the program haproxy. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { test } from 'node:test';
import { backendOf, desiredOf, routeOf } from '#machine/edge/testing/samples';
import { type Call, Edge, freePorts, startApp } from './edge-fixture.ts';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 120_000 };
const isPlain = true;

/** `ROUTE,TASK,REQUESTS,ERRORS` since the last call. */
async function trafficOf(edge: Edge): Promise<string[]> {
  const traffic = await edge.proxy.takeTraffic();
  return traffic.map((each) => [each.route, each.taskId, each.requests, each.errors].join()).sort();
}

test('edge: hosts and paths in many spellings → the route that is meant', options, async (t) => {
  const edge = await Edge.open(t);
  const keys = {
    root: 'shop.test',
    api: 'shop.test/api',
    deep: "shop.test/api/v2.0/$it's,(a)=*",
    any: '*.shop.test',
    admin: 'eu.shop.test/admin',
  };
  const routes = [routeOf('empty.test')];
  for (const [id, key] of Object.entries(keys)) {
    routes.push(routeOf(key, [(await startApp(t, id)).backend]));
  }
  const expected = {
    'shop.test/': 'root',
    'SHOP.Test.:443/': 'root',
    'shop.test/api': 'api',
    'shop.test/api/x?y=/../z': 'api',
    'shop.test/api?x': 'api',
    'shop.test/apis': 'root',
    'shop.test/API': 'root',
    'shop.test//api': 'api',
    'shop.test/%61pi/': 'api',
    'shop.test/api/..x/.y': 'api',
    "shop.test/api/v2.0/$it's,(a)=*/b": 'deep',
    'shop.test/x/../api': 400,
    'shop.test/api/%2e%2E/x': 400,
    'shop.test/api/..%2fx': 400,
    'shop.test/api/..;/x': 400,
    'shop.test/api/..\\x': 400,
    'shop.test/./api': 'api',
    'shop.test/api/..': 400,
    'shop.test/%zz': 400,
    'us.shop.test/': 'any',
    'eu.shop.test/admin/x': 'admin',
    'eu.shop.test/other': 'any',
    'a.b.shop.test/': 404,
    '.shop.test/': 404,
    'other.test/': 404,
    'shop.test:@other.test/': 400,
    'shop.test:1, other.test/': 400,
    '[::1]:443/': 404,
    'empty.test/': 503,
    'other.test/.shoal/health': 200,
  };
  // The first round loads the routes from the files, the second adds them through the socket.
  for (const round of ['files', 'socket']) {
    assert.deepEqual(await edge.proxy.apply(desiredOf(routes)), []);
    const found: Record<string, string | number> = {};
    for (const target of Object.keys(expected)) found[target] = await edge.who(target);
    assert.deepEqual(found, expected, round);
    // Newer versions of HAProxy refuse these hosts themselves.
    for (const host of ['shop.test/api', 'other.test,shop.test']) {
      assert.match(`${await edge.who('x/', { headers: { host } })}`, /^40[04]$/);
    }
    assert.equal((await edge.call('empty.test/')).body, 'The service has no task that is ready.\n');
    await edge.proxy.apply(desiredOf([routeOf('left.test')]));
    assert.equal(await edge.who('shop.test/'), 404);
  }
  assert.match(await edge.raw('GET /.shoal/health HTTP/1.0\r\n\r\n'), /^HTTP\/1.. 200/);
  assert.match(await edge.raw('GET / HTTP/1.0\r\n\r\n'), /^HTTP\/1.. 404/);
  assert.equal(edge.reloads, 0);
});

test('edge: requests without TLS → redirected, but for exceptions', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  const routes = [
    routeOf('a.test', [backend]),
    routeOf('a.test/open', [backend], { allowsHttp: true }),
  ];
  await edge.proxy.apply(desiredOf(routes));
  const { status, headers } = await edge.call('A.test:80/x?y=%20', { isPlain, method: 'POST' });
  assert.deepEqual([status, headers.location], [308, 'https://a.test/x?y=%20']);
  assert.equal(await edge.who('a.test/open/x', { isPlain }), 'app');
  assert.equal(await edge.who('b.test/', { isPlain }), 404);
  const challenge = 'a.test/.well-known/acme-challenge/to-ken';
  await edge.proxy.apply(desiredOf(routes, { challenges: new Map([['to-ken', 'to-ken.print']]) }));
  assert.equal((await edge.call(challenge, { isPlain })).body, 'to-ken.print');
  await edge.proxy.apply(desiredOf(routes));
  assert.equal(await edge.who(challenge, { isPlain }), 308);
});

test('edge: forwarded headers → believed only from trusted proxies', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  const routes = [routeOf('a.test', [{ ...backend, source: '127.0.0.9' }])];
  const headers = {
    'X-Forwarded-For': '192.0.2.66, 192.0.2.1, 10.1.2.3',
    'X-Forwarded-Proto': 'https',
    'X-Forwarded-Host': 'outer.test',
    'X-Forwarded-Port': '1',
    X_Forwarded_For: '192.0.2.66',
    'X-Real-IP': '192.0.2.66',
    Forwarded: 'for=192.0.2.66',
  };
  const seen = async (call: Call): Promise<Record<string, string>> =>
    JSON.parse((await edge.call('a.test/', { headers, ...call })).body);
  for (const trustedProxies of [[], ['127.0.0.2', '10.0.0.0/8', 'fd00::/8']]) {
    await edge.proxy.apply(desiredOf(routes, { trustedProxies }));
    const { connection: _, ...direct } = await seen({});
    assert.deepEqual(direct, {
      host: 'a.test',
      peer: '127.0.0.9',
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'a.test',
      'x-forwarded-port': '443',
      'x-real-ip': '127.0.0.1',
    });
    assert.equal(await edge.who('a.test/', { isPlain, headers }), 308);
  }
  const proxied = await seen({ isPlain, localAddress: '127.0.0.2' });
  assert.equal(proxied['x-forwarded-for'], '192.0.2.66, 192.0.2.1, 10.1.2.3, 127.0.0.2');
  assert.equal(proxied['x-real-ip'], '192.0.2.1');
  assert.equal(proxied['x-forwarded-proto'], 'https');
  assert.equal(proxied['x-forwarded-host'], 'outer.test');
  assert.equal(await edge.who('a.test/', { isPlain, localAddress: '127.0.0.2' }), 308);
});

test('edge: a client asks for h2c, or to drop headers → ignored', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  const routes = [false, true].map((isH2c) =>
    routeOf(`${isH2c}.test`, [backend], { isH2c, allowsHttp: true }),
  );
  await edge.proxy.apply(desiredOf(routes));
  // Java's client sends this with each first request.
  const upgrade = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': '' };
  for (const headers of [upgrade, { connection: 'X-Real-IP' }, { connection: 'X-Forwarded-For' }]) {
    const signal = AbortSignal.timeout(30_000);
    const seen = JSON.parse((await edge.call('false.test/', { isPlain, headers, signal })).body);
    assert.deepEqual([seen.connection, seen.upgrade], [undefined, undefined]);
    assert.equal(await edge.who('true.test/', { isPlain, headers, signal }), 'app');
  }
});

test('edge: an h2c route → streams with trailers, and WebSockets', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  await edge.proxy.apply(desiredOf([routeOf('first.test')]));
  await edge.proxy.apply(desiredOf([routeOf('rpc.test', [backend], { isH2c: true })]));
  const session = edge.http2('rpc.test');
  t.after(() => session.destroy());
  const stream = session.request({ ':method': 'POST', ':path': '/a.B/C', te: 'trailers' });
  stream.write('ping');
  assert.equal(String(await once(stream, 'data')), 'ping');
  const [trailers] = await once(stream.end(), 'trailers');
  assert.equal(trailers['grpc-status'], '5');
  assert.equal(await (await edge.webSocket(t, 'rpc.test'))('hello'), 'hello');
});

test('edge: a release → shares by weight, the canary for its token', options, async (t) => {
  const edge = await Edge.open(t);
  const [stable, canary] = await Promise.all([startApp(t, 'stable'), startApp(t, 'canary')]);
  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  const previewToken = 'any text; even\tthis';
  const apply = (weight: number): Promise<unknown> => {
    const backends = [
      { ...stable.backend, weight: 10 - weight },
      { ...canary.backend, weight, isPreview: true },
    ];
    const route = routeOf('a.test', backends, { previewToken, allowsHttp: true });
    return edge.proxy.apply(desiredOf([route]));
  };
  const canaryCount = async (headers: Call['headers'] = {}): Promise<number> => {
    canary.seen.length = 0;
    for (let n = 0; n < 50; n++) await edge.call('a.test/', { isPlain, agent, headers });
    return canary.seen.length;
  };
  await edge.proxy.apply(desiredOf([routeOf('first.test')]));
  await apply(0);
  assert.equal(await canaryCount({ 'Shoal-Preview': 'wrong' }), 0);
  assert.equal(await canaryCount({ 'Shoal-Preview': previewToken }), 50);
  await apply(1);
  assert.ok(Math.abs((await canaryCount()) - 5) <= 1);
  await apply(10);
  assert.equal(await canaryCount(), 50);
  assert.equal(edge.reloads, 0);
});

test('edge: failures → only unsent requests are retried, all are counted', options, async (t) => {
  const edge = await Edge.open(t);
  const [one, two] = await Promise.all([startApp(t, 'one'), startApp(t, 'two')]);
  const [port = 0] = await freePorts(1);
  await edge.proxy.apply(
    desiredOf([
      routeOf('retry.test', [backendOf('dead', { port }), two.backend]),
      routeOf('a.test', [one.backend]),
      routeOf('empty.test'),
    ]),
  );
  assert.equal(await edge.who('retry.test/', { method: 'POST' }), 'two');
  assert.equal(await edge.who('a.test/drop', { method: 'POST' }), 502);
  assert.deepEqual(one.seen, ['POST /drop']);
  for (const target of ['a.test/', 'a.test/500', 'empty.test/', 'empty.test/', 'none.test/']) {
    await edge.call(target);
  }
  // A client that gives up is not the task's error.
  const client = new AbortController();
  const abandoned = edge.call('a.test/hold', { signal: client.signal }).catch(() => undefined);
  await one.held();
  client.abort();
  await abandoned;
  while ((await edge.proxy.busyTasks(['one'])).length > 0);
  const [first, ...others] = await trafficOf(edge);
  // HAProxy 3.0 counts the closed connection twice.
  assert.match(String(first), /^a.test,one,(3,2|4,3)$/);
  assert.deepEqual(others, ['empty.test,,2,2', 'retry.test,dead,1,1', 'retry.test,two,1,0']);
  assert.deepEqual(await trafficOf(edge), []);
});

test('edge: a task drops a later request of a connection → an error', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  await edge.proxy.apply(desiredOf([routeOf('a.test', [backend], { allowsHttp: true })]));
  for (let round = 0; round < 2; round++) {
    assert.equal(await edge.who('a.test/', { isPlain, agent }), 'app');
    assert.equal(await edge.who('a.test/drop', { isPlain, agent, method: 'POST' }), 502);
    while ((await edge.proxy.busyTasks(['app'])).length > 0);
    assert.match(String(await trafficOf(edge)), /^a.test,app,(2,1|3,2)$/);
  }
});
