import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { mayRunTwice } from '#model/updates/order';
import {
  Annotations,
  ContainerSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  Placement,
  RestartPolicy,
  RestartPolicyRestartCondition,
  ServiceSpec,
  type Task,
  TaskSpec,
  TaskState,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { drainDeadlineMs, stopWaitMs } from '../limits.ts';
import { ReleaseCluster } from '../release/testing/release-cluster.ts';
import { isActive } from '../task.ts';
import { comparePlans } from '../testing/compare-plans.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const { ACTIVE, DRAIN } = NodeSpecAvailability;
const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;
const startFirst = {
  spec: { update: UpdateConfig.create({ order: START_FIRST, parallelism: 1 }) },
};
const stopFirst = { spec: { update: UpdateConfig.create({ order: STOP_FIRST, parallelism: 1 }) } };
const pinned = { task: { placement: Placement.create({ constraints: ['node.hostname==n1'] }) } };

/** All tasks of `web` run on n1, and n2 and n3 are empty. */
async function onFirstNode(t: TestContext, change: ServiceChange): Promise<TestCluster> {
  comparePlans(t);
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1');
  await cluster.createService('web', { replicas: 1, image: 'a', ...change });
  await cluster.run(500);
  await cluster.addNodes('n2', 'n3');
  return cluster;
}

/** The nodes of the containers that run, whether they should or not. */
function containers(cluster: TestCluster, id = 'web'): string[] {
  const running = cluster.tasks(id).filter((task) => observedState(task) === TaskState.RUNNING);
  return running.map(({ nodeId }) => nodeId).sort();
}

/** The least and the most containers that run at once during this time. */
async function range(cluster: TestCluster, durationMs: number): Promise<number[]> {
  const counts: number[] = [];
  for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
    await cluster.run(100, 100);
    counts.push(containers(cluster).length);
  }
  return [Math.min(...counts), Math.max(...counts)];
}

function oldTask(cluster: TestCluster): Task {
  return must(
    cluster.running('web').find(({ nodeId }) => nodeId === 'n1'),
    'it runs on n1',
  );
}

test('drain: who may run twice → a named order decides, or else routes and several equal replicas', () => {
  const may = (replicas: number, spec: Partial<ServiceSpec>, container = {}): boolean => {
    const task = TaskSpec.create({ container: ContainerSpec.create(container) });
    return mayRunTwice(ServiceSpec.create({ task, ...spec }), replicas);
  };
  const routed = { annotations: Annotations.create({ labels: { 'shoal.route': 'a.test' } }) };
  assert.deepEqual([may(1, startFirst.spec), may(1, routed), may(2, {})], [true, true, true]);
  assert.equal(may(1, {}), false);
  assert.equal(may(2, { ...routed, ...stopFirst.spec }), false);
  assert.equal(may(2, {}, { env: ['ID={{.Task.Slot}}'] }), false);
  assert.equal(may(1, routed, { mounts: [{ type: 0, source: '/data' }] }), false);
});

test('drain: start-first → the old task stops when the new one runs', async (t) => {
  const cluster = await onFirstNode(t, startFirst);
  await cluster.setNode('n1', { availability: DRAIN });
  assert.deepEqual([(await range(cluster, 1_500))[0], containers(cluster)], [1, ['n2']]);
  assert.equal(cluster.service('web').updateStatus, undefined);
});

test('drain: a lone worker, prepared long after the drain began → never runs twice', async (t) => {
  const cluster = await onFirstNode(t, {});
  cluster.stopMs = 2_000;
  cluster.behave = () => 'stuck';
  await cluster.drainCarefully('n1');
  await cluster.run(2 * stopWaitMs, 10_000);
  assert.equal(isActive(oldTask(cluster)), true);
  cluster.behave = () => 'healthy';
  assert.deepEqual([await range(cluster, 4_000), containers(cluster)], [[0, 1], ['n2']]);
});

