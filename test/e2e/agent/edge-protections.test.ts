/** The protections of routes, with a real HAProxy. */

import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { EdgeRoute } from '#machine/edge/types';
import { parsePath } from '#model/settings/types/route';
import type { RouteOptions } from '#proto/gen/shoal';
import { long } from '../support/long.ts';
import { type Call, Edge, freePorts, startApp } from './edge-fixture.ts';
import {
  basic,
  clientsOf,
  keepAsking,
  renewedCookies,
  routeWith,
  serving,
  startLogin,
  usersOf,
} from './edge-options-fixture.ts';

const asking = { authHost: 'login.test', authPath: '/verify?x=1' };

test('allow: listed addresses → served; others → 403, whatever they claim', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const routes = [
    routeWith('four.test', app.backend, { allow: ['127.0.0.4/30', '127.1.0.1/32'] }),
    routeWith('six.test', app.backend, { allow: ['::/127', '7f00::/8'] }),
  ];
  await edge.proxy.apply(serving(routes));
  const from = async (localAddress: string, headers = {}): Promise<number[]> => {
    const answers = ['four.test/', 'six.test/'].map((it) =>
      edge.call2(it, { localAddress, headers }),
    );
    return (await Promise.all(answers)).map(({ status }) => status);
  };
  for (const one of ['127.0.0.4', '127.0.0.7', '127.1.0.1'])
    assert.deepEqual(await from(one), [200, 403]);
  for (const one of ['127.0.0.3', '127.0.0.8', '127.1.0.2'])
    assert.deepEqual(await from(one), [403, 403]);
  assert.deepEqual(await from('::1'), [403, 200]);
  assert.equal(await edge.who('four.test/', { localAddress: '127.0.0.5' }), 'app');
  const claims = { 'x-forwarded-for': '127.0.0.4', 'x-real-ip': '127.0.0.4' };
  assert.deepEqual(await from('127.0.0.9', claims), [403, 403]);

  await edge.proxy.apply(serving(routes, { trustedProxies: ['127.0.0.9'] }));
  assert.deepEqual(await from('127.0.0.8', claims), [403, 403]);
  const behind = async (chain: string): Promise<number | undefined> =>
    (await from('127.0.0.9', { ...claims, 'x-forwarded-for': chain }))[0];
  assert.equal(await behind('192.0.2.1, 127.0.0.4'), 200);
  assert.equal(await behind('::ffff:127.0.0.4, 127.0.0.9'), 200);
  assert.equal(await behind('127.0.0.4, 192.0.2.1'), 403);
  assert.equal(await behind('127.0.0.4, unknown'), 403);
});

test('allow: a balancer inside the list → its clients are read in any form, or refused', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const allow = ['127.0.0.0/8', '2001:db8::1/128', '::ffff:192.0.2.0/127'];
  await edge.proxy.apply(
    serving([routeWith('a.test', app.backend, { allow })], { trustedProxies: ['127.0.0.1'] }),
  );
  const admitted = ['[2001:db8::1]:4711', '[2001:db8::1]', '2001:db8::1', '192.0.2.1:4711'];
  const refused = [
    '[2001:db8::9]:4711',
    '[2001:db8::9]',
    '192.0.2.2',
    'unknown',
    '_hidden',
    '[',
    '',
  ];
  for (const entry of [...admitted, ...refused]) {
    for (const headers of [
      { 'x-real-ip': entry },
      { 'x-forwarded-for': entry },
      { 'x-forwarded-for': `127.0.0.2, ${entry}, 127.0.0.1` },
    ]) {
      const expected = admitted.includes(entry) ? 'app' : 403;
      assert.equal(await edge.who('a.test/', { headers }), expected, JSON.stringify(headers));
    }
  }
  const headers = { 'x-forwarded-for': `192.0.2.2${', 127.0.0.1'.repeat(4)}` };
  assert.deepEqual(
    [await edge.who('a.test/', { headers }), await edge.who('a.test/')],
    [403, 'app'],
  );
});

