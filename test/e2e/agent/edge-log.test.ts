/** The access log of routes, with a real HAProxy. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { Agent } from 'node:http';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { Master } from '#machine/edge/master';
import { type AccessLine, parseAccessLine } from '#model/edge/access-line';
import { waitFor } from '../support/wait.ts';
import { Edge, startApp } from './edge-fixture.ts';
import { basic, routeWith, serving, startLogin, usersOf } from './edge-options-fixture.ts';

const log = true;
const isPlain = true;

type Logged = AccessLine & { readonly serviceId: string };

/** Waits for the request with the path `last`. Returns all lines since the previous call. */
async function linesUpTo(edge: Edge, last: string): Promise<Logged[]> {
  const parse = (text: string): Logged => {
    const [serviceId = ''] = text.split(' ');
    return { serviceId, ...(parseAccessLine(text.slice(serviceId.length)) ?? assert.fail(text)) };
  };
  await waitFor(last, 30_000, async () => edge.accessLines.some((it) => parse(it).path === last));
  return edge.accessLines.splice(0).map(parse);
}

function summaries(lines: readonly Logged[]): string[] {
  return lines
    .map(({ status, user, path, taskId }) => [status, user, path, taskId].join(' '))
    .sort();
}

test('log: requests of two routes, and invalid ones → a line for each of the route with the log', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const routes = [
    routeWith('a.test/api', app.backend, { log, strip: true }),
    routeWith('plain.test', app.backend),
    routeWith('gzip.test', app.backend, { compress: true }),
  ];
  await edge.proxy.apply(serving(routes, { trustedProxies: ['127.0.0.9'] }));
  for (const host of ['plain.test', 'gzip.test', 'none.test']) await edge.call(`${host}/`);
  await edge.raw('no request\r\n\r\n');
  const startMs = Date.now();
  const { body } = await edge.call('A.test.:443/api/201?token=secret', { method: 'POST' });
  const [first, ...others] = await linesUpTo(edge, '/api/201');
  const { timeMs, bytes, durationMs: _, ...rest } = first ?? assert.fail();
  assert.deepEqual(others, []);
  assert.deepEqual(rest, {
    ...{ serviceId: 'app', host: 'a.test', method: 'POST', path: '/api/201', client: '127.0.0.1' },
    ...{ user: '', protocol: 'HTTP/1.1', status: 200, taskId: 'app' },
  });
  assert.ok(timeMs >= startMs && timeMs <= Date.now() && bytes > body.length);

  const headers = { 'x-forwarded-for': '2001:db8::1' };
  await edge.call2('a.test/api/h2', { localAddress: '127.0.0.9', headers });
  const [second] = await linesUpTo(edge, '/api/h2');
  assert.deepEqual([second?.client, second?.protocol], ['2001:db8::1', 'HTTP/2']);
});

test('log: protections admit, refuse and redirect → all are logged, with the user if known', async (t) => {
  const [edge, app, login] = await Promise.all([Edge.open(t), startApp(t, 'app'), startLogin(t)]);
  const asking = { authHost: 'login.test', authPath: '/', authHeaders: ['remote-user'] };
  await edge.proxy.apply(
    serving([
      routeWith('users.test', app.backend, { log, users: usersOf('app', { 'zoë "z"': 'pw' }) }),
      routeWith('allow.test', app.backend, { log, allow: ['192.0.2.0/24'] }),
      routeWith('auth.test', app.backend, { log, ...asking }),
      routeWith('login.test', login.backend, { log }),
    ]),
  );
  await edge.call('users.test/right', { headers: basic('zoë "z":pw') });
  await edge.call('users.test/wrong', { headers: basic('ann:pw') });
  await edge.call('users.test/plain', { isPlain });
  await edge.call('allow.test/other');
  await edge.call('auth.test/nobody', { headers: { 'remote-user': 'root' } });
  await edge.call('auth.test/ann', { headers: { cookie: 'as=ann' } });
  assert.deepEqual(summaries(await linesUpTo(edge, '/ann')), [
    ...['200 ann /ann app', '200 zoë "z" /right app', '302  /nobody ', '308  /plain '],
    ...['401  /wrong ', '403  /other '],
  ]);
});

test('log: quotes, escapes and long text in a request → one line, with that text cut', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  await edge.proxy.apply(serving([routeWith('a.test', app.backend, { log })]));
  const send = (method: string, path: string): Promise<string> =>
    edge.raw(`${method} ${path} HTTP/1.0\r\nHost: a.test\r\n\r\n`);
  const forged = String.raw`/","x"]\%0a%1b[2J`;
  await send('GET', forged);
  await send('M'.repeat(5_000), `/${'"'.repeat(20_000)}`);
  await send('PROPFIND', '/last');
  const lines = await linesUpTo(edge, '/last');
  assert.deepEqual(lines.map(({ method, path, protocol }) => [method, path, protocol]).sort(), [
    ['GET', forged, 'HTTP/1.0'],
    ['M'.repeat(32), `/${'"'.repeat(1_023)}`, 'HTTP/1.0'],
    ['PROPFIND', '/last', 'HTTP/1.0'],
  ]);
});

test('log: a reload, and a daemon that is away → each request is logged once; the old worker ends', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const routes = [{ ...routeWith('a.test', app.backend, { log }), allowsHttp: true }];
  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  await edge.proxy.apply(serving(routes));
  const oldWorker = await new Master(edge.directory, systemClock).currentWorker();
  await edge.call('a.test/before', { isPlain, agent });
  const [holding, open] = [app.held(), edge.call('a.test/hold')];
  const answer = await holding;

  const reloaded = serving(routes, { trustedProxies: ['192.0.2.1'] });
  await edge.proxy.apply(reloaded);
  await edge.call('a.test/passed-on', { isPlain, agent });
  const lines = await linesUpTo(edge, '/passed-on');
  answer();
  await open;
  agent.destroy();
  await waitFor('the end of the old worker', 30_000, async () => !existsSync(`/proc/${oldWorker}`));
  assert.deepEqual(summaries([...lines, ...(await linesUpTo(edge, '/hold'))]), [
    ...['200  /before app', '200  /hold app', '200  /passed-on app'],
  ]);

  await edge.restartDaemon();
  for (let count = 0; count < 20; count++) assert.equal(await edge.who('a.test/away'), 'app');
  await edge.call('a.test/last');
  await edge.proxy.apply(reloaded);
  assert.equal((await linesUpTo(edge, '/last')).length, 21);
  assert.equal(edge.reloads, 1);
});
