import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { beginDeployment } from '#manager/state/history/course';
import { listRevisions } from '#manager/state/history/revisions';
import { putRevision } from '#manager/state/history/storage';
import {
  BeginDeploymentRequest,
  DeploymentMark,
  NodeCondition,
  NodeStatus,
  NodeStatusState,
  UpdateConfig,
} from '#proto/gen/swarm';
import { bad, good, type Report, started } from './testing/site.ts';
import { changeNode } from './testing/watch.ts';

const breakages: readonly (readonly [string, (second: number) => Report, string])[] = [
  ['all requests fail', () => bad, 'route-errors'],
  ['a tenth of the requests fail', () => ({ ...good, errors: 2 }), 'route-errors'],
  ['a request every 4 s fails', (s) => (s % 4 ? {} : { requests: 1, errors: 1 }), 'route-errors'],
  ['clients give up', () => ({ abandoned: 4, waiting: 4 }), 'route-hangs'],
  ['requests find no task', () => ({ ...bad, revision: 0 }), 'route-errors'],
];
for (const [situation, report, kind] of breakages) {
  test(`route problems: ${situation} → listed within 28 s, also by route ls, until it is mended`, async (t) => {
    const site = await started(t);
    await site.serve(60, good);
    await site.serve(28, report);
    assert.deepEqual(site.list, [`critical ${kind}`]);
    const [first] = site.problems;
    assert.equal(site.route.error, first?.cause);
    await site.serve(90, report);
    assert.deepEqual(site.problems[0]?.since, first?.since);
    await site.serve(24, good);
    assert.deepEqual([site.list, site.route.error], [[], '']);
  });
}

const polls = { requests: 50, latencyMs: 50 * 50_000, waiting: 50 };
const harmless: readonly (readonly [string, (second: number) => Report])[] = [
  ['a single burst of 14 s', (s) => (s < 14 ? bad : good)],
  ['a burst and stray failures', (s) => (s < 14 ? bad : { ...good, errors: s % 40 ? 0 : 4 })],
  ['three updates take 2 s each', (s) => (s % 70 === 60 ? bad : good)],
  ['one request in a hundred fails', () => ({ requests: 100, errors: 1 })],
  ['long polls begin after quick answers', (s) => (s < 10 ? good : { waiting: 6 })],
  ['visitors leave their long polls', (s) => (s % 50 ? { abandoned: 1, waiting: 50 } : polls)],
  ['long polls of 50 s from the start', (s) => (s % 50 === 48 ? polls : { waiting: 50 })],
  ['slow answers after one quick one', (s) => (s ? { waiting: s < 60 ? 8 : 0 } : { requests: 1 })],
  ['one export takes minutes', (s) => (s < 10 ? good : { waiting: 1 })],
  ['open pages poll after they have loaded', (s) => ({ ...(s < 10 && good), waiting: 9 })],
];
for (const [situation, report] of harmless) {
  test(`route problems: ${situation} → none`, async (t) => {
    const site = await started(t);
    await site.serve(220, report);
    assert.deepEqual([...site.seen], []);
  });
}

for (const [burst, cycle] of [
  [10, 22],
  [14, 42],
  [16, 150],
] as const) {
  test(`route problems: errors for ${burst} of each ${cycle} s → one problem, also under a new leader, until a calm`, async (t) => {
    const site = await started(t);
    const report = (second: number): Report => (second % cycle < burst ? bad : good);
    await site.serve(300, good);
    await site.serve(4 * cycle, report);
    const [first] = site.problems;
    assert.match(first?.cause ?? '', /\d+% of the requests fail/);
    await site.lead(t);
    await site.serve(4 * cycle, report);
    await site.serve(10, good);
    assert.deepEqual(
      [site.list, site.problems[0]?.since],
      [['warning route-errors'], first?.since],
    );
    await site.serve(cycle + 60, good);
    assert.deepEqual(site.list, []);
  });
}

test('route problems: no requests, a new leader, or a node that does not report → the problem stays', async (t) => {
  const site = await started(t);
  await site.serve(30, bad);
  const { since } = must(site.problems[0], 'it is listed');
  await site.serve(120);
  await site.lead(t);
  await site.serve(120);
  site.unheard = ['n2'];
  await site.serve(60, good);
  assert.deepEqual(site.problems[0]?.since, since);
  site.unheard = [];
  await site.serve(30, good);
  assert.deepEqual(site.list, []);
});

test('route problems: requests fail after a completed update → the advice is its rollback', async (t) => {
  const site = await started(t);
  await site.updateService('web', { image: 'next' });
  await site.serve(20, good);
  await site.serve(90, bad);
  assert.equal(site.problems[0]?.command, 'shoal service rollback web');
  await site.store.update((tx) => {
    beginDeployment(
      tx,
      BeginDeploymentRequest.create({ stack: 'shop', number: 2 }),
      site.clock.now(),
    );
    const revision = must(listRevisions(tx, site.service('web')).at(-1), 'it has a spec');
    putRevision(tx, 'web', { ...revision, mark: DeploymentMark.create({ number: 2 }) });
  });
  await site.serve(90, bad);
  assert.equal(site.problems[0]?.command, 'shoal stack rollback shop');
});

