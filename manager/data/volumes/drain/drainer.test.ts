import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { DataCluster, type Settings } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { commit, enter } from '#manager/tasks/scheduler/volumes/testing/moves';
import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { openOperations, putOperation, volumeNamesOf } from '#model/volumes/operations';
import { putTracked, trackedOn } from '#model/volumes/tracked';
import {
  Annotations,
  Backup,
  ContainerSpec,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeVolume,
  TaskSpec,
  TaskState,
  TaskStatus,
  TrackedVolume,
  type VolumeOperation,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { Drainer } from './drainer.ts';
import { attemptsMax, leavingVolumes, movesPerNodeMax, retryMs } from './plan.ts';
import { tasksInDrain } from './tasks.ts';
import { unrecoveredVolumes } from './unrecovered.ts';

const { STOPPING, SUCCEEDED, FAILED } = VolumeOperationPhase;
const moves = { 'shoal.volumes.drain': 'move' };

/** The database starts on node a, which also has the `spare` volumes and is then drained. */
async function drained(
  t: TestContext,
  settings: Partial<Settings>,
  labels: Record<string, string>,
  spare: readonly string[] = [],
): Promise<DataCluster> {
  const cluster = await DataCluster.start();
  const { store, clock } = cluster;
  const drainer = new Drainer({ store, clock, random: seededRandom(2), log: nullLogger });
  drainer.start();
  t.after(() => Promise.all([drainer.stop(), cluster.stop()]));
  for (const name of spare) cluster.host('a').volumes.set(name, 1_000);
  await cluster.deploy(settings);
  await cluster.run();
  const annotations = Annotations.create({ labels });
  await cluster.changeNode('a', { availability: NodeSpecAvailability.DRAIN, annotations });
  await cluster.run();
  return cluster;
}

function runningOn(cluster: DataCluster): string[] {
  const running = cluster.wanted().filter((task) => observedState(task) === TaskState.RUNNING);
  return running.map(({ nodeId }) => nodeId);
}

function open(cluster: DataCluster): readonly VolumeOperation[] {
  return openOperations(cluster.store.view);
}

function leaving({ store: { view }, clock }: DataCluster) {
  return [...leavingVolumes(view, must(view.node.get('a'), 'the node exists'), clock.now())];
}

test('another replica fails its ready check → the move waits until it passes', async (t) => {
  const members = { replicas: 2, sources: ['db-{{.Task.Slot}}'] };
  const cluster = await drained(t, members, { 'shoal.volumes.drain': 'keep' });
  await cluster.store.update((tx) => {
    const node = must(tx.node.get('a'), 'the node exists');
    const spec = NodeSpec.create({
      ...node.spec,
      annotations: Annotations.create({ labels: moves }),
    });
    const refusals = ['not ready', ''].map((err) => {
      for (const task of tx.task.all()) {
        const container = ContainerSpec.create({
          ...task.spec?.container,
          labels: { 'shoal.ready-cmd': 'is' },
        });
        const status = TaskStatus.create({ ...task.status, err: task.nodeId === 'a' ? '' : err });
        tx.update('task', { ...task, status, spec: TaskSpec.create({ ...task.spec, container }) });
      }
      return [...leavingVolumes(tx, { ...node, spec }, 0)].map(({ refusal = 'none' }) => refusal);
    });
    assert.match(refusals.join(), /^the move waits until task \S+ is ready,none$/);
  });
});

test('a plain drain stops the task and moves nothing', async (t) => {
  const cluster = await drained(t, {}, {});
  assert.deepEqual([runningOn(cluster), open(cluster)], [[], []]);
});

test('a node that keeps its volumes moves none, and the task runs on until the plain drain', async (t) => {
  const cluster = await drained(t, {}, { 'shoal.volumes.drain': 'keep' }, ['spare']);
  const { view } = cluster.store;
  assert.deepEqual([runningOn(cluster), open(cluster), leaving(cluster)], [['a'], [], []]);
  const tasks = tasksInDrain(view, must(view.node.get('a'), 'the node exists'));
  assert.deepEqual(tasks, { tasksLeft: 1, tasksKept: 1, leavingTasks: [] });
  await cluster.changeNode('a', { annotations: Annotations.create() });
  await cluster.run();
  assert.deepEqual(runningOn(cluster), []);
});

test("a drain for a reboot stops the task, whatever its service's label says", async (t) => {
  const cluster = await drained(t, { labels: moves }, { 'shoal.reboot': 'active:boot' });
  assert.deepEqual([runningOn(cluster), open(cluster)], [[], []]);
});

test("the node's label wait stops a task that its service's label keeps running", async (t) => {
  const cluster = await drained(t, { labels: moves, constraints: ['node.hostname==a'] }, {});
  assert.deepEqual(runningOn(cluster), ['a']);
  const annotations = Annotations.create({ labels: { 'shoal.volumes.drain': 'wait' } });
  await cluster.changeNode('a', { annotations });
  await cluster.run();
  assert.deepEqual(runningOn(cluster), []);
});

test('a volume with driver options is named only if a service uses it', async (t) => {
  const cluster = await drained(t, {}, {}, ['files']);
  cluster.host('a').report = 'late';
  await cluster.store.update((tx) => {
    const node = must(tx.node.get('a'), 'the node exists');
    const volumes = node.description?.volumes.map((one) => ({ ...one, hasOptions: true })) ?? [];
    const description = NodeDescription.create({ ...node.description, volumes });
    tx.update('node', { ...node, description });
  });
  await cluster.changeNode('a', { annotations: Annotations.create({ labels: moves }) });
  assert.deepEqual(
    leaving(cluster).map(({ name }) => name),
    ['db'],
  );
});

test('a service that opts in keeps running until its volume has moved', async (t) => {
  const cluster = await drained(t, { labels: moves }, {}, ['spare']);
  assert.deepEqual(open(cluster).map(volumeNamesOf), [['db']]);
  assert.deepEqual([runningOn(cluster), cluster.starts.length], [['a'], 1]);
  const move = must(open(cluster)[0], 'a move has begun');
  await enter(cluster, move, STOPPING);
  await cluster.run();
  await commit(cluster, move);
  await enter(cluster, move, SUCCEEDED);
  await cluster.run();
  assert.deepEqual([runningOn(cluster), leaving(cluster)], [[move.toNodeId], []]);
});

test("the node's label moves all volumes in turns, those of tasks first", async (t) => {
  const cluster = await drained(t, {}, moves, ['a1', 'a2', 'a3']);
  assert.equal(open(cluster).length, movesPerNodeMax);
  const states = leaving(cluster).map(({ name, move }) => `${name} ${move ? 'moves' : 'waits'}`);
  assert.deepEqual(states, ['db moves', 'a1 moves', 'a2 waits', 'a3 waits']);
});

test('after a failed move the task runs on the drained node, and attempts are few', async (t) => {
  const cluster = await drained(t, {}, moves);
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const move = must(open(cluster)[0], 'a move has begun');
    await enter(cluster, move, STOPPING);
    await cluster.run();
    await enter(cluster, move, FAILED);
    await cluster.run();
    assert.deepEqual([runningOn(cluster), open(cluster)], [['a'], []]);
    await cluster.clock.advanceAsync(retryMs + 60_000);
  }
  assert.deepEqual(open(cluster), []);
  assert.equal(leaving(cluster)[0]?.move?.phase, FAILED);
});