test('careful drain: stop-first → one replica at a time', async (t) => {
  const cluster = await onFirstNode(t, { ...stopFirst, replicas: 3 });
  await cluster.drainCarefully('n1');
  assert.deepEqual(await range(cluster, 5_000), [2, 3]);
  assert.equal(containers(cluster).includes('n1'), false);
});

const noRestart = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
for (const [what, change, problem] of [
  ['fits nowhere', { ...pinned, ...startFirst }, /cannot be placed: no suitable node/],
  ['must stop first and fits nowhere', pinned, /cannot be placed/],
  ['is never restarted', { task: { restart: noRestart } }, /restart policy/],
] as const) {
  test(`drain: a task that ${what} → runs on in a careful one, stops at once in a plain one`, async (t) => {
    const cluster = await onFirstNode(t, change);
    await cluster.drainCarefully('n1');
    await cluster.run(2 * drainDeadlineMs, 20_000);
    assert.match(oldTask(cluster).departure?.problem ?? '', problem);
    assert.equal(oldTask(cluster).departure?.isStuck, true);
    await cluster.setNode('n1', { availability: ACTIVE });
    await cluster.run(200);
    assert.deepEqual([cluster.tasks('web').length, oldTask(cluster).departure], [1, undefined]);
    await cluster.drainCarefully('n1', 'wait');
    await cluster.run(300);
    assert.deepEqual(containers(cluster), []);
  });
}

test('plain drain: replacements fail, and the leader changes → the task stops at the deadline', async (t) => {
  const cluster = await onFirstNode(t, startFirst);
  cluster.behave = ({ nodeId }) => (nodeId === 'n1' ? 'healthy' : 'rejects');
  await cluster.setNode('n1', { availability: DRAIN });
  await cluster.run(5_000, 1_000);
  assert.match(oldTask(cluster).departure?.problem ?? '', /ended on n2: no such image/);
  await cluster.restartLeader();
  await cluster.run(drainDeadlineMs - 7_000, 1_000);
  assert.deepEqual(containers(cluster), ['n1']);
  await cluster.run(4_000, 1_000);
  assert.deepEqual(containers(cluster), []);
});

test('plain drain: the other nodes have not met the new leader yet → the task waits for them', async (t) => {
  const cluster = await onFirstNode(t, startFirst);
  await cluster.setNode('n2', { state: NodeStatusState.UNKNOWN });
  cluster.behave = () => 'stuck';
  await cluster.setNode('n1', { availability: DRAIN });
  await cluster.run(1_000);
  assert.equal(oldTask(cluster).departure?.isStuck, false);
});

test('careful drain: a task fits nowhere, and nodes are refused as too old → stuck, and the task runs on', async (t) => {
  const cluster = await onFirstNode(t, pinned);
  const status = NodeStatus.create({ state: NodeStatusState.DISCONNECTED, isRefused: true });
  await cluster.store.update((tx) => {
    for (const id of ['n2', 'n3']) tx.update('node', { ...must(tx.node.get(id), id), status });
  });
  await cluster.drainCarefully('n1');
  await cluster.run(1_000);
  assert.equal(oldTask(cluster).departure?.isStuck, true);
  assert.deepEqual(containers(cluster), ['n1']);
});

test('careful drain: replacements crash at once → the task runs on, and they count as no restarts', async (t) => {
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    maxAttempts: 1,
  });
  const cluster = await onFirstNode(t, { ...startFirst, task: { restart } });
  cluster.behave = ({ nodeId }) => (nodeId === 'n1' ? 'healthy' : 'fails');
  await cluster.drainCarefully('n1');
  await cluster.run(40_000, 500);
  assert.equal(isActive(oldTask(cluster)), true);
  cluster.behave = () => 'healthy';
  await cluster.run(20_000, 500);
  assert.deepEqual(containers(cluster), ['n2']);
});