const spellings = [
  ...[
    '/admin',
    '/admin/',
    '/admin/x?y',
    '/ADMIN',
    '//admin',
    '/%61dmin',
    '/%2561dmin',
    '/admin%2Fx',
  ],
  ...[
    '/./admin',
    '/.//./admin',
    '/admin/.',
    '/admin.',
    '/admin%20',
    '/admin;x',
    '/;x/admin',
    '/.;/admin',
  ],
  ...['/admin%3Fx', '/admin%23', '/admin%00', '/admin%2500x', '/\\admin', '/admin\\x', '/%5Cadmin'],
  ...['/x/../admin', '/x/%2e%2e/admin', '/x/%252e%252e/admin', '/x/..;/admin', '/x/..%20/admin'],
  ...['/x/%00/../admin', `/admin${'.'.repeat(40)}`, `${'/'.repeat(30_000)}admin`],
  `${'/.'.repeat(20_000)}/admin`,
  '/adm%C4%B1n',
];
const hosts = ['a.test', 'A.Test', 'a.test.', 'a.test:443', 'a.test.:1'];

test(
  'deny-paths, and a protected path beside an open one: no spelling reaches a task',
  long,
  async (t) => {
    const [edge, open, app] = await Promise.all([
      Edge.open(t),
      startApp(t, 'open'),
      startApp(t, 'app'),
    ]);
    const users = usersOf('app', { ann: 'pw' });
    const setups = [
      [routeWith('a.test', app.backend, { denyPaths: ['/Admin'] })],
      [routeWith('a.test', open.backend), routeWith('a.test/admin', app.backend, { users })],
      [
        routeWith('a.test', open.backend),
        routeWith('a.test/admin', app.backend, { isClosed: true }),
      ],
    ];
    for (const routes of setups) {
      await edge.proxy.apply(serving([...routes, routeWith('*.test', open.backend)]));
      for (const [index, ask] of clientsOf(edge).entries()) {
        for (const [at, path] of spellings.entries()) {
          const { status } = await ask(`${hosts[(at + index) % hosts.length]}${path}`);
          assert.ok([400, 401, 404, 503].includes(status), `${path.slice(0, 40)}: ${status}`);
        }
      }
      assert.deepEqual([...open.seen, ...app.seen], []);
      for (const path of ['/administrator', '/x/admin', '/a/./b', '/100%25', '/wait.../x']) {
        const { status, body } = await edge.call(`a.test${path}`, {
          headers: { 'x-original-url': '/admin' },
        });
        assert.equal(status, 200, path);
        assert.doesNotMatch(body, /original/);
      }
      open.seen.length = 0;
      app.seen.length = 0;
    }
  },
);

test('any hosts, wildcards and paths → no spelling of a protected path reaches a task', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const keysOf = (...paths: string[]): fc.Arbitrary<string[]> =>
    fc.subarray(
      ['*.x.test', 'a.x.test', 'b.x.test'].flatMap((host) => paths.map((path) => host + path)),
      { minLength: 1 },
    );
  const request = fc.tuple(
    fc.constantFrom('a.x.test', 'b.x.test', 'c.x.test'),
    fc.constantFrom('', '.', ':443'),
    fc.constantFrom('', '/app'),
    fc.constantFrom(...spellings),
  );
  const requests = fc.array(request, { minLength: 10 });
  const property = fc.property(
    keysOf('', '/app'),
    keysOf('/admin', '/app/admin'),
    requests,
    async (open, guarded, asked) => {
      const inner = { ...app.backend, taskId: 'inner' };
      const routes = [
        ...open.map((key) => routeWith(key, app.backend)),
        ...guarded.map((key) => routeWith(key, inner, { allow: ['127.0.0.2/32'] })),
      ];
      await edge.proxy.apply(serving(routes));
      for (const [host, end, base, spelling] of asked) {
        const has = (keys: string[], path: string): boolean =>
          keys.includes(host + path) || keys.includes(`*.x.test${path}`);
        const site = host.toUpperCase() + end + base;
        if (has(guarded, `${base}/admin`)) {
          assert.notEqual(await edge.who(site + spelling), 'app');
          assert.equal(await edge.who(`${site}/admin`, { localAddress: '127.0.0.2' }), 'app');
        } else if (has(open, base)) assert.equal(await edge.who(`${site}/admin`), 'app');
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: long.skip ? 5 : 30, endOnFailure: true });
});

