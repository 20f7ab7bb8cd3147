import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import type { Labels } from '#model/settings/table';
import {
  NodeDescription,
  type Service,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { Site, serviceOf, type Visitor } from '../../access/testing/site.ts';
import type { FakeBackend } from '../../testing/fake-backend.ts';
import type { Loose } from '../../testing/harness.ts';

const line = 'POST /shoal/v1/routes/move';
let site: Site;
let store: FakeBackend['store'];
let admin: Visitor;

async function setUp(): Promise<void> {
  site = await Site.start();
  ({ store } = site.api.backend);
  admin = await site.user('ada', 'admin');
  const description = NodeDescription.create({ level: ownLevel, edge: { haproxyVersion: '2.6' } });
  await store.update((tx) => {
    for (const node of tx.node.all()) tx.update('node', { ...node, description });
  });
}

/** `name` is `STACK_NAME`. */
function specOf(name: string, labels: Labels): Loose {
  const spec = serviceOf(...(name.split('_') as [string, string]));
  return { ...spec, Labels: { ...spec.Labels, ...labels } };
}

function run(name: string, routes?: string, labels: Labels = {}): Promise<string> {
  return site.run(specOf(name, routes ? { 'shoal.route': routes, ...labels } : labels));
}

function service(name: string): Service {
  return must(store.view.service.where('name', name)[0], 'the test created it');
}

function routeLabels(name: string): Labels {
  const labels = Object.entries(service(name).spec?.annotations?.labels ?? {});
  return Object.fromEntries(labels.filter(([label]) => label.startsWith('shoal.')));
}

describe('route move', () => {
  beforeEach(setUp);
  afterEach(() => site.stop());

  test('a host to another stack → all its paths and the tasks, in one commit', async () => {
    await run('old_web', 'A.test:81,b.test:81');
    await run('old_api', 'a.test/api', { 'shoal.route.drain': '20s' });
    const taskId = await run('new_web');
    const commits: string[][] = [];
    store.watch(({ changes }) => void commits.push(changes.map(({ table }) => table)));
    const { Moved } = await admin.ok(line, { Route: 'a.test', Service: 'new_web', Port: 8000 });
    assert.deepEqual(Moved.map(({ From }: Loose) => From).sort(), ['old_api', 'old_web']);
    assert.deepEqual(
      commits.map((tables) => tables.filter((table) => table !== 'resource').sort()),
      [['service', 'service', 'service', 'task']],
    );
    assert.deepEqual(store.view.task.get(taskId)?.routePorts, {
      'a.test': 8000,
      'a.test/api': 8000,
    });
    assert.deepEqual(routeLabels('old_web'), { 'shoal.route': 'b.test:81' });
    assert.deepEqual(routeLabels('old_api'), {});
  });

  test('within a stack → only that route, to the port of the others', async () => {
    await run('shop_web', 'a.test,a.test/api');
    await run('shop_next', 'next.test:9000');
    await admin.ok(line, { Route: 'a.test', Service: 'shop_next' });
    assert.deepEqual(routeLabels('shop_web'), { 'shoal.route': 'a.test/api' });
    assert.deepEqual(routeLabels('shop_next'), { 'shoal.route': 'next.test:9000,a.test:9000' });
  });

  test('a wildcard to another stack → the names below it go along', async () => {
    await run('old_web', '*.a.test,www.a.test,a.test');
    await run('new_web');
    const one = { Route: 'www.a.test', Service: 'new_web' };
    await admin.refused(400, /shoal route move \*\.a\.test new_web/, line, one);
    await admin.ok(line, { ...one, Route: '*.a.test' });
    assert.deepEqual(routeLabels('old_web'), { 'shoal.route': 'a.test' });
  });
});

describe('route move, refused', () => {
  beforeEach(setUp);
  afterEach(() => site.stop());

  test('it cannot be done → the reason, and no service changes', async () => {
    await run('old_web', 'a.test,a.test/api');
    await run('new_web', 'new.test');
    await run('new_busy');
    await site.post('/services/create', specOf('new_idle', {}));
    const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.UPDATING });
    await store.update((tx) => tx.update('service', { ...service('new_busy'), updateStatus }));
    const before = store.view.service.all();
    const cases: readonly (readonly [number, RegExp, string, string, number?])[] = [
      [400, /belongs to stack old.*route move a\.test new_web/, 'a.test/api', 'new_web'],
      [400, /new_idle: it has no running task/, 'a.test', 'new_idle'],
      [400, /while service new_busy is being updated/, 'a.test', 'new_busy'],
      [404, /no service has route c\.test/, 'c.test', 'new_web'],
      [404, /service none not found/, 'a.test', 'none'],
      [400, /name the service/, 'a.test', ''],
      [409, /has route new\.test already/, 'new.test', 'new_web'],
      [400, /write a\.test SERVICE:81/, 'a.test:81', 'new_web'],
      [400, /is not a route/, 'https://a.test', 'new_web'],
      [400, /port 70000 is not a number/, 'a.test', 'new_web', 70_000],
    ];
    for (const [status, reason, Route, Service, Port] of cases) {
      await admin.refused(status, reason, line, { Route, Service, Port });
    }
    assert.deepEqual(store.view.service.all(), before);
  });

  test('an operator → needs both stacks, and services that they may change', async () => {
    await run('old_web', 'a.test');
    await run('new_web');
    const Mounts = [{ Type: 'bind', Source: '/srv', Target: '/m' }];
    const bound = serviceOf('old', 'bound', { Mounts });
    await site.run({ ...bound, Labels: { ...bound.Labels, 'shoal.route': 'b.test' } });
    const body = { Route: 'a.test', Service: 'new_web' };
    await (await site.user('nina', 'operator', ['new'])).refused(404, /no service has/, line, body);
    await (await site.user('otto', 'operator', ['old'])).refused(404, /not found/, line, body);
    const both = await site.user('bea', 'operator', ['old', 'new']);
    await both.refused(403, /update service old_bound/, line, { ...body, Route: 'b.test' });
    await both.ok(line, body);
    assert.deepEqual(routeLabels('new_web'), { 'shoal.route': 'a.test:80' });
  });
});