test('route problems: a node is lost after an update → the advice is no rollback', async (t) => {
  const site = await started(t);
  await site.addNodes('n2');
  await site.updateService('web', { image: 'next' });
  await site.serve(20, good);
  await changeNode(site.store, 'n2', {
    status: NodeStatus.create({ state: NodeStatusState.DOWN }),
  });
  await site.serve(90, bad);
  assert.match(site.problems.find(({ kind }) => kind === 'route-errors')?.command ?? '', /logs/);
});

test('route problems: an update follows the last burst → the advice does not blame it', async (t) => {
  const site = await started(t);
  await site.serve(300, good);
  await site.serve(480, (second) => (second % 150 < 16 ? bad : good));
  await site.updateService('web', { image: 'next' });
  await site.serve(64, good);
  assert.match(site.problems[0]?.command ?? '', /service logs/);
});

for (const [name, kind] of [
  ['web', 'route-down'],
  ['db', 'route-errors'],
] as const) {
  test(`route problems: an update of ${name} hangs → listed within 90 s, with the task as the cause`, async (t) => {
    const site = await started(t);
    await site.deploy('db', 1);
    await site.updateService('web', { replicas: 1 });
    await site.serve(30, good);
    site.behave = () => 'slow';
    await site.updateService(name, { image: 'hangs', spec: { update: UpdateConfig.create() } });
    await site.serve(60, bad);
    assert.deepEqual([...site.seen], []);
    await site.serve(30, bad);
    assert.deepEqual(site.list, ['critical missing-replicas', `< critical ${kind}`]);
    assert.match(site.problems[0]?.cause ?? '', /^no task is ready; task \w+\.\d on n1: the /);
    assert.equal(site.problems[0]?.command, `shoal service rollback ${name}`);
    site.behave = () => 'healthy';
    await site.serve(30, good);
    assert.deepEqual(site.list, []);
  });
}

test('route problems: requests fail while a new database starts → its start is the cause within 90 s', async (t) => {
  const site = await started(t);
  site.behave = () => 'slow';
  await site.deploy('db', 1);
  await site.serve(90, bad);
  assert.deepEqual(site.list, ['critical missing-replicas', '< critical route-errors']);
});

test('route problems: requests fail on a full disk → they follow from that', async (t) => {
  const site = await started(t);
  const conditions = [NodeCondition.create({ type: 'disk-full', refusesTasks: true })];
  await site.describeNode({ conditions });
  await site.serve(30, bad);
  assert.deepEqual(site.list, ['critical disk-full', '< critical route-errors']);
});

test('route problems: a service is scaled to 0 → listed only if requests keep coming', async (t) => {
  const site = await started(t);
  await site.updateService('web', { replicas: 0 });
  await site.serve(120);
  assert.deepEqual([...site.seen], []);
  await site.serve(90, { ...bad, revision: 0 });
  assert.deepEqual(site.list, ['warning route-down']);
});

test('route problems: bursts, a pause, and then an outage → the cause says what holds now', async (t) => {
  const site = await started(t);
  await site.serve(120, (second) => (second % 30 < 10 ? bad : good));
  assert.match(site.problems[0]?.cause ?? '', /^in 4 bursts, .*; none fails at the moment$/);
  await site.serve(30, { abandoned: 4 });
  assert.match(site.problems[0]?.cause ?? '', /^\d+% of the requests get no answer/);
});

test('route problems: a disk fills long after requests began to fail → two causes', async (t) => {
  const site = await started(t);
  await site.serve(150, bad);
  const conditions = [NodeCondition.create({ type: 'disk-full', refusesTasks: true })];
  await site.describeNode({ conditions });
  await site.serve(30, bad);
  assert.deepEqual(site.list, ['critical route-errors', 'critical disk-full']);
});

test('route problems: errors while the database of the stack starts → none; if it fails, they follow from that', async (t) => {
  const site = await started(t);
  site.behave = ({ serviceId }) => (serviceId === 'db' ? 'slow' : 'healthy');
  await site.deploy('db', 1);
  await site.serve(60, bad);
  site.behave = () => 'healthy';
  await site.serve(2, bad);
  await site.serve(20, good);
  await site.updateService('web', { image: 'next' });
  await site.serve(60, good);
  assert.deepEqual([...site.seen], []);
  site.behave = () => 'rejects';
  await site.deploy('cache', 1);
  await site.serve(60, bad);
  assert.equal(site.problems.find(({ kind }) => kind === 'route-errors')?.rootId, 'tasks/cache');
});