test('deny-paths: signs, other letters and escapes → denied in each spelling', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const denyPaths = ['/api/@me', '/$metadata', '/über', '/a%20b%2Cc', '/v1/x:y'].map(parsePath);
  await edge.proxy.apply(serving([routeWith('a.test', app.backend, { denyPaths })]));
  const paths =
    '/api/@me /API/%40me/x /$metadata /%c3%bcber /%C3%9Cber /u%CC%88ber /a%20b,c /v1/x:y';
  for (const path of [...paths.split(' '), `/$metadata/${'x'.repeat(60_000)}`]) {
    assert.equal(await edge.who(`a.test${path}`), 404, path.slice(0, 40));
  }
  for (const path of ['/api/@meet', '/uber']) assert.equal(await edge.who(`a.test${path}`), 'app');
});

test('users: the right password → the task learns the user; all else → 401', async (t) => {
  const [edge, app, other] = await Promise.all([
    Edge.open(t),
    startApp(t, 'app'),
    startApp(t, 'b'),
  ]);
  const users = usersOf('app', { ann: 'p: %[src] "ä"', 'jörg #1': 'x' });
  await edge.proxy.apply(
    serving([
      routeWith('a.test', app.backend, { users }),
      routeWith('b.test', other.backend, { users: usersOf('b', { bob: 'pw' }) }),
    ]),
  );
  const claims = { 'remote-user': 'root', remote_user: 'root', 'x-auth-request-email': 'root' };
  for (const ask of clientsOf(edge)) {
    for (const headers of [{}, claims, basic('ann:'), basic('bob:pw'), { authorization: '' }]) {
      const { status, headers: given } = await ask('a.test/', { headers });
      assert.deepEqual([status, given['www-authenticate']?.slice(0, 6)], [401, 'Basic ']);
    }
    assert.deepEqual(app.seen.splice(0), []);
    const authorization = basic('ann:p: %[src] "ä"').authorization.replace('Basic', 'basic ');
    const { body } = await ask('a.test/', { headers: { authorization, ...claims } });
    assert.equal(JSON.parse(body)['x-forwarded-user'], 'ann');
    assert.doesNotMatch(body, /root|authorization/);
    assert.equal((await ask('a.test/', { headers: basic('jörg #1:x') })).status, 200);
    app.seen.length = 0;
  }
  assert.equal(await edge.who('a.test/', { isPlain: true }), 308);
  const keyless = await edge.proxy.apply(
    serving([routeWith('a.test', app.backend, { users })], { usersKey: '' }),
  );
  assert.match(keyless[0]?.message ?? '', /"a.test" is closed: this node lacks the key/);
  assert.equal(await edge.who('a.test/', { headers: basic('jörg #1:x') }), 503);
});

