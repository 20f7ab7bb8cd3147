import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { hadNoPlace, hasNoPlace, isPassed } from '#model/updates/vacancy';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  NodeStatusState,
  Placement,
  ResourceRequirements,
  Resources,
  type TaskSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { updateProgressDeadlineMs } from '../limits.ts';
import { isActive } from '../task.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const { UPDATING, PAUSED, COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const failureAction = UpdateConfigFailureAction.ROLLBACK;
const rollsBack = { update: UpdateConfig.create({ parallelism: 1, failureAction }) };
const pastDeadlineMs = 2 * updateProgressDeadlineMs;
const mounts = [Mount.create({ type: MountType.VOLUME, source: 'd-{{.Task.Slot}}', target: '/d' })];
const ready = { 'shoal.ready-cmd': 'true' };
const nowhere = { placement: Placement.create({ constraints: ['node.labels.none==1'] }) };

/** Each node has room for one task. */
function reserving(memoryBytes = 600, container: Partial<ContainerSpec> = {}): Partial<TaskSpec> {
  const reservations = Resources.create({ memoryBytes });
  return {
    resources: ResourceRequirements.create({ reservations }),
    container: ContainerSpec.create(container),
  };
}

async function started(t: TestContext, change: ServiceChange = {}): Promise<TestCluster> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes(...['n1', 'n2', 'n3'].slice(0, change.replicas));
  cluster.behave = ({ spec }) => (spec?.container?.image === 'bad' ? 'fails' : 'healthy');
  const all = { replicas: 3, image: 'v1', task: reserving(), spec: rollsBack, ...change };
  await cluster.createService('web', all);
  await cluster.run(2_000);
  return cluster;
}

/** Returns the id of the slot's node. */
async function lose(cluster: TestCluster, slot: number): Promise<string> {
  const { nodeId = '' } = cluster.running('web').find((task) => task.slot === slot) ?? {};
  cluster.silent.add(nodeId);
  await cluster.setNode(nodeId, { state: NodeStatusState.DOWN });
  await cluster.run(500);
  return nodeId;
}

async function bringBack(cluster: TestCluster, nodeId: string, running: string[]): Promise<void> {
  cluster.silent.delete(nodeId);
  await cluster.returnNode(nodeId, new Set(running));
  await cluster.run(30_000, 250);
}

async function update(cluster: TestCluster, change: ServiceChange): Promise<void> {
  await cluster.updateService('web', change);
  await cluster.run(30_000, 250);
}

/** The state of the update, and the images that run. */
function outcome(cluster: TestCluster): [UpdateStatusUpdateState | undefined, string] {
  const images = cluster.running('web').map(({ spec }) => spec?.container?.image);
  return [cluster.service('web').updateStatus?.state, images.sort().join(' ')];
}

for (const slot of [1, 2, 3]) {
  test(`no place: slot ${slot} has lost its node → the update passes it, and stays`, async (t) => {
    const cluster = await started(t);
    await lose(cluster, slot);
    await update(cluster, { image: 'v2' });
    assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
    const waiting = cluster.tasks('web').filter(hadNoPlace);
    assert.deepEqual(
      waiting.map(({ spec }) => spec?.container?.image),
      ['v2'],
    );
    await cluster.restartLeader();
    await cluster.run(pastDeadlineMs, 30_000);
    assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
  });

  test(`no place: slot ${slot} has lost its node → a rollback reaches the others`, async (t) => {
    const cluster = await started(t);
    await lose(cluster, slot);
    await update(cluster, { image: 'bad' });
    assert.deepEqual(outcome(cluster), [ROLLBACK_COMPLETED, 'v1 v1']);
  });
}

test('no place: the node is lost during the update → it completes', async (t) => {
  const cluster = await started(t);
  await cluster.updateService('web', { image: 'v2' });
  await cluster.run(100);
  await lose(cluster, 1);
  await cluster.run(30_000, 250);
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
});

test('no place: start-first waits for room when the node is lost → the slot is passed', async (t) => {
  const cluster = await started(t, { replicas: 1 });
  const order = UpdateConfigUpdateOrder.START_FIRST;
  await update(cluster, { image: 'v2', spec: { update: { ...rollsBack.update, order } } });
  await lose(cluster, 1);
  await cluster.run(pastDeadlineMs, 30_000);
  assert.equal(cluster.service('web').spec?.task?.container?.image, 'v2');
});

test('no place: a task that never came up is slow to stop → its successor is not passed', async (t) => {
  const cluster = await started(t, { replicas: 1 });
  cluster.behave = ({ spec }) => (spec?.container?.image === 'hangs' ? 'slow' : 'healthy');
  await update(cluster, { image: 'hangs' });
  cluster.stopMs = 10_000;
  await cluster.updateService('web', { image: 'v2' });
  await cluster.run(8_000, 250);
  assert.deepEqual(cluster.tasks('web').filter(hasNoPlace).map(isPassed), [false]);
  await cluster.run(30_000, 250);
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2']);
});

test('no place: the update reserves more, which still fits → it passes the slot', async (t) => {
  const cluster = await started(t);
  await lose(cluster, 1);
  await update(cluster, { image: 'v2', task: reserving(700) });
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
});

for (const replicas of [1, 3]) {
  test(`no place: a spec for ${replicas} that fits nowhere → the update fails`, async (t) => {
    const cluster = await started(t, { replicas });
    await lose(cluster, 1);
    await update(cluster, { image: 'v2', task: nowhere });
    await cluster.run(pastDeadlineMs, 10_000);
    assert.equal(cluster.service('web').spec?.task?.container?.image, 'v1');
    assert.equal(cluster.running('web').length, replicas - 1);
  });
}

