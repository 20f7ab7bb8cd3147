import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { setShutDown } from '#manager/nodes/dispatcher/node-writes';
import { observedState } from '#model/base/task-state';
import {
  ContainerSpec,
  ContainerStatus,
  Mount,
  MountType,
  NodeSpecAvailability,
  NodeStatusState,
  Placement,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Task,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { isActive } from '../task.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';
import { settleLostTasks } from './returned-node.ts';

const pinned = { placement: Placement.create({ constraints: ['node.hostname==n1'] }) };
const startFirst = { update: UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST }) };

/** A service that runs on n1, and a second node. */
async function setUp(change: ServiceChange): Promise<{ cluster: TestCluster; first: Task }> {
  const cluster = new TestCluster();
  await cluster.addNodes('n1');
  await cluster.createService('db', { image: 'a', ...change });
  await cluster.run(1_000);
  await cluster.addNodes('n2');
  return { cluster, first: must(cluster.running('db')[0], 'the service runs') };
}

async function lose(cluster: TestCluster, forMs = 2_000): Promise<void> {
  cluster.silent.add('n1');
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await cluster.run(forMs);
}

/** Brings n1 back, and returns the tasks that run when everything has settled. */
async function regain(
  cluster: TestCluster,
  running?: readonly string[],
  starting?: readonly string[],
  started?: readonly string[],
): Promise<Task[]> {
  cluster.silent.delete('n1');
  await cluster.returnNode('n1', running && new Set(running), new Set(starting), new Set(started));
  cluster.behave = () => 'healthy';
  await cluster.run(30_000, 500);
  await cluster.stop();
  assert.ok(cluster.tasks('db').every(({ isLost }) => !isLost));
  return cluster.running('db');
}

const ids = (tasks: readonly Task[]): string[] => tasks.map(({ id }) => id).sort();

/** Lets the newest task end after its container was started. */
async function crashReplacement(cluster: TestCluster): Promise<void> {
  const task = must(cluster.tasks('db').find(isActive), 'there is a replacement');
  const container = ContainerStatus.create({ containerId: 'c' });
  const status = TaskStatus.create({ state: TaskState.FAILED, container });
  await cluster.store.update((tx) => tx.update('task', { ...task, status }));
  await cluster.run(100);
}

