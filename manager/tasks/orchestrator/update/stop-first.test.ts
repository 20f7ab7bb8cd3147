import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import {
  Annotations,
  Network,
  NetworkAttachment,
  NodeStatus,
  NodeStatusState,
  ResourceRequirements,
  Resources,
  type Task,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { stopWaitMs } from '../limits.ts';
import { isActive } from '../task.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const { PAUSE, CONTINUE, ROLLBACK } = UpdateConfigFailureAction;

function imageOf({ spec }: Task): string {
  return spec?.container?.image ?? '';
}

async function start(t: TestContext, change: ServiceChange): Promise<TestCluster> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2');
  await cluster.createService('web', { image: 'old', ...change });
  await cluster.run(500);
  return cluster;
}

function newTask(cluster: TestCluster): Task {
  const found = cluster.tasks('web').find((task) => imageOf(task) === 'new' && isActive(task));
  return must(found, 'the update has created a task');
}

function images(cluster: TestCluster): string {
  return cluster.running('web').map(imageOf).join();
}

for (const [mode, change] of Object.entries({ replicated: { replicas: 2 }, global: {} })) {
  for (const [failureAction, message] of [
    [PAUSE, /^update paused .*: no such image$/],
    [ROLLBACK, /^rollback completed$/],
    [CONTINUE, /^update completed$/],
  ] as const) {
    test(`stop-first: ${mode}, no such image → the old tasks run on, ${message.source}`, async (t) => {
      const update = UpdateConfig.create({ parallelism: 1, failureAction });
      const cluster = await start(t, { ...change, spec: { update } });
      const before = cluster.running('web').map(({ id }) => id);
      cluster.behave = (task) => (imageOf(task) === 'new' ? 'rejects' : 'healthy');
      await cluster.updateService('web', { image: 'new' });
      await cluster.run(20_000, 200);
      assert.match(cluster.service('web').updateStatus?.message ?? '', message);
      const after = cluster.running('web').map(({ id }) => id);
      assert.deepEqual([after.length, after.sort()], [2, before.sort()]);
    });
  }
}

test('stop-first: the image appears during the pause → the slot changes over only once resumed', async (t) => {
  const cluster = await start(t, { replicas: 1 });
  cluster.behave = (task) => (imageOf(task) === 'new' ? 'rejects' : 'healthy');
  await cluster.updateService('web', { image: 'new' });
  await cluster.run(1_000);
  cluster.behave = () => 'healthy';
  await cluster.run(12_000, 500);
  const states = cluster.tasks('web').map((task) => [observedState(task), task.desiredState]);
  assert.deepEqual(states.sort(), [
    [TaskState.RUNNING, TaskState.RUNNING],
    [TaskState.REJECTED, TaskState.SHUTDOWN],
  ]);
  await cluster.updateService('web', { image: 'new' });
  cluster.stopMs = 1_000;
  await cluster.runUntil(() => {
    const started = cluster
      .tasks('web')
      .filter((task) => observedState(task) === TaskState.RUNNING);
    assert.ok(started.length <= 1);
    return images(cluster) === 'new';
  }, 15_000);
});

test('stop-first: paused while another slot is prepared → that slot keeps its old task', async (t) => {
  const update = UpdateConfig.create({ parallelism: 2 });
  const cluster = await start(t, { replicas: 2, spec: { update } });
  cluster.behave = (task) => (imageOf(task) === 'new' && task.slot === 1 ? 'rejects' : 'healthy');
  await cluster.updateService('web', { image: 'new' });
  for (let step = 0; step < 10; step++) {
    await cluster.step(({ slot }) => slot === 1);
    await cluster.clock.advanceAsync(100);
  }
  assert.match(cluster.service('web').updateStatus?.message ?? '', /^update paused/);
  await cluster.run(8_000, 200);
  assert.deepEqual(cluster.tasks('web').filter(isActive).map(imageOf), ['old', 'old']);
});

test('stop-first: a long pull → the old task serves, and then has all its time to stop', async (t) => {
  const cluster = await start(t, { replicas: 1 });
  await cluster.updateService('web', { image: 'new' });
  await cluster.runUntil(() =>
    cluster.tasks('web').some((task) => observedState(task) === TaskState.PREPARING),
  );
  await cluster.clock.advanceAsync(2 * stopWaitMs);
  assert.equal(images(cluster), 'old');
  cluster.stopMs = 20_000;
  await cluster.run(15_000, 500);
  assert.deepEqual([images(cluster), newTask(cluster).desiredState], ['', TaskState.READY]);
  await cluster.run(8_000, 500);
  assert.equal(images(cluster), 'new');
});

