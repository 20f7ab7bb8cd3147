import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createHeldStore, createTestStore } from '#manager/state/store/testing/test-store';
import { ownLevel } from '#model/levels/table';
import {
  Cluster,
  ClusterSpec,
  ContainerSpec,
  Driver,
  Node,
  NodeDescription,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  Placement,
  ResourceRequirements,
  Resources,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Scheduler } from './scheduler.ts';

function setUp() {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const scheduler = new Scheduler({ store, clock, log: nullLogger });
  return { clock, store, scheduler };
}

function readyNode(id: string): Node {
  const resources = Resources.create({ nanoCpus: 4e9, memoryBytes: 8e9 });
  const status = NodeStatus.create({ state: NodeStatusState.READY });
  return Node.create({ id, status, description: NodeDescription.create({ resources }) });
}

function pendingTask(id: string, desiredState: TaskState = TaskState.RUNNING): Task {
  const status = TaskStatus.create({ state: TaskState.PENDING });
  return Task.create({ id, serviceId: 's', specVersion: { index: 1 }, status, desiredState });
}

function reserving(memoryBytes: number): TaskSpec {
  const reservations = Resources.create({ memoryBytes });
  return TaskSpec.create({ resources: ResourceRequirements.create({ reservations }) });
}

describe('scheduler', () => {
  test('pending task → assigned in the same loop turn, with Swarm’s message', async () => {
    const { store, scheduler } = setUp();
    await store.update((tx) => tx.create('node', readyNode('n')));
    scheduler.start();
    await store.update((tx) => tx.create('task', pendingTask('t')));
    await settle();
    const task = store.view.task.get('t');
    assert.equal(task?.nodeId, 'n');
    assert.equal(task?.status?.state, TaskState.ASSIGNED);
    assert.equal(task?.status?.message, 'scheduler assigned task to node');
    await scheduler.stop();
  });

  test('no node → the task gets the reason; a node joins → the task is assigned', async () => {
    const { store, scheduler } = setUp();
    scheduler.start();
    await store.update((tx) => tx.create('task', pendingTask('t')));
    await settle();
    assert.match(store.view.task.get('t')?.status?.err ?? '', /^no suitable node/);
    const before = store.version;
    await settle();
    assert.equal(store.version, before, 'the same reason is not written twice');
    await store.update((tx) => tx.create('node', readyNode('n')));
    await settle();
    assert.equal(store.view.task.get('t')?.status?.err, '');
    assert.equal(store.view.task.get('t')?.nodeId, 'n');
    await scheduler.stop();
  });

  const changes: Readonly<Record<string, Partial<Node>>> = {
    drained: { spec: NodeSpec.create({ availability: NodeSpecAvailability.DRAIN }) },
    promoted: { role: NodeRole.MANAGER },
  };
  for (const [how, change] of Object.entries(changes))
    test(`node ${how} between a plan and its transaction → its tasks are planned again`, async () => {
      const clock = new FakeClock();
      const { store, proposer } = createHeldStore(clock);
      const scheduler = new Scheduler({ store, clock, log: nullLogger });
      const commit = async (): Promise<void> => {
        await settle();
        proposer.commit(1);
        await clock.advanceAsync(100);
      };
      const added = store.update((tx) => tx.create('node', readyNode('n')));
      await commit();
      await added;
      const placement = Placement.create({ constraints: ['node.role==worker'] });
      const spec = TaskSpec.create({ placement });
      const created = store.update((tx) => tx.create('task', { ...pendingTask('t'), spec }));
      scheduler.collect();
      const changed = store.update((tx) => {
        tx.update('node', { ...(tx.node.get('n') ?? Node.create()), ...change });
      });
      const stale = store.update((tx) => scheduler.fill(tx, 1));
      const refused = assert.rejects(stale, { code: 'aborted' });
      scheduler.failed();
      scheduler.start();
      for (let turn = 0; turn < 4; turn++) await commit();
      await Promise.all([created, changed, refused]);
      const task = store.view.task.get('t');
      assert.equal(task?.nodeId, '');
      assert.match(task?.status?.err ?? '', /^no suitable node/);
      await scheduler.stop();
    });

  test('running task reduces its reservation → a pending task is assigned', async () => {
    const { store, scheduler } = setUp();
    const running = TaskStatus.create({ state: TaskState.RUNNING });
    const large = { ...pendingTask('a'), nodeId: 'n', status: running, spec: reserving(7e9) };
    await store.update((tx) => {
      tx.create('node', readyNode('n'));
      tx.create('task', large);
      tx.create('task', { ...pendingTask('b'), spec: reserving(4e9) });
    });
    scheduler.start();
    await settle();
    assert.match(store.view.task.get('b')?.status?.err ?? '', /insufficient resources/);
    await store.update((tx) => {
      const stored = tx.task.get('a');
      if (stored !== undefined) tx.update('task', { ...stored, spec: reserving(1e9) });
    });
    await settle();
    assert.equal(store.view.task.get('b')?.nodeId, 'n');
    await scheduler.stop();
  });

  test('task stopped before it was assigned → shut down', async () => {
    const { store, scheduler } = setUp();
    scheduler.start();
    await store.update((tx) => tx.create('task', pendingTask('t', TaskState.SHUTDOWN)));
    await settle();
    assert.equal(store.view.task.get('t')?.status?.state, TaskState.SHUTDOWN);
    await scheduler.stop();
  });

  test('more stopped tasks than fit into a log entry → all shut down', async () => {
    const { clock, store, scheduler } = setUp();
    const err = 'x'.repeat(2_000);
    for (let part = 0; part < 4; part++) {
      await store.update((tx) => {
        for (let i = 0; i < 300; i++) {
          const task = pendingTask(`t${part}-${i}`, TaskState.SHUTDOWN);
          tx.create('task', { ...task, slot: i, logDriver: Driver.create({ name: err }) });
        }
      });
    }
    scheduler.start();
    await clock.advanceAsync(2_000);
    const left = store.view.task.where('state', String(TaskState.PENDING));
    assert.equal(left.length, 0);
    await scheduler.stop();
  });

  test('start with pending tasks in the store → all assigned', async () => {
    const { store, scheduler } = setUp();
    await store.update((tx) => {
      tx.create('node', readyNode('a'));
      tx.create('node', readyNode('b'));
      for (let i = 0; i < 500; i++) tx.create('task', pendingTask(`t${i}`));
    });
    scheduler.start();
    for (let i = 0; i < 20; i++) await settle();
    const perNode = ['a', 'b'].map((id) => store.view.task.where('node', id).length);
    assert.deepEqual(perNode, [250, 250]);
    await scheduler.stop();
  });

  test('tasks with long specs, more than fit into a log entry → all assigned', async () => {
    const { clock, store, scheduler } = setUp();
    const spec = TaskSpec.create({
      container: ContainerSpec.create({ env: [`CONFIG=${'x'.repeat(20_000)}`] }),
    });
    await store.update((tx) => tx.create('node', readyNode('n')));
    for (let part = 0; part < 4; part++) {
      await store.update((tx) => {
        for (let i = 0; i < 50; i++) tx.create('task', { ...pendingTask(`t${part}-${i}`), spec });
      });
    }
    scheduler.start();
    await clock.advanceAsync(10_000);
    assert.equal(store.view.task.where('node', 'n').length, 200);
    await scheduler.stop();
  });
});

