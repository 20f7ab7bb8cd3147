import assert from 'node:assert/strict';
import type { Duplex } from 'node:stream';
import { test } from 'node:test';
import { Limiter } from '#lib/limiter';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { httpCheck } from '#model/settings/types/container';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { never, requestOf } from '../runtime/testing/runtime-suite.ts';
import { healthCheckOf, withHttpCheck } from './health.ts';
import { probeHttp } from './http-probe.ts';
import { probeUntilChange } from './prober.ts';

const check = { port: 80, path: '/up?deep=1' };

/** A container whose program calls `answer` for each request. */
async function serve(answer: (connection: Duplex) => void) {
  const clock = new FakeClock();
  const requests: string[] = [];
  const closed = Promise.withResolvers<void>();
  const accept = (connection: Duplex): void => {
    connection.on('close', closed.resolve).once('data', (data) => {
      requests.push(String(data));
      answer(connection);
    });
  };
  const runtime = new FakeRuntime({ program: () => ({ ports: { 80: accept } }) }, { clock });
  const { containers } = runtime;
  runtime.addImage('web');
  await containers.create(requestOf('c', 'web', ['x']));
  await containers.start('c');
  const connect = (port: number, signal: AbortSignal) => containers.connect('c', port, signal);
  return { clock, connect, containers, requests, closed: closed.promise };
}

const head = (status: number, bytes = 7): string =>
  `HTTP/1.1 ${status} hunter2\r\nLocation: /other\r\nContent-Length: ${bytes}\r\n\r\n`;

test('http probe: a check with a host → the task gets that name, without the port', async () => {
  const deps = await serve((connection) => connection.end(head(200, 0)));
  const result = await probeHttp(httpCheck.parse('shop.test:80/up'), 1_000, deps, never);
  assert.deepEqual(result, { code: 0, output: 'GET shop.test:80/up: status 200 OK' });
  assert.match(deps.requests[0] ?? '', /\r\nHost: shop\.test\r\n/);
});

test('http probe: each kind of answer → one request, and its result without its text', async () => {
  const cases = [
    [`${head(200)}hunter2`, 0, 'status 200 OK'],
    [`${head(302)}hunter2`, 0, 'status 302 Found'],
    ['HTTP/1.0 200 OK\r\n\r\nuntil the end', 0, 'status 200 OK'],
    [head(200, 2 ** 40) + 'x'.repeat(100_000), 0, 'status 200 OK'],
    [`${head(404)}hunter2`, 1, 'status 404 Not Found'],
    [`${head(599)}hunter2`, 1, 'status 599'],
    [
      'HTTP/1.1 101 A\r\nConnection: upgrade\r\nUpgrade: b\r\n\r\n',
      1,
      'status 101 Switching Protocols',
    ],
    ['-ERR hunter2\r\n', 1, 'the answer is not valid HTTP (HPE_INVALID_CONSTANT)'],
    [`${head(200)}cut`, 1, 'the connection was closed before the answer was complete'],
    ['', 1, 'the connection was closed before the answer was complete'],
  ] as const;
  for (const [answer, code, text] of cases) {
    const deps = await serve((connection) => connection.end(answer));
    const output = `GET :80/up?deep=1: ${text}`;
    assert.deepEqual(await probeHttp(check, 1_000, deps, never), { code, output });
    assert.equal(deps.requests.length, 1);
    assert.match(deps.requests[0] ?? '', /^GET \/up\?deep=1 HTTP\/1.1\r\nHost: localhost:80\r\n/);
    await deps.closed;
  }
});

test('http probe: no head, or no end of the body → fails at the timeout, and closes', async () => {
  for (const answer of ['', head(200)]) {
    const deps = await serve((connection) => connection.write(answer));
    const probing = probeHttp(check, 1_500, deps, never);
    await settle();
    await deps.clock.advanceAsync(1_500);
    assert.deepEqual(await probing, {
      code: 1,
      output: 'GET :80/up?deep=1: no answer within 1.5s',
    });
    await deps.closed;
  }
});

test('http probe: aborted, or the container is paused → no result', async () => {
  const abort = new AbortController();
  const deps = await serve(() => abort.abort(new Error('stopped')));
  await assert.rejects(probeHttp(check, 1_000, deps, abort.signal), /stopped/);
  await deps.closed;
  await deps.containers.pause('c');
  await assert.rejects(probeHttp(check, 1_000, deps, never), { code: 'unavailable' });
});

test('prober: a closed port while commands fill the queue → unhealthy with the cause', async () => {
  const deps = await serve(() => {});
  const limiter = new Limiter(1);
  void limiter.run(() => new Promise(() => {}));
  const config = { ...withHttpCheck(undefined, { port: 81, path: '/' }), intervalMs: 1 };
  const health = healthCheckOf(config) ?? assert.fail();
  assert.equal(health.intervalMs, 100);
  const more = { limiter, exec: () => assert.fail('no process starts'), onProbe: () => {} };
  const probing = probeUntilChange(health, false, { ...deps, ...more }, never);
  await deps.clock.advanceAsync(1_000);
  const cause = 'GET :81/: connection refused: nothing listens on port 81';
  assert.deepEqual(await probing, {
    kind: 'unhealthy',
    detail: `its health check failed: ${cause}`,
  });
});