describe('a node returns', () => {
  const none = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
  const job = { replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 }) };
  const unmovable: Readonly<Record<string, ServiceChange>> = {
    'a replica that fits on no other node': { replicas: 1, task: pinned },
    'a replica that is never restarted': { replicas: 1, task: { restart: none } },
    'a task of a global service': { task: pinned },
    'a task of a job': { spec: job, task: pinned },
  };
  for (const [name, change] of Object.entries(unmovable)) {
    test(`${name} → resumed, and no other task is left`, async () => {
      const { cluster, first } = await setUp(change);
      await lose(cluster);
      assert.equal(cluster.running('db').length, 0);
      await cluster.restartLeader();
      assert.deepEqual(ids(await regain(cluster, [first.id])), [first.id]);
      assert.deepEqual(ids(cluster.tasks('db')), [first.id]);
    });
  }

  for (const behaviour of ['slow', 'rejects'] as const) {
    test(`the replacement does not get to run (${behaviour}) → resumed`, async () => {
      const { cluster, first } = await setUp({ replicas: 1 });
      cluster.behave = () => behaviour;
      await lose(cluster);
      assert.ok(cluster.tasks('db').some(({ nodeId }) => nodeId === 'n2'));
      assert.deepEqual(ids(await regain(cluster)), [first.id]);
    });
  }

  test('the replacement runs → it stays, and the old task stops', async () => {
    const { cluster, first } = await setUp({ replicas: 1 });
    await lose(cluster);
    const replacement = ids(cluster.running('db'));
    assert.deepEqual(ids(await regain(cluster, [first.id])), replacement);
    assert.equal(cluster.store.view.task.get(first.id)?.status?.state, TaskState.SHUTDOWN);
  });

  test('the container ended with its machine → the replacement that is starting stays', async () => {
    const { cluster } = await setUp({ replicas: 1 });
    cluster.behave = () => 'slow';
    await lose(cluster);
    const replacement = ids(cluster.tasks('db').filter(isActive));
    assert.deepEqual(ids(await regain(cluster, [])), replacement);
  });

  for (const [name, change, isResumed] of [
    ['no other node fits', { replicas: 1, task: pinned }, true],
    ['its service is global', { task: pinned }, true],
    ['another node has its replacement', { replicas: 1 }, false],
    ['it belongs to a job', { spec: job, task: pinned }, false],
  ] as const) {
    /** Loses n1 before the leader has heard that the task has started. */
    const loseEarly = async (): Promise<[TestCluster, string[]]> => {
      const cluster = new TestCluster();
      cluster.behave = () => 'slow';
      await cluster.addNodes('n1');
      cluster.silent.add('n1');
      await cluster.createService('db', change);
      await cluster.run(1_000);
      await cluster.addNodes('n2');
      const own = ids(cluster.tasks('db'));
      await lose(cluster);
      return [cluster, own];
    };

    test(`a task is starting, and ${name} → ${isResumed ? 'resumed' : 'not resumed'}`, async () => {
      const [cluster, own] = await loseEarly();
      const running = await regain(cluster, [], own);
      assert.equal(running.length, 1);
      assert.equal(running[0]?.id === own[0], isResumed);
    });

    test(`a task has started, the runtime is away, and ${name} → resumed`, async () => {
      const [cluster, own] = await loseEarly();
      assert.deepEqual(ids(await regain(cluster, undefined, own, own)), own);
    });
  }

  for (const runs of [true, false]) {
    const outcome = runs ? 'runs again → resumed' : 'has stopped → replaced';
    test(`the machine announced a shutdown, and the container ${outcome}`, async () => {
      const { cluster, first } = await setUp({ replicas: 1, task: pinned });
      cluster.silent.add('n1');
      await cluster.store.update((tx) => setShutDown(tx, 'n1', cluster.clock.now()));
      await cluster.run(30_000, 500);
      const running = await regain(cluster, runs ? [first.id] : []);
      assert.equal(running.length, 1);
      assert.equal(running[0]?.id === first.id, runs);
    });
  }

  test('the replacement crashed → resumed, unless it had a volume of its own', async () => {
    const mounts = [Mount.create({ type: MountType.VOLUME, source: 'data', target: '/data' })];
    for (const container of [ContainerSpec.create(), ContainerSpec.create({ mounts })]) {
      const { cluster, first } = await setUp({ replicas: 1, task: { container } });
      await lose(cluster);
      await crashReplacement(cluster);
      const [running] = await regain(cluster, [first.id]);
      assert.equal(running?.id === first.id, container.mounts.length === 0);
    }
  });

  test('an update completed meanwhile, and its task is between two runs → not resumed', async () => {
    const { cluster, first } = await setUp({ replicas: 1 });
    await lose(cluster);
    await cluster.updateService('db', { image: 'b' });
    await cluster.run(60_000, 500);
    await crashReplacement(cluster);
    await cluster.returnNode('n1');
    assert.equal(cluster.store.view.task.get(first.id)?.desiredState, TaskState.SHUTDOWN);
    await cluster.stop();
  });

  test('an update began meanwhile → it replaces the resumed task', async () => {
    const { cluster, first } = await setUp({ replicas: 1, task: pinned });
    await lose(cluster);
    await cluster.updateService('db', { image: 'b' });
    await cluster.run(1_000);
    const running = await regain(cluster, [first.id]);
    assert.deepEqual(
      running.map(({ spec }) => spec?.container?.image),
      ['b'],
    );
    assert.equal(cluster.service('db').updateStatus?.state, UpdateStatusUpdateState.COMPLETED);
  });

  test('a start-first update had failed → the task that served is resumed', async () => {
    const { cluster, first } = await setUp({ replicas: 1, task: pinned, spec: startFirst });
    cluster.behave = ({ id }) => (id === first.id ? 'healthy' : 'rejects');
    await cluster.updateService('db', { image: 'b' });
    await cluster.run(10_000);
    await lose(cluster);
    assert.deepEqual(ids(await regain(cluster, [first.id])), [first.id]);
  });

  const stops: Readonly<Record<string, (cluster: TestCluster) => Promise<void>>> = {
    'scaled to 0': (cluster) => cluster.updateService('db', { replicas: 0 }),
    drained: (cluster) => cluster.setNode('n1', { availability: NodeSpecAvailability.DRAIN }),
    removed: (cluster) => cluster.removeService('db'),
  };
  for (const [name, stop] of Object.entries(stops)) {
    test(`${name} meanwhile → not resumed`, async () => {
      const { cluster, first } = await setUp({ replicas: 1, task: pinned });
      await lose(cluster);
      await stop(cluster);
      await cluster.run(100);
      assert.deepEqual(await regain(cluster, [first.id]), []);
    });
  }

  test('the node had been told to stop the task → not resumed', async () => {
    const { cluster, first } = await setUp({ replicas: 1, task: pinned });
    cluster.stopMs = 10_000;
    await cluster.updateService('db', { image: 'b' });
    await cluster.run(500);
    await lose(cluster);
    await cluster.returnNode('n1', new Set([first.id]));
    assert.equal(cluster.store.view.task.get(first.id)?.desiredState, TaskState.SHUTDOWN);
    await cluster.stop();
  });

  test('more lost tasks than fit into a log entry → resumed in several transactions', async () => {
    const container = ContainerSpec.create({ env: [`A=${'x'.repeat(100_000)}`] });
    const { cluster } = await setUp({ replicas: 12, task: { ...pinned, container } });
    await cluster.run(1_000);
    const before = ids(cluster.running('db'));
    await lose(cluster);
    await cluster.setNode('n1', { state: NodeStatusState.READY });
    assert.equal(await cluster.store.update((tx) => settleLostTasks(tx, 'n1', undefined)), true);
    assert.deepEqual(ids(await regain(cluster)), before);
  });

  test('any outages → a container ends only after its replacement has run', async () => {
    const event = fc.record({
      nodeId: fc.constantFrom('n1', 'n2', 'n3'),
      kind: fc.constantFrom('down', 'up', 'up', 'step', 'step', 'run', 'new leader'),
    });
    const service = fc.constantFrom<ServiceChange>(
      { replicas: 3 },
      { replicas: 2, task: pinned },
      {},
    );
    const property = fc.property(
      service,
      fc.array(event, { maxLength: 30 }),
      async (change, events) => {
        const cluster = new TestCluster();
        await cluster.addNodes('n1', 'n2', 'n3');
        await cluster.createService('db', change);
        await cluster.run(1_000);
        const replicas = cluster.running('db').length;
        const harmed = watchHarm(cluster);
        const ups = ['n1', 'n2', 'n3'].map((nodeId) => ({ nodeId, kind: 'up' }));
        for (const { nodeId, kind } of [...events, ...ups]) await happen(cluster, nodeId, kind);
        await cluster.run(2_000);
        await cluster.stop();
        assert.deepEqual(harmed, []);
        assert.equal(cluster.running('db').length, replicas);
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});

async function happen(cluster: TestCluster, nodeId: string, kind: string): Promise<void> {
  if (kind === 'down') {
    cluster.silent.add(nodeId);
    await cluster.setNode(nodeId, { state: NodeStatusState.DOWN });
  } else if (kind === 'up') {
    cluster.silent.delete(nodeId);
    await cluster.returnNode(nodeId);
  } else if (kind === 'new leader') await cluster.restartLeader();
  else await cluster.run(kind === 'run' ? 500 : 50);
}

/** Collects the running tasks that their nodes are told to stop while no other one serves the slot. */
function watchHarm({ store }: TestCluster): string[] {
  const harmed: string[] = [];
  const isTold = (task: Task): boolean => !isActive(task) && !task.isLost;
  const runs = (task: Task): boolean => observedState(task) === TaskState.RUNNING;
  store.watch(({ changes }) => {
    for (const { table, object: task, previous } of changes) {
      if (table !== 'task' || previous === undefined) continue;
      if (!runs(task) || !isTold(task) || isTold(previous)) continue;
      const isServed = store.view.task
        .where('service', task.serviceId)
        .filter(({ slot, nodeId }) =>
          task.slot === 0 ? nodeId === task.nodeId : slot === task.slot,
        )
        .some((other) => isActive(other) && runs(other));
      if (!isServed) harmed.push(task.id);
    }
  });
  return harmed;
}
