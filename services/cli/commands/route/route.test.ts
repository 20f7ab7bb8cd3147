import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { rootCertificates } from 'node:tls';
import { derOf, dersOf } from '#lib/tls/pem';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { RouteJson } from '#services/shared/api-types/edge';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { prettyRoutes } from '../../output/pretty-release.ts';
import { type Answers, type Outcome, shoal } from '../../testing/shoal.ts';

const shop: RouteJson = {
  Host: 'shop.example.com',
  Path: '',
  Port: 8080,
  ServiceID: 'id1',
  ServiceName: 'web',
  Stack: '',
  ReadyBackends: 2,
  DesiredBackends: 3,
  Certificate: { Issuer: 'swarm', NotAfter: '2026-01-11T00:00:00Z' },
  Traffic: [12, 0.5].map((rate) => ({
    Revision: 1,
    Canary: false,
    RequestsPerSecond: rate,
    ErrorsPerSecond: 0.25,
    MeanLatencyMs: 3,
  })),
};
const longError = 'the certificate cannot be ordered, because the name points to 192.0.2.7';
const api: RouteJson = {
  ...shop,
  Path: '/api',
  ServiceID: 'id2',
  Certificate: { Issuer: 'secret', Source: 'tls', NotAfter: '2025-12-29T00:00:00Z' },
  Error: longError,
};
const Nodes = [
  { Hostname: 'm1' },
  ...['w1', 'w2'].map((Hostname) => ({ Hostname, Problem: 'no HAProxy' })),
];
const listing: Answers = { 'GET /shoal/v1/routes': { body: { Routes: [shop, api], Nodes } } };

function run(line: string, answers: Answers = listing): Promise<Outcome> {
  return shoal(line.split(' '), { answers });
}

test('route move: SERVICE:PORT → sent apart; each moved route is printed', async () => {
  const Moved = ['a.test', 'a.test/api'].map((Route) => ({ Route, From: 'old' }));
  const body = { ServiceName: 'web', Port: 81, Moved, CopiedLabels: [], Warnings: [] };
  const answers = { 'POST /shoal/v1/routes/move': { body } };
  const { out, seen } = await run('route move a.test web:81', answers);
  assert.deepEqual(seen[0]?.body, { Route: 'a.test', Service: 'web', Port: 81, Force: false });
  assert.equal(out, 'a.test moved from old to web:81\na.test/api moved from old to web:81\n');
  assert.match((await run('route move a.test web:http', answers)).err, /write SERVICE\[:PORT\]/);
});

describe('route ls', () => {
  test('a table → expiry in words; whole errors and problems of nodes below it', async () => {
    const { out, err } = await run('route ls');
    assert.deepEqual(
      out.split('\n', 3).map((line) => line.trim().split(/ {2,}/).slice(0, 6).join('|')),
      [
        'ROUTE|SERVICE|PORT|BACKENDS|CERTIFICATE|EXPIRES',
        'shop.example.com|web|8080|2/3|swarm|in 10 days',
        'shop.example.com/api|web|8080|2/3|secret (tls)|3 days ago',
      ],
    );
    assert.equal(err, `shop.example.com/api: ${longError}\nnodes w1, w2: no HAProxy\n`);
  });

  test('options and a fallback → a further column, and words for its hosts', async () => {
    const { Certificate: _, ...bare } = shop;
    const Routes = [
      { ...bare, Host: '*:443' },
      { ...shop, Options: ['allow', 'users'] },
    ];
    const answers = { 'GET /shoal/v1/routes': { body: { Routes, Nodes: [] } } };
    const { out } = await run('route ls', answers);
    assert.match(
      out,
      /OPTIONS.*\nfallback \(HTTPS\) .* its own +gets all other hosts.*\n.* allow, users/,
    );
    assert.doesNotMatch((await run('route ls')).out, /OPTIONS/);
  });

  test('-q, a template and a filter → as in other lists', async () => {
    const quiet = await run('route ls -q -f error=true');
    assert.deepEqual([quiet.out, quiet.err], ['shop.example.com\nshop.example.com/api\n', '']);
    assert.equal(quiet.seen[0]?.request, 'GET /shoal/v1/routes?filters={"error":{"true":true}}');
    const { out } = await run('route ls --format {{.Requests}},{{.Errors}},{{.Error}}');
    assert.equal(out, `13,0.5,\n13,0.5,${longError}\n`);
  });

  test('a daemon without routes, or a swarm without an authority → each its own error', async () => {
    const missing = (message: string): Answers => ({
      'GET /shoal/v1/routes/ca': { status: 404, body: { message } },
    });
    assert.match((await run('route ca', missing('page not found'))).err, /is not Shoal/);
    assert.match((await run('route ca', missing('no route yet'))).err, /no route yet/);
  });

  test('ca --renew → prints the new root', async () => {
    const request = 'POST /shoal/v1/routes/ca/renew';
    const { out } = await run('route ca --renew', { [request]: { body: { Certificate: 'PEM' } } });
    assert.equal(out, 'PEM\n');
  });
});