test('scheduler: a reservation grows between a plan and its transaction → its room is not given out', async () => {
  const clock = new FakeClock();
  const { store, proposer } = createHeldStore(clock);
  const scheduler = new Scheduler({ store, clock, log: nullLogger });
  const status = TaskStatus.create({ state: TaskState.RUNNING });
  const writes = [
    store.update((tx) => {
      tx.create('node', readyNode('n'));
      tx.create('task', { ...pendingTask('a'), nodeId: 'n', status, spec: reserving(1e9) });
      tx.create('task', { ...pendingTask('b'), spec: reserving(4e9) });
    }),
  ];
  scheduler.collect();
  writes.push(
    store.update((tx) => {
      tx.update('task', { ...(tx.task.get('a') ?? Task.create()), spec: reserving(7e9) });
    }),
  );
  const stale = store.update((tx) => scheduler.fill(tx, 1));
  writes.push(assert.rejects(stale, { code: 'aborted' }));
  scheduler.failed();
  scheduler.start();
  for (let turn = 0; turn < 4; turn++) {
    await settle();
    proposer.commit(1);
    await clock.advanceAsync(100);
  }
  await Promise.all(writes);
  assert.match(store.view.task.get('b')?.status?.err ?? '', /insufficient resources/);
  await scheduler.stop();
});

test('scheduler: host access → waits for the policy and for a node that supports it', async () => {
  const { store, scheduler } = setUp();
  const container = ContainerSpec.create({ labels: { 'shoal.privileged': 'true' } });
  const task = async (): Promise<Task | undefined> => {
    await settle();
    return store.view.task.get('t');
  };
  scheduler.start();
  await store.update((tx) => {
    tx.create('node', readyNode('old'));
    tx.create('task', { ...pendingTask('t'), spec: TaskSpec.create({ container }) });
  });
  assert.match((await task())?.status?.err ?? '', /policy does not allow privileged/);
  const annotations = { name: 'default', labels: { 'shoal.allow': 'privileged' }, indices: [] };
  const cluster = Cluster.create({ id: 'c', spec: ClusterSpec.create({ annotations }) });
  await store.update((tx) => tx.create('cluster', cluster));
  assert.match((await task())?.status?.err ?? '', /need shoald on 1 node/);
  const description = NodeDescription.create({ level: ownLevel });
  await store.update((tx) => tx.create('node', { ...readyNode('new'), description }));
  const assigned = await task();
  assert.deepEqual([assigned?.nodeId, assigned?.hostAccessAllowed], ['new', true]);
  await scheduler.stop();
});
