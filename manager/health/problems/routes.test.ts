import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Labels } from '#model/settings/table';
import { type BackendFault, BackendFaultKind } from '#proto/gen/shoal';
import { AcmeProgress, Annotations } from '#proto/gen/swarm';
import { judgeRoutes } from './routes.ts';
import { bad, good, host, started } from './testing/site.ts';

test('route problems: a slow first start → none; no task can start, or a rival has the host → down', async (t) => {
  const site = await started(t);
  site.behave = () => 'slow';
  await site.deploy('slow', 1, 'slow.test');
  await site.serve(120);
  assert.deepEqual([...site.seen], []);
  site.behave = ({ serviceId }) => (serviceId === 'broken' ? 'rejects' : 'healthy');
  await site.deploy('broken', 1, 'broken.test');
  await site.deploy('rival', 1, host);
  await site.serve(60);
  const down = site.problems.filter(({ kind }) => kind === 'route-down');
  assert.deepEqual(down.map(({ serviceId, rootId }) => `${serviceId} ${rootId}`).sort(), [
    'broken tasks/broken',
    'rival ',
  ]);
});

test('route problems: tasks fail the probe of a node → named, and not counted as ready', async (t) => {
  const site = await started(t);
  const faults = (kind: BackendFaultKind): BackendFault[] =>
    site.running('web').map(({ id }) => ({ taskId: id, port: 80, kind }));
  site.faults = faults(BackendFaultKind.SILENT).slice(1);
  await site.serve(14, good);
  assert.deepEqual([site.list, site.route.readyBackends], [['warning route-hangs'], 1]);
  assert.match(site.route.error, /^task web\.\d on n1: port 80 .* answers nothing; the other/);
  site.faults = faults(BackendFaultKind.TLS);
  await site.serve(14, bad);
  assert.deepEqual([site.list, site.route.readyBackends], [['critical route-errors'], 0]);
  assert.match(site.route.error, /and 1 more: port 80 expects HTTPS/);
  await site.updateService('web', { image: 'next' });
  await site.serve(90, good);
  assert.deepEqual(site.list, []);
});

test('route problems: sound routes with traffic → no task is read', async (t) => {
  const site = await started(t);
  await site.serve(10, good);
  const { view } = site.store;
  const reads = t.mock.method(view.task, 'where');
  assert.deepEqual(
    judgeRoutes({ view, nowMs: site.clock.now(), edge: site.edge, leadsForMs: 0 }, new Set()),
    [],
  );
  assert.equal(reads.mock.callCount(), 0);
});

const closures: readonly (readonly [string, Labels, RegExp])[] = [
  [
    'an invalid label',
    { 'shoal.route.allow': 'office' },
    /^closed: "office" is not .*route\.allow/,
  ],
  ['a misspelt label', { 'shoal.route.user': 'staff' }, /did you mean shoal\.route\.users/],
  [
    'no secret with users',
    { 'shoal.route.users': 'staff' },
    /^closed: secret staff does not exist/,
  ],
  [
    'a login without a route',
    { 'shoal.route.auth': 'id.test/ask?a' },
    /id\.test\/ask has no route /,
  ],
];
for (const [situation, labels, cause] of closures) {
  test(`route problems: ${situation} → closed, with the cause in both lists`, async (t) => {
    const site = await started(t);
    await site.label(labels);
    await site.serve(20);
    assert.deepEqual(site.list, ['critical route-closed']);
    assert.match(site.route.error, cause);
    assert.equal(site.problems[0]?.cause, site.route.error);
    await site.label({ 'shoal.route.limit': '9/s', 'shoal.route.log': 'false' });
    await site.serve(20);
    assert.deepEqual([site.list, site.route.error, site.route.options], [[], '', ['limit']]);
  });
}

test('route problems: a login below an open route → closed, because that would stand in', async (t) => {
  const site = await started(t);
  await site.deploy('other', 1, 'z.id.test');
  await site.deploy('login', 1, 'z.id.test/ask');
  await site.label({ 'shoal.route.auth': 'z.id.test/ask' });
  await site.serve(20);
  assert.match(site.route.error, /lies below an open route, and needs a host of its own$/);
});

test('route problems: the login service has no task → closed; a route for another path is none', async (t) => {
  const site = await started(t);
  await site.deploy('other', 1, 'z.id.test/ask-me');
  await site.deploy('login', 0, 'z.id.test/ask');
  await site.label({ 'shoal.route.auth': 'z.id.test/ask/now' });
  await site.serve(20);
  assert.deepEqual(site.list, ['critical route-closed']);
  assert.match(site.route.error, /login service z\.id\.test\/ask\/now has no ready task$/);
  await site.updateService('login', { replicas: 1 });
  await site.serve(30);
  assert.deepEqual([site.list, site.route.error], [[], '']);
});

test('route problems: only a fallback → none for its certificate; others name it in words', async (t) => {
  const site = await started(t);
  await site.label({ 'shoal.route': '', 'shoal.route.fallback': 'true' });
  await site.serve(30);
  assert.deepEqual([site.list, site.route.error, site.route.readyBackends], [[], '', 2]);
  site.behave = () => 'rejects';
  for (const replicas of [0, 2]) {
    await site.updateService('web', { replicas });
    await site.serve(60);
  }
  const ofRoutes = site.problems.filter(({ kind }) => kind === 'route-down');
  const names = ofRoutes.map(({ objectName }) => objectName).sort();
  assert.deepEqual(names, ['fallback (HTTP)', 'fallback (HTTPS)']);
});

test('route problems: a host waits behind the fallback → shown at once, and a warning if it lasts', async (t) => {
  const site = await started(t);
  const annotations = Annotations.create({
    name: 'proxy',
    labels: { 'shoal.route.fallback': 'true' },
  });
  await site.createService('proxy', { replicas: 1, spec: { annotations } });
  await site.certify(80, { move: { paths: [] }, acme: AcmeProgress.create() });
  await site.run(600_000, 30_000);
  const route = site.routes.find((one) => one.host === host);
  assert.equal(route?.error, 'waits behind the fallback: its certificate has not been issued yet');
  assert.equal(route?.isWaiting, true);
  assert.deepEqual(site.list, []);
  await site.run(600_000, 30_000);
  assert.deepEqual(site.list, ['warning route-waits']);
});
