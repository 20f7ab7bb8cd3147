import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  Cluster,
  ClusterSpec,
  ContainerSpec,
  ContainerStatus,
  Mount,
  MountType,
  Node,
  OrchestrationConfig,
  RestartPolicy,
  Service,
  ServiceSpec,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { makeTask, type TaskFacts } from '../testing/tasks.ts';
import { historyLimit, isRemovable, planHistory, planOrphans } from './plan.ts';

const { FAILED, NEW, ORPHANED, PENDING, REMOVE, RUNNING, SHUTDOWN } = TaskState;

const nodeOf = (id: string): Node | undefined => (id === 'gone' ? undefined : Node.create({ id }));

const removals: readonly [string, TaskFacts, boolean][] = [
  ['active and running', { desired: RUNNING, node: 'a' }, false],
  ['active and failed', { desired: RUNNING, state: FAILED, node: 'a' }, false],
  ['marked for removal and still running', { desired: REMOVE, node: 'a' }, false],
  ['marked for removal and stopped', { desired: REMOVE, state: SHUTDOWN, node: 'a' }, true],
  ['marked for removal and never assigned', { desired: REMOVE, state: PENDING }, true],
  ['marked for removal on a removed node', { desired: REMOVE, node: 'gone' }, true],
  ['marked for removal and orphaned', { desired: REMOVE, state: ORPHANED, node: 'a' }, true],
  ['shut down and stopped', { desired: SHUTDOWN, state: SHUTDOWN, node: 'a' }, false],
];
for (const [name, info, expected] of removals) {
  test(`reaper: a task ${name} → ${expected ? 'deleted' : 'kept'}`, () => {
    assert.equal(isRemovable(makeTask(info), nodeOf), expected);
  });
}

const orphans: readonly [string, TaskFacts, 'removed' | 'retired' | 'left'][] = [
  ['runs', { node: 'a' }, 'retired'],
  ['is being stopped', { node: 'a', desired: REMOVE }, 'left'],
  ['has ended', { node: 'a', state: FAILED, desired: SHUTDOWN }, 'removed'],
  ['was never assigned', { state: NEW }, 'removed'],
  ['is on a removed node', { node: 'gone' }, 'removed'],
];
for (const [name, info, expected] of orphans) {
  test(`reaper: the service was removed and its task ${name} → ${expected}`, () => {
    const { remove, retire } = planOrphans([makeTask(info)], nodeOf);
    const actual = remove.length > 0 ? 'removed' : retire.length > 0 ? 'retired' : 'left';
    assert.equal(actual, expected);
  });
}

function serviceWith(maxAttempts: number, state?: UpdateStatusUpdateState): Service {
  const restart = RestartPolicy.create({ maxAttempts });
  return Service.create({
    spec: ServiceSpec.create({ task: TaskSpec.create({ restart }) }),
    updateStatus: state === undefined ? undefined : UpdateStatus.create({ state }),
  });
}

function clusterWith(taskHistoryRetentionLimit: number): Cluster {
  const orchestration = OrchestrationConfig.create({ taskHistoryRetentionLimit });
  return Cluster.create({ spec: ClusterSpec.create({ orchestration }) });
}

const limits: readonly [string, Service | undefined, Cluster | undefined, number][] = [
  ['no settings → 5', undefined, undefined, 5],
  ['cluster limit 2 → 2', serviceWith(0), clusterWith(2), 2],
  ['cluster limit -1 → all', serviceWith(0), clusterWith(-1), Number.POSITIVE_INFINITY],
  ['8 restart attempts → one more', serviceWith(8), clusterWith(2), 9],
  [
    'a running update → enough tasks to find its attempts',
    serviceWith(0, UpdateStatusUpdateState.UPDATING),
    clusterWith(0),
    5,
  ],
];
for (const [name, service, cluster, expected] of limits) {
  test(`history limit: ${name}`, () => {
    assert.equal(historyLimit(service, cluster), expected);
  });
}

const taskFacts: fc.Arbitrary<TaskFacts> = fc.record({
  createdMs: fc.nat(20),
  desired: fc.constantFrom(RUNNING, SHUTDOWN),
  state: fc.constantFrom(PENDING, RUNNING, SHUTDOWN, FAILED),
  node: fc.constantFrom('a', 'gone'),
});

test('history: any slot → keeps the newest and all running tasks, deletes the oldest first', async () => {
  await fc.assert(
    fc.property(fc.array(taskFacts, { maxLength: 12 }), fc.nat(8), (list, limit) => {
      const tasks = list.map((info, index) => makeTask({ ...info, id: `t${index}` }));
      const removed = planHistory(tasks, limit, nodeOf);
      assert.ok(removed.length <= Math.max(0, tasks.length - limit));
      const newestMs = Math.max(0, ...list.map(({ createdMs = 0 }) => createdMs));
      const kept = tasks.filter((task) => !removed.includes(task));
      assert.ok(tasks.length === 0 || kept.length > 0);
      for (const task of removed) {
        assert.equal(task.desiredState, SHUTDOWN);
        const isLive = task.status?.state === RUNNING && task.nodeId !== 'gone';
        assert.ok(!isLive);
      }
      if (removed.length > 0) {
        const created = kept.map((task) => (task.meta?.createdAt?.nanos ?? 0) / 1e6);
        assert.ok(created.includes(newestMs));
      }
    }),
  );
});

test('history: a task with a volume waits for a node → the task that shows where it was stays', () => {
  const mount = Mount.create({ type: MountType.VOLUME, source: 'db' });
  const spec = { container: ContainerSpec.create({ mounts: [mount] }) };
  const ended = { desired: SHUTDOWN, state: SHUTDOWN, spec };
  const container = ContainerStatus.create({ containerId: 'c' });
  const ran = makeTask({ ...ended, node: 'a', createdMs: 1 });
  const tasks = [
    makeTask({ ...ended, node: 'b', createdMs: 0 }),
    { ...ran, status: TaskStatus.create({ ...ran.status, container }) },
    makeTask({ ...ended, createdMs: 2 }),
  ];
  const [oldest, home, skipped] = tasks;
  const waiting = makeTask({ state: PENDING, spec, createdMs: 3 });
  assert.deepEqual(planHistory([...tasks, waiting], 0, nodeOf), [oldest, skipped]);
  const assigned = makeTask({ state: RUNNING, node: 'a', spec, createdMs: 3 });
  assert.deepEqual(planHistory([...tasks, assigned], 0, nodeOf), [oldest, home, skipped]);
});

test('history: an old task is out of reach → the attempts after it stay, so that they are counted', () => {
  const lost = makeTask({ desired: SHUTDOWN, state: RUNNING, node: 'a', createdMs: 0 });
  const failed = makeTask({ desired: SHUTDOWN, state: FAILED, node: 'b', createdMs: 1 });
  const restarted = makeTask({ desired: RUNNING, state: RUNNING, node: 'b', createdMs: 2 });
  assert.deepEqual(planHistory([lost, failed, restarted], 2, nodeOf), []);
});