test('stop-first: each task fills its node → the new ones are prepared in the room of the old ones', async (t) => {
  const reservations = Resources.create({ memoryBytes: 600 });
  const task = { resources: ResourceRequirements.create({ reservations }) };
  const cluster = await start(t, { replicas: 2, task });
  await cluster.updateService('web', { image: 'new' });
  await cluster.runUntil(() =>
    cluster.tasks('web').some((task) => observedState(task) === TaskState.PREPARING),
  );
  // A new leader checks the reservations of all nodes.
  await cluster.restartLeader();
  await cluster.runUntil(() => images(cluster) === 'new,new', 2_000);
  assert.equal(cluster.tasks('web').length, 4, 'none was evicted');
});

test('stop-first: changed to start-first while a task is held → the old one stays until a new one runs', async (t) => {
  const cluster = await start(t, { replicas: 1 });
  await cluster.updateService('web', { image: 'new' });
  await cluster.step();
  const update = UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST });
  await cluster.updateService('web', { spec: { update } });
  await cluster.runUntil(() => {
    assert.notEqual(images(cluster), '');
    return images(cluster) === 'new';
  }, 2_000);
});

test('stop-first: chosen while a start-first task has no node → a prepared task takes its place', async (t) => {
  const update = UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST });
  const cluster = await start(t, { replicas: 1, spec: { update } });
  cluster.behave = () => 'stuck';
  await cluster.updateService('web', { image: 'new' });
  await cluster.run(200);
  await cluster.updateService('web', { spec: { update: UpdateConfig.create() } });
  await cluster.run(200);
  assert.deepEqual([images(cluster), newTask(cluster).desiredState], ['old', TaskState.READY]);
});

for (const [name, left] of [
  ['tiny', ''],
  ['other', 'old'],
] as const) {
  test(`stop-first: network ${name} is full → the old task stops only if it has an address there`, async (t) => {
    const cluster = await start(t, { replicas: 1 });
    const networks = [NetworkAttachment.create({ network: Network.create({ id: 'tiny' }) })];
    await cluster.updateService('web', { image: 'new' });
    await cluster.clock.advanceAsync(0);
    const status = TaskStatus.create({ fullNetworkId: name });
    await cluster.store.update((tx) => {
      tx.update('task', { ...must(cluster.running('web')[0], 'the old task runs'), networks });
      tx.update('task', { ...newTask(cluster), status });
    });
    await cluster.clock.advanceAsync(100);
    assert.equal(images(cluster), left);
  });
}

test('stop-first: the update continues past a rejected task → dependants start, beside the old one', async (t) => {
  const update = UpdateConfig.create({ failureAction: CONTINUE });
  const cluster = await start(t, { replicas: 1, spec: { update } });
  cluster.behave = (task) => (imageOf(task) === 'new' ? 'rejects' : 'healthy');
  await cluster.updateService('web', { image: 'new' });
  await cluster.step();
  const labels = { 'shoal.depends-on': 'web:healthy' };
  const annotations = Annotations.create({ name: 'proxy', labels });
  await cluster.createService('proxy', { replicas: 1, spec: { annotations } });
  await cluster.runUntil(() => cluster.running('proxy').length === 1, 20_000);
  assert.equal(cluster.service('web').updateStatus?.message, 'update completed');
  assert.deepEqual([images(cluster), newTask(cluster).desiredState], ['old', TaskState.READY]);
});

test('stop-first: the node of the old task is refused as too old → waits until it is back', async (t) => {
  const cluster = await start(t, { replicas: 1 });
  const { nodeId } = must(cluster.running('web')[0], 'the service runs');
  const setStatus = (status: Partial<NodeStatus>): Promise<unknown> =>
    cluster.store.update((tx) =>
      tx.update('node', {
        ...must(tx.node.get(nodeId), nodeId),
        status: NodeStatus.create(status),
      }),
    );
  await setStatus({ state: NodeStatusState.DISCONNECTED, isRefused: true });
  await cluster.updateService('web', { image: 'new' });
  await cluster.run(3 * stopWaitMs, 1_000);
  assert.equal(newTask(cluster).desiredState, TaskState.READY);
  assert.equal(cluster.tasks('web').filter(isActive).map(imageOf).sort().join(), 'new,old');
  await setStatus({ state: NodeStatusState.READY });
  await cluster.run(1_000);
  assert.equal(images(cluster), 'new');
});