test('auth: the login service decides, and only it names the user', async (t) => {
  const [edge, app, login] = await Promise.all([Edge.open(t), startApp(t, 'app'), startLogin(t)]);
  const authHeaders = ['remote-user', 'x-groups'];
  const site = routeWith('a.test', app.backend, { ...asking, authHeaders });
  await edge.proxy.apply(
    serving([site, routeWith('login.test', login.backend)], { trustedProxies: ['::1'] }),
  );
  const names = ['remote-user', 'X_Groups', 'x.groups', 'x-forwarded-uri', 'x-original-url'];
  const claims = Object.fromEntries(names.map((name) => [name, 'forged']));
  const as = (user: string): Call => ({ headers: { cookie: `as=${user}`, ...claims } });
  for (const ask of clientsOf(edge)) {
    const refused = await ask('a.test/', as('nobody'));
    assert.deepEqual([refused.status, refused.body], [302, 'please log in']);
    assert.equal(refused.headers.location, 'https://login.test/');
    assert.deepEqual(refused.headers['set-cookie'], ['a=1', 'b=2']);
    assert.equal((await ask('a.test/', as('long'))).status, 401);
    for (const user of ['broken', 'dropped', 'many']) {
      assert.equal((await ask('a.test/', as(user))).status, 503, user);
    }
    assert.deepEqual(app.seen, []);
    assert.doesNotMatch((await ask('a.test/', as('nameless'))).body, /forged|remote-user/);
    assert.deepEqual(
      (await ask('a.test:8443/', as('expiring'))).headers['set-cookie'],
      renewedCookies,
    );
    assert.equal(login.questions.at(-1)?.headers['x-forwarded-host'], 'a.test:8443');
    const post = { ...as('ann'), method: 'POST', body: 'x'.repeat(200_000) };
    const { body } = await ask('A.test.:443//./%61%2Fb?q=%61', post);
    assert.deepEqual(
      [JSON.parse(body)['remote-user'], JSON.parse(body)['x-groups']],
      ['ann', 'a, b'],
    );
    assert.doesNotMatch(body, /forged|x-other/);
    assert.equal(app.seen.splice(0).at(-1), 'POST //./%61%2Fb?q=%61');
    const { url, method, headers = {} } = login.questions.at(-1) ?? {};
    const told = ['method', 'proto', 'host', 'uri'].map((name) => headers[`x-forwarded-${name}`]);
    assert.deepEqual([method, url, headers.host], ['GET', '/verify?x=1', 'login.test']);
    assert.deepEqual(told, ['POST', 'https', 'a.test', '/a%2Fb?q=%61']);
    assert.doesNotMatch(JSON.stringify(headers), /forged|content-length/);
  }
  // The questions share connections, and each must get its own answer.
  const users = Array.from(
    { length: 100 },
    (_, at) => ['ann', 'nobody', 'long', 'dropped'][at % 4],
  );
  const answers = await Promise.all(users.map((user = '') => edge.who('a.test/', as(user))));
  assert.deepEqual(
    answers,
    users.map((_, at) => ['app', 302, 401, 503][at % 4]),
  );
  app.seen.length = 0;
  const hopping = { headers: { cookie: 'as=ann', connection: 'remote-user' } };
  const { connection = '' } = JSON.parse((await edge.call('a.test/', hopping)).body);
  assert.doesNotMatch(connection, /remote/);
  assert.equal(await (await edge.webSocket(t, 'a.test', 'Cookie: as=ann\r\n'))('echo'), 'echo');

  await edge.proxy.close();
  assert.equal(await edge.who('a.test/', as('ann')), 'app');
  await edge.restartDaemon();
  const [port = 0] = await freePorts(1);
  const logins: [EdgeRoute[], number | string][] = [
    [[], 503],
    [[routeWith('*.test', login.backend)], 503],
    [[routeWith('login.test/verify', login.backend), routeWith('login.test', app.backend)], 503],
    [
      [routeWith('login.test/verify', login.backend), routeWith('login.test', app.backend, asking)],
      'app',
    ],
    [[routeWith('login.test', { ...login.backend, port })], 503],
    [[routeWith('login.test', login.backend, asking)], 503],
    [[routeWith('login.test', login.backend, { allow: ['192.0.2.0/24'] })], 403],
    [[routeWith('login.test', login.backend, { denyPaths: ['/verify'] })], 404],
  ];
  for (const [routes, status] of logins) {
    await edge.proxy.apply(serving([site, ...routes]));
    assert.equal(await edge.who('a.test/', as('ann')), status);
  }
});

test('limit: more requests → 429 for this client of this service', async (t) => {
  const [edge, app, other] = await Promise.all([
    Edge.open(t),
    startApp(t, 'app'),
    startApp(t, 'b'),
  ]);
  const options = { limit: 4, isLimitPerMinute: true };
  await edge.proxy.apply(
    serving([
      routeWith('a.test', app.backend, options),
      routeWith('b.test', other.backend, { limit: 1 }),
    ]),
  );
  for (const localAddress of ['127.0.0.2', '127.0.0.3', '::1']) {
    const statuses = [];
    for (let at = 0; at < 4; at += 1) statuses.push(await edge.who('a.test/', { localAddress }));
    assert.deepEqual(statuses, ['app', 'app', 'app', 'app']);
    const more = await Promise.all([1, 2, 3].map(() => edge.call2('a.test/', { localAddress })));
    assert.equal(more.find(({ status }) => status === 429)?.headers['retry-after'], '60');
    assert.equal(await edge.who('b.test/', { localAddress }), 'b');
  }
  const burst = await Promise.all(Array.from({ length: 40 }, () => edge.who('b.test/')));
  assert.ok(burst.filter((one) => one === 'b').length >= 10);
  assert.deepEqual(new Set(burst), new Set(['b', 429]));
});