test('no place: the update adds a replica → it is passed, but had no place before', async (t) => {
  const cluster = await started(t);
  await update(cluster, { image: 'v2', replicas: 4 });
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2 v2']);
  assert.deepEqual(cluster.tasks('web').filter(isPassed).map(hadNoPlace), [false]);
  const annotations = Annotations.create({ name: 'web', labels: { team: 'shop' } });
  await update(cluster, { spec: { annotations } });
  assert.deepEqual(cluster.tasks('web').filter(isPassed).map(hadNoPlace), [true]);
});

test('no place: the node returns with its old container → that is updated, too', async (t) => {
  const cluster = await started(t);
  const ids = cluster.running('web').map(({ id }) => id);
  const nodeId = await lose(cluster, 1);
  await update(cluster, { image: 'v2' });
  await bringBack(cluster, nodeId, ids);
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2 v2']);
});

for (const [image, expected] of [
  ['v2', [COMPLETED, 'v2']],
  ['bad', [ROLLBACK_COMPLETED, 'v1']],
] as const) {
  test(`no place: no replica can try ${image} → the update judges it hours later`, async (t) => {
    const cluster = await started(t, { replicas: 1 });
    const nodeId = await lose(cluster, 1);
    await update(cluster, { image });
    await cluster.run(pastDeadlineMs, 30_000);
    const { state, reason } = cluster.service('web').updateStatus ?? {};
    assert.deepEqual([state, reason?.waitCode], [UPDATING, 'place-awaited']);
    await bringBack(cluster, nodeId, []);
    assert.deepEqual(outcome(cluster), expected);
  });
}

const routed = Annotations.create({ name: 'web', labels: { 'shoal.route': 'a.test:80' } });
const stopFirst = { ...rollsBack, annotations: routed };

for (const [name, container, spec] of [
  ['a volume for each slot', { mounts }, rollsBack],
  ['a ready check and a route', { labels: ready }, stopFirst],
  ['a volume and a script named tasks.py', { mounts, args: ['tasks.py'] }, rollsBack],
] as const) {
  test(`no place: replicas with ${name} → no members, so the update goes on`, async (t) => {
    const cluster = await started(t, { task: reserving(600, container), spec });
    await lose(cluster, 2);
    await update(cluster, { image: 'v2' });
    assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
  });
}

for (const [name, container] of [
  ['a ready check', { labels: ready }],
  ['a volume and their slots', { mounts, env: ['SLOT={{.Task.Slot}}'] }],
  ['a volume and the name of all', { mounts, args: ['--join=tasks.web'] }],
] as const) {
  test(`members with ${name}: one is missing → no other stops until asked`, async (t) => {
    const cluster = await started(t, { task: reserving(600, container) });
    await lose(cluster, 2);
    await cluster.updateService('web', { image: 'v2' });
    await cluster.run(500);
    const { reason } = cluster.service('web').updateStatus ?? {};
    assert.equal(reason?.waitCode, 'member-missing');
    assert.match(reason.wait, /replica 2: .*"shoal service update --update-parallelism 2 web"/);
    await cluster.run(pastDeadlineMs, 30_000);
    assert.deepEqual(outcome(cluster), [UPDATING, 'v1 v1']);
    await cluster.updateService('web', {
      spec: { update: { ...rollsBack.update, parallelism: 2 } },
    });
    await cluster.runUntil(() => {
      assert.notEqual(cluster.running('web').length, 0, 'one member stops at a time');
      return outcome(cluster)[0] === COMPLETED;
    });
    assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
  });
}

test('members: one is missing, and the others are unready meanwhile → they stay, too', async (t) => {
  const cluster = await started(t, { task: reserving(600, { labels: ready }) });
  await lose(cluster, 2);
  cluster.behave = () => 'unready';
  await cluster.run(500);
  await update(cluster, { image: 'v2' });
  assert.deepEqual(outcome(cluster), [UPDATING, 'v1 v1']);
  assert.match(cluster.service('web').updateStatus?.message ?? '', /--update-parallelism 2 web/);
});

test('members: one is lost while the next is prepared → the update waits for its return', async (t) => {
  const cluster = await started(t, {
    task: reserving(600, { mounts, hostname: '{{.Task.Slot}}' }),
  });
  await cluster.updateService('web', { image: 'v2' });
  await cluster.step();
  const nodeId = await lose(cluster, 3);
  await cluster.run(pastDeadlineMs, 30_000);
  assert.deepEqual(outcome(cluster), [UPDATING, 'v1 v1']);
  await bringBack(cluster, nodeId, []);
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2 v2']);
});

test('members of a global service: a node is down → no other stops', async (t) => {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2', 'n3');
  const container = ContainerSpec.create({ image: 'v1', mounts, hostname: '{{.Node.Hostname}}' });
  await cluster.createService('web', { task: { container } });
  await cluster.run(2_000);
  await cluster.setNode('n2', { state: NodeStatusState.DOWN });
  await update(cluster, { image: 'v2' });
  assert.deepEqual(outcome(cluster), [UPDATING, 'v1 v1']);
  assert.match(
    cluster.service('web').updateStatus?.message ?? '',
    /replica on node n2, which is down/,
  );
  await cluster.removeNode('n2');
  await cluster.run(30_000, 250);
  assert.deepEqual(outcome(cluster), [COMPLETED, 'v2 v2']);
});

test('no place: a paused update → the vacant slot keeps one task', async (t) => {
  const cluster = await started(t, { spec: { update: UpdateConfig.create({ parallelism: 1 }) } });
  await lose(cluster, 1);
  await update(cluster, { image: 'bad' });
  assert.deepEqual(outcome(cluster)[0], PAUSED);
  assert.equal(cluster.tasks('web').filter(isActive).length, 3);
});