describe('route move, with protections', () => {
  beforeEach(setUp);
  afterEach(() => site.stop());
  const guards = {
    'shoal.route.allow': '192.0.2.0/24',
    'shoal.route.auth': 'id.test/ask',
    'shoal.route.auth-headers': 'Remote-User',
  };
  const body = { Route: 'a.test', Service: 'new_web' };

  test('the new service has no routes → it gets them, but not the protocol', async () => {
    const kept = { ...guards, 'shoal.route.log': 'true' };
    await run('old_web', 'a.test', { ...kept, 'shoal.route.protocol': 'h2c' });
    await run('new_web');
    assert.deepEqual((await admin.ok(line, body)).CopiedLabels, Object.keys(kept));
    assert.deepEqual(routeLabels('new_web'), { 'shoal.route': 'a.test:80', ...kept });
    assert.deepEqual(routeLabels('old_web'), {});
  });

  test("the route is another service's login → refused, unless forced", async () => {
    await run('old_login', 'id.test');
    await run('tool_web', 'a.test', guards);
    await run('new_web');
    const login = { ...body, Route: 'id.test' };
    await admin.refused(400, /id\.test is the login of service tool_web/, line, login);
    await admin.ok(line, { ...login, Force: true });
  });

  test('the new service has other ones → refused, unless forced', async () => {
    await run('old_web', 'a.test', guards);
    await run('new_web', 'b.test', { ...guards, 'shoal.route.allow': '0.0.0.0/0' });
    await admin.refused(
      400,
      /lose shoal\.route\.allow=192\.0\.2\.0\/24 of service old_web/,
      line,
      body,
    );
    await admin.ok(line, { ...body, Force: true });
    assert.equal(routeLabels('new_web')['shoal.route.allow'], '0.0.0.0/0');
  });
});