test('careful drain: the node of the replacement is drained too → a third node gets the task', async (t) => {
  const cluster = await onFirstNode(t, startFirst);
  await cluster.drainCarefully('n1');
  await cluster.runUntil(() => containers(cluster).length === 2);
  await cluster.drainCarefully('n2');
  assert.deepEqual([(await range(cluster, 7_000))[0], containers(cluster)], [1, ['n3']]);
});

test('careful drain: the node goes down → the prepared replacement starts', async (t) => {
  const cluster = await onFirstNode(t, {});
  await cluster.drainCarefully('n1');
  await cluster.step();
  const { successorId } = must(oldTask(cluster).departure, 'it is leaving');
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await cluster.run(500);
  assert.deepEqual(
    cluster.running('web').map(({ id }) => id),
    [successorId],
  );
});

test('careful drain: a stop-first update → waits for a stuck task, and may free it', async (t) => {
  const cluster = await onFirstNode(t, { ...pinned, ...stopFirst });
  await cluster.drainCarefully('n1');
  await cluster.updateService('web', { image: 'b' });
  await cluster.run(1_000);
  assert.deepEqual(containers(cluster), ['n1']);
  assert.match(
    cluster.service('web').updateStatus?.message ?? '',
    /to leave its drained node: its/,
  );
  await cluster.updateService('web', { task: { placement: undefined } });
  await cluster.run(7_000, 200);
  assert.deepEqual(containers(cluster), ['n2']);
  assert.equal(cluster.service('web').updateStatus?.state, UpdateStatusUpdateState.COMPLETED);
});

test('careful drain: an update has failed → its spec replaces no working task', async (t) => {
  const cluster = await onFirstNode(t, { ...stopFirst, replicas: 2 });
  cluster.behave = ({ spec }) => (spec?.container?.image === 'a' ? 'healthy' : 'fails');
  await cluster.updateService('web', {
    image: 'b',
    spec: { update: UpdateConfig.create({ parallelism: 1, delay: { seconds: 9, nanos: 0 } }) },
  });
  await cluster.run(2_000);
  await cluster.drainCarefully('n1');
  await cluster.run(2_000);
  assert.match(oldTask(cluster).departure?.problem ?? '', /update that has failed/);
});

test('careful drain: the service is scaled to 0 → the replacement goes too', async (t) => {
  const cluster = await onFirstNode(t, pinned);
  await cluster.drainCarefully('n1');
  await cluster.run(200);
  await cluster.updateService('web', { replicas: 0 });
  await cluster.run(200);
  assert.deepEqual(cluster.tasks('web'), []);
});

test('careful drain: a global task → stops after the replicas of its node', async (t) => {
  const cluster = await onFirstNode(t, pinned);
  await cluster.createService('logs', { image: 'a' });
  await cluster.run(500);
  await cluster.drainCarefully('n1');
  await cluster.run(1_000);
  assert.deepEqual(containers(cluster, 'logs'), ['n1', 'n2', 'n3']);
  await cluster.removeService('web');
  await cluster.run(1_000);
  assert.deepEqual(containers(cluster, 'logs'), ['n2', 'n3']);
});

test('drain: during a release → both sides keep serving, and the step goes on', async (t) => {
  const cluster = await ReleaseCluster.start({ replicas: 1, steps: '50%:manual' });
  t.after(() => cluster.stop());
  await cluster.update({ image: 'app:2' });
  await cluster.run(600);
  const { stepStartedAt } = must(cluster.web.release, 'a release is open');
  const images = (): Set<unknown> =>
    new Set(cluster.running(cluster.id).map(({ spec }) => spec?.container?.image));
  const drained = cluster.running(cluster.id).map(({ nodeId }) => nodeId);
  for (const nodeId of drained) await cluster.setNode(nodeId, { availability: DRAIN });
  for (let step = 0; step < 15; step++) {
    await cluster.run(50);
    assert.equal(images().size, 2);
  }
  assert.equal(containers(cluster, cluster.id).filter((id) => !drained.includes(id)).length, 2);
  assert.deepEqual(cluster.web.release?.stepStartedAt, stepStartedAt);
});