async function updated(Labels: object, flags: string): Promise<[ServiceSpecJson, string]> {
  const Spec = { Name: 'web', Labels, TaskTemplate: { ContainerSpec: { Image: 'app' } } };
  const { seen, err } = await run(`service update -dq ${flags} web`, {
    'GET /services/web': { body: { ID: 'id1', Version: { Index: 7 }, Spec } },
    'POST /services/id1/update': { body: {} },
  });
  return [seen[1]?.body as ServiceSpecJson, err];
}

describe('flags of routes and releases', () => {
  test('--route → the id on standard output, and its own address on standard error', async () => {
    const { out, err } = await run('service create -d --no-resolve-image --route a.test app', {
      ...listing,
      'POST /services/create': { body: { ID: 'id1' } },
    });
    assert.equal(out, 'id1\n');
    assert.match(err, /^web is at https:\/\/shop\.example\.com\n.*"shoal route ca".*\n$/);
  });

  test('inspect --pretty → each option on one line, and the fallback', () => {
    const Labels = {
      'shoal.route': 'a.test',
      'shoal.route.users': 'staff',
      'shoal.route.deny-paths': '/admin',
      'shoal.route.headers': 'Server:\nX-Frame-Options: DENY\n',
      'shoal.route.fallback': '8080,8443',
    };
    const text = prettyRoutes({ Spec: { Labels } } as unknown as ServiceJson);
    assert.match(
      text,
      /Deny paths: +\/admin\n Users: +secret staff\n Headers: +Server: \| X-Frame-Options: DENY\n/,
    );
    assert.match(text, /\nFallback: .*HTTP on port 8080, HTTPS on 8443\n$/);
  });

  test('--route behind a fallback → says that it waits, and names no address', async () => {
    const Routes = [
      { ...shop, Error: 'waits behind the fallback: it has no ready task', Waiting: true },
    ];
    const { err } = await run('service create -d --no-resolve-image --route a.test app', {
      'GET /shoal/v1/routes': { body: { Routes, Nodes } },
      'POST /services/create': { body: { ID: 'id1' } },
    });
    assert.match(err, /^shop\.example\.com waits behind the fallback: .*\n"shoal route ls".*\n$/);
  });

  test('--route-add and --route-rm → by host and path, in any spelling', async () => {
    const before = { 'shoal.route': 'a.test:80, a.test/api:81,b.test,not_valid!' };
    const cases = [
      ['--route-add A.test.:90', 'a.test/api:81,b.test,not_valid!,A.test.:90'],
      ['--route-rm a.test/api/ --route-rm not_valid!', 'a.test:80,b.test'],
      ['--route-rm a.test:1,B.test --route-add c.test', 'a.test/api:81,not_valid!,c.test'],
    ] as const;
    for (const [flags, after] of cases) {
      const [spec, err] = await updated(before, flags);
      assert.deepEqual([spec.Labels, err], [{ 'shoal.route': after }, ''], flags);
    }
    assert.match((await updated(before, '--route-rm c.test'))[1], /has no such entry/);
    assert.match((await updated(before, '--route-add ,'))[1], /a route is empty/);
  });

  test('the last route, or the release, is removed → so are the settings that need it', async () => {
    const routed = { 'shoal.route': 'a.test', 'shoal.route.drain': '1m' };
    const released = { 'shoal.release': 'blue-green', 'shoal.release.keep': '1m' };
    const both = { ...routed, ...released };
    assert.deepEqual((await updated(both, '--route-rm a.test'))[0].Labels, released);
    assert.deepEqual((await updated(both, '--release none'))[0].Labels, routed);
  });

  test('an update flag without an order → no order is sent if there are routes', async () => {
    const orderOf = async (flags: string): Promise<unknown> =>
      (await updated({}, `--update-delay 1s${flags}`))[0].UpdateConfig?.Order;
    assert.equal(await orderOf(''), 'stop-first');
    assert.equal(await orderOf(' --route-add a.test'), undefined);
    assert.equal(await orderOf(' --route-add a.test --update-order stop-first'), 'stop-first');
  });

  test('--acme-ca → only the certificates of the file, in any encoding', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-ca-'));
    t.after(() => rm(folder, { recursive: true }));
    const send = async (content: string | Buffer): Promise<{ sent: string; err: string }> => {
      await writeFile(join(folder, 'ca'), content);
      const { seen, err } = await run(`swarm update --acme-ca ${join(folder, 'ca')}`, {
        'GET /swarm': { body: { Version: { Index: 1 }, Spec: {} } },
        'POST /swarm/update': {},
      });
      const body = seen[1]?.body as ServiceSpecJson | undefined;
      return { sent: body?.Labels?.['shoal.acme.ca'] ?? '', err };
    };
    const [root = '', other = ''] = rootCertificates;
    const der = derOf('CERTIFICATE', root);
    const windows = `\uFEFF${root.replaceAll('\n', '\r\n')}`;
    const key = '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n';
    const { sent } = await send(root);
    assert.deepEqual(dersOf('CERTIFICATE', sent), [der]);
    for (const content of [
      der,
      windows,
      Buffer.from(windows, 'utf16le'),
      `# root\n${key}${root}`,
    ]) {
      assert.deepEqual(await send(content), { sent, err: '' });
    }
    assert.match((await send(key)).err, /has no certificate/);
    assert.match((await send(`${root}\n${other.slice(0, 200)}`)).err, /is cut off or damaged/);
  });
});
