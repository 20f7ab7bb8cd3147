/** What the list of problems blames, and what it does not. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { msOfTimestamp } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  NodeCondition,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  Placement,
  type Problem,
  UpdateConfig,
} from '#proto/gen/swarm';
import { bad, good, host, type Report, started } from './testing/site.ts';
import { changeNode } from './testing/watch.ts';

type Site = Awaited<ReturnType<typeof started>>;

const fullDisk = [NodeCondition.create({ type: 'disk-full', refusesTasks: true })];
const stopFirst = { update: UpdateConfig.create() };

function ofRoute({ problems }: Site): Problem {
  const found = problems.find(({ objectType }) => objectType === 'route');
  return must(found, 'the route has a problem');
}

function secondsOf(site: Site): number {
  return (site.clock.now() - msOfTimestamp(ofRoute(site).since)) / 1_000;
}

/** A site whose requests have failed in bursts, with pauses so long that the problem lingers. */
async function afterBursts(t: TestContext): Promise<Site> {
  const site = await started(t);
  await site.serve(560, (second): Report => (second % 180 < 14 ? bad : good));
  await site.serve(60, good);
  return site;
}

test('causes: a disk fills while no request fails → the route is a warning, and stands alone', async (t) => {
  const site = await afterBursts(t);
  await site.describeNode({ conditions: fullDisk });
  await site.serve(60, good);
  assert.deepEqual(site.list, ['critical disk-full', 'warning route-errors']);
});

test('causes: requests wait for an update after earlier failures → nothing is critical', async (t) => {
  const site = await afterBursts(t);
  await site.updateService('web', { replicas: 1 });
  await site.serve(10, good);
  site.behave = () => 'slow';
  await site.updateService('web', { image: 'next', spec: stopFirst });
  await site.serve(24);
  assert.deepEqual([site.list, site.running('web')], [['warning route-errors'], []]);
});

test('causes: requests wait for the update that mends a bad release → no new outage', async (t) => {
  const site = await started(t);
  await site.updateService('web', { replicas: 1 });
  await site.serve(30, bad);
  await site.serve(12);
  site.behave = () => 'slow';
  await site.updateService('web', { image: 'next', spec: stopFirst });
  await site.serve(24);
  assert.deepEqual([site.list, ofRoute(site).isCalm], [['warning route-errors'], true]);
});

test('causes: a node is lost after bursts → the outage has its own start, root and end', async (t) => {
  const site = await afterBursts(t);
  const setState = (state: NodeStatusState): Promise<void> =>
    changeNode(site.store, 'n1', { status: NodeStatus.create({ state }) });
  await setState(NodeStatusState.DOWN);
  await site.serve(58, bad);
  assert.deepEqual([ofRoute(site).kind, ofRoute(site).rootId], ['route-down', 'node/n1']);
  assert.ok(secondsOf(site) <= 58, `it has lasted ${secondsOf(site)} s`);
  await site.serve(120, bad);
  await setState(NodeStatusState.READY);
  await site.serve(50, good);
  assert.deepEqual(site.list, []);
});

test('causes: all requests fail after bursts → the time counts from then', async (t) => {
  const site = await afterBursts(t);
  await site.serve(60, bad);
  assert.ok(Math.abs(secondsOf(site) - 60) <= 5, `it has lasted ${secondsOf(site)} s`);
});

test('causes: the disk of a dependency is full → a worker and the route follow from that', async (t) => {
  const site = await started(t);
  await site.addNodes('n2');
  const deploy = (name: string, nodeId: string, more = {}): Promise<void> => {
    const labels = { 'com.docker.stack.namespace': 'shop', ...more };
    const placement = Placement.create({ constraints: [`node.id==${nodeId}`] });
    const spec = { annotations: Annotations.create({ name, labels }) };
    return site.createService(name, { replicas: 1, spec, task: { placement } });
  };
  const needsRedis = { 'shoal.depends-on': 'redis' };
  await deploy('redis', 'n2');
  await site.label({ 'shoal.route': host, ...needsRedis });
  await site.serve(30, good);
  const description = NodeDescription.create({ level: ownLevel, conditions: fullDisk });
  await changeNode(site.store, 'n2', { description });
  site.behave = ({ serviceId }) => (serviceId === 'worker' ? 'fails' : 'healthy');
  await deploy('worker', 'n1', needsRedis);
  await site.serve(90, bad);
  const [disk, ...others] = site.problems;
  assert.equal(disk?.kind, 'disk-full');
  assert.deepEqual(others.map(({ objectName, rootId }) => [objectName, rootId]).sort(), [
    [host, disk?.id],
    ['worker', disk?.id],
  ]);
});

test('causes: a worker crashes, and requests fail → the route does not follow from it', async (t) => {
  const site = await started(t);
  await site.deploy('redis', 1);
  const labels = { 'com.docker.stack.namespace': 'shop', 'shoal.depends-on': 'redis' };
  await site.label(labels);
  site.behave = ({ serviceId }) => (serviceId === 'worker' ? 'fails' : 'healthy');
  const annotations = Annotations.create({ name: 'worker', labels });
  await site.createService('worker', { replicas: 1, spec: { annotations } });
  await site.serve(90, bad);
  assert.deepEqual([site.problems.length, ofRoute(site).rootId], [2, '']);
});

const next = { image: 'next' };
const updates: readonly (readonly [string, object, Report, Report, RegExp])[] = [
  ['they begin with an update', next, good, bad, /rollback/],
  ['they are the first requests since an update', next, good, undefined, /rollback/],
  ['an update has served for minutes', next, good, good, /logs/],
  ['they began before an update', next, bad, bad, /logs/],
  ['they begin with a restart', { task: { forceUpdate: 1 } }, good, bad, /logs/],
];
for (const [situation, change, before, after, advice] of updates) {
  test(`causes: requests fail, and ${situation} → ${advice.source}`, async (t) => {
    const site = await started(t);
    await site.serve(60, before);
    await site.updateService('web', change);
    await site.serve(180, after);
    await site.serve(90, bad);
    assert.match(ofRoute(site).command, advice);
  });
}