test(
  'changes, previews and reloads: every permitted request passes, and no other',
  long,
  async (t) => {
    const [edge, app, open, login] = await Promise.all([
      Edge.open(t),
      startApp(t, 'app'),
      startApp(t, 'open'),
      startLogin(t),
    ]);
    const variants: Partial<RouteOptions>[] = [
      { users: usersOf('app', { ann: 'pw' }) },
      { users: usersOf('app', { bob: 'pw', ann: 'pw' }), compress: true, limit: 1_000_000 },
      { allow: ['127.0.0.2/32'], headers: { Server: 'a' } },
      { ...asking, denyPaths: ['/x'] },
      { allow: ['127.0.0.2/31'], ...asking, authHeaders: ['remote-user'] },
    ];
    const other = routeWith('login.test', login.backend);
    const stateAt = (step: number): ReturnType<typeof serving> => {
      const route = routeWith('a.test', { ...app.backend, isPreview: true }, variants[step % 5]);
      const trustedProxies = [`192.0.2.${Math.floor(step / 4)}`];
      return serving([{ ...route, previewToken: step % 2 ? 'token' : '' }, other], {
        trustedProxies,
      });
    };
    await edge.proxy.apply(serving([routeWith('a.test', open.backend), other]));
    const preview = { 'shoal-preview': 'token' };
    const strangers = keepAsking(
      () => edge.who('a.test/stranger'),
      () => edge.who('a.test/stranger', { headers: preview }),
    );
    await edge.proxy.apply(stateAt(0));
    const headers = { ...basic('ann:pw'), cookie: 'as=ann' };
    const members = keepAsking(
      () => edge.who('a.test/', { localAddress: '127.0.0.2', headers }),
      () => edge.who('a.test/', { localAddress: '127.0.0.2', headers: { ...headers, ...preview } }),
    );
    for (let step = 1; step <= 10; step += 1) await edge.proxy.apply(stateAt(step));
    assert.deepEqual(await members(), new Set(['app']));
    await edge.proxy.apply(serving([routeWith('a.test', open.backend), other]));
    assert.ok((await strangers()).has(401));
    assert.deepEqual(new Set(app.seen), new Set(['GET /']));
    assert.ok(edge.reloads >= 3);
  },
);

test('a request waits for its login while its preview and its options go → it is served', async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const login = await startApp(t, 'login');
  const options = { authHost: 'login.test', authPath: '/hold', strip: true };
  const route = routeWith('a.test/app', { ...app.backend, isPreview: true }, options);
  await edge.proxy.apply(
    serving([{ ...route, previewToken: 'token' }, routeWith('login.test', login.backend)]),
  );
  const answer = edge.who('a.test/app/x', { headers: { 'shoal-preview': 'token' } });
  const admit = await login.held();
  await edge.proxy.apply(serving([routeWith('a.test/app', app.backend)]));
  admit();
  assert.equal(await answer, 'app');
  assert.deepEqual([app.seen, edge.reloads], [['GET /x'], 0]);
});

test('a protection that cannot be written → the route closes, and the others serve', async (t) => {
  const [edge, app, other] = await Promise.all([
    Edge.open(t),
    startApp(t, 'app'),
    startApp(t, 'b'),
  ]);
  const kept = routeWith('b.test', other.backend, { allow: ['127.0.0.1/32'] });
  await edge.proxy.apply(serving([routeWith('a.test', app.backend), kept]));
  mkdirSync(join(edge.directory, 'prefixes.map.new'));
  const guarded = routeWith('a.test', app.backend, { allow: ['192.0.2.0/24'] });
  await assert.rejects(edge.proxy.apply(serving([guarded, kept])), /cannot be managed/);
  assert.deepEqual([await edge.who('a.test/'), await edge.who('b.test/')], [503, 'b']);
});

test(
  'new passwords for one of 200 services → through the socket; for all → one reload',
  long,
  async (t) => {
    const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
    const routesWith = (password: string): EdgeRoute[] => {
      const passwords = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [at, password]));
      return Array.from({ length: 200 }, (_, at) =>
        routeWith(
          `${at}.test`,
          { ...app.backend, taskId: `s${at}` },
          { users: usersOf(`s${at}`, passwords) },
        ),
      );
    };
    const answers = (host: string): Promise<unknown[]> =>
      Promise.all(['7:old', '7:new'].map((one) => edge.who(`${host}/`, { headers: basic(one) })));
    const [before, after] = [routesWith('old'), routesWith('new')];
    await edge.proxy.apply(serving(before));
    await edge.proxy.apply(serving([...after.slice(0, 1), ...before.slice(1)]));
    assert.deepEqual([await answers('0.test'), edge.reloads], [[401, 'app'], 0]);
    await edge.proxy.apply(serving(after));
    assert.deepEqual([await answers('199.test'), edge.reloads], [[401, 'app'], 1]);
  },
);