test('a task whose volume cannot move keeps running, and the drain says why', async (t) => {
  const cluster = await drained(t, { constraints: ['node.hostname==a'] }, moves);
  assert.deepEqual([runningOn(cluster), cluster.starts.length], [['a'], 1]);
  assert.match(leaving(cluster)[0]?.refusal ?? '', /does not meet the constraint/);
});

test('only a volume with a backup is in the way of removing its node', async (t) => {
  const { store } = await drained(t, {}, moves);
  assert.deepEqual(unrecoveredVolumes(store.view, 'a'), []);
  const volume = must(trackedOn(store.view, 'a', 'db'), 'the move has tracked the volume');
  await store.update((tx) => putTracked(tx, { ...volume, lastBackup: Backup.create() }));
  assert.deepEqual(unrecoveredVolumes(store.view, 'a'), ['db']);
});

test('a move that has failed is repeated with another target, or else with the same', async (t) => {
  const cluster = await drained(t, {}, moves);
  const targets: string[] = [];
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const move = must(open(cluster)[0], 'a move has begun');
    targets.push(move.toNodeId);
    await enter(cluster, move, FAILED);
    await cluster.clock.advanceAsync(retryMs + 60_000);
  }
  assert.deepEqual(targets, ['b', 'c', 'b']);
});

test('a failure at a time that was wrong does not hold up the drain', async (t) => {
  const cluster = await drained(t, {}, moves);
  const move = must(open(cluster)[0], 'a move has begun');
  const endedAt = timestampOfMs(cluster.clock.now() + 365 * 24 * 3_600_000);
  await cluster.store.update((tx) => putOperation(tx, { ...move, phase: FAILED, endedAt }));
  await cluster.run(1);
  assert.equal(open(cluster).length, 1);
});

test('a move that cannot begin is refused, and does not wait for its turn for ever', async (t) => {
  const cluster = await drained(t, {}, {}, ['twin']);
  cluster.host('a').report = 'late';
  await cluster.store.update((tx) => {
    const node = must(tx.node.get('a'), 'the node exists');
    const volumes = [NodeVolume.create({ name: 'twin', nodeBound: true, trackedId: 'id' })];
    const description = NodeDescription.create({ ...node.description, volumes });
    tx.update('node', { ...node, description });
    putTracked(tx, TrackedVolume.create({ id: 'id', name: 'twin', nodeId: 'b', hostname: 'b' }));
  });
  const annotations = Annotations.create({ labels: moves });
  await cluster.changeNode('a', { annotations });
  const twin = leaving(cluster).find(({ name }) => name === 'twin');
  assert.match(twin?.refusal ?? '', /is a copy of the one that node b owns/);
});

test('a replica has a volume and a data folder → both stay, and the drain may stop it', async (t) => {
  const cluster = await drained(t, { sources: ['db', '/srv/db'] }, moves);
  const { view } = cluster.store;
  const volume = leaving(cluster).find(({ name }) => name === 'db');
  assert.deepEqual([runningOn(cluster), volume?.move, volume?.isNeeded], [['a'], undefined, false]);
  assert.match(volume?.refusal ?? '', /keeps data in folder \/srv\/db/);
  const [task] = tasksInDrain(view, must(view.node.get('a'), 'it exists')).leavingTasks;
  assert.deepEqual([task?.folder, task?.isStuck], ['/srv/db', true]);
  // The drain stops it, and a repeated drain must not start it again.
  for (const labels of [{ 'shoal.volumes.drain': 'wait' }, moves]) {
    const annotations = Annotations.create({ labels });
    await cluster.changeNode('a', { availability: NodeSpecAvailability.DRAIN, annotations });
    await cluster.run();
    assert.deepEqual(runningOn(cluster), []);
  }
});
