/**
 * Tries each role on each route, over TLS. The result is testdata/rights.txt; after a change of a
 * role, run this test with UPDATE_RIGHTS=1 and review the difference.
 */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import type { Route } from '../http/router.ts';
import { routeTable as routes } from '../routes/table.ts';
import { type Result, Site, serviceOf, Visitor } from './testing/site.ts';

let site: Site;
let backend: Site['api']['backend'];
let taskId: string;
let viewer: Visitor;

const keyOf = ({ verb, pattern }: Route): string => `${verb} ${pattern}`;
const upgrade = { connection: 'Upgrade', upgrade: 'tcp' };
const validBody = { ...serviceOf('bank', 'app'), Cmd: ['id'], Data: 'eQ==' };

async function attempt(
  visitor: Visitor,
  route: Route,
  object: string,
  body: unknown,
): Promise<Result> {
  const version = backend.store.view.service.all()[0]?.meta?.version?.index;
  const query = `version=${version}&stdout=1&path=/&replace=1&to=1&port=1`;
  const line = `${keyOf(route)
    .replace('{revision}', '1')
    .replace(/\{.*?\}/g, object)}?${query}`;
  const headers = route.upgradable ? upgrade : {};
  const response = await visitor.open(line, route.verb === 'POST' ? body : undefined, headers);
  const status = response.statusCode ?? 0;
  if (status >= 400 || !/\/(events|overview|stats|logs|attach|ws|wait)$/.test(route.pattern)) {
    return { status, text: await text(response) };
  }
  response.socket.destroy();
  return { status, text: '' };
}

/** The name and the ids by which the route finds an object of the stack `bank`. */
function namesFor({ pattern }: Route): readonly string[] {
  if (!pattern.includes('{')) return [''];
  const { service, network, secret, config } = backend.store.view;
  const container = { all: () => backend.runtime.containerFacts };
  const ids = Object.entries({ service, network, secret, config, container })
    .filter(([kind]) => pattern.includes(`/${kind}s/`))
    .flatMap(([, table]) => table.all().map(({ id }) => id));
  return ['bank_app', ...ids, ...(/tasks|v1\/services/.test(pattern) ? [taskId] : [])];
}

function state(): unknown {
  const { view } = backend.store;
  const tables = [view.service, view.network, view.secret, view.config, view.node, view.cluster];
  return [
    ...tables.map((table) => table.all()),
    view.resource.all(),
    backend.runtime.containerFacts,
    backend.runtime.imageFacts,
  ];
}

describe('rights', () => {
  before(async () => {
    site = await Site.start();
    backend = site.api.backend;
    taskId = await site.deploy('bank');
    viewer = await site.user('vic', 'viewer');
    // The first reader of the root makes the authority for routes, whatever the role.
    await site.api.get('/shoal/v1/routes/ca');
  });
  after(() => site.stop());

  test('no certificate: pages, streams and upgrades → 401', async () => {
    const stranger = new Visitor({ ca: viewer.options.ca, port: viewer.options.port });
    // Each costs a handshake, and the gate refuses before it looks at the path.
    for (const route of routes.filter((each) => /_ping|dashboard|events|exec/.test(each.pattern))) {
      assert.equal((await attempt(stranger, route, 'bank_app', {})).status, 401, keyOf(route));
    }
  });

  test('viewer: any route → no change, no token, no key', async () => {
    const before = state();
    for (const route of routes) {
      const result = await attempt(viewer, route, 'bank_app', validBody);
      if (route.verb !== 'GET') assert.equal(result.status, 403, keyOf(route));
      assert.doesNotMatch(result.text, /SWMTKN|SWMKEY|PRIVATE KEY/, keyOf(route));
    }
    assert.deepEqual(state(), before);
  });

  test('operator of another stack: any route → no change, and none of its objects', async () => {
    const outsider = await site.user('otto', 'operator', ['shop']);
    const before = state();
    // Dry runs need an open run, and operations on volumes a leader. Both have their own tests.
    const open = routes.filter((each) => !/\{run\}|volume-operations\/\{id\}/.test(each.pattern));
    for (const route of open.filter((each) => each.role !== 'admin')) {
      for (const object of namesFor(route)) {
        const { status, text: body } = await attempt(outsider, route, object, validBody);
        const what = `${keyOf(route)} ${object}: ${status} ${body}`;
        if (status < 400) assert.ok(object === '' && !body.includes('bank'), what);
        else if (route.pattern.includes('{id}') && !body.includes('--nats-url')) {
          assert.ok([403, 404].includes(status), what);
        }
      }
    }
    assert.deepEqual(state(), before);
  });

  test('each role on each route → the reviewed table', async () => {
    const visitors = [viewer, await site.user('olga', 'operator'), await site.user('ana', 'admin')];
    const lines = ['viewer    operator  admin     route'];
    for (const route of [...routes].sort((a, b) =>
      a.pattern + a.verb < b.pattern + b.verb ? -1 : 1,
    )) {
      let line = '';
      for (const visitor of visitors) {
        const { status } = await attempt(visitor, route, 'missing', []);
        assert.notEqual(status, 401, keyOf(route));
        line += (status === 403 ? '-' : 'yes').padEnd(10);
      }
      lines.push(line + keyOf(route));
      if (!route.pattern.endsWith('rotate-ca')) continue;
      for (const [at, name] of ['vic', 'olga', 'ana'].entries()) {
        visitors[at] = await site.issue(`${name}/renew`, {});
      }
    }
    const file = join(import.meta.dirname, 'testdata', 'rights.txt');
    if (process.env.UPDATE_RIGHTS) await writeFile(file, `${lines.join('\n')}\n`);
    assert.deepEqual(lines, (await readFile(file, 'utf8')).trimEnd().split('\n'));
  });
});
