import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { putGroup } from '#manager/sources/takeover/groups';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Allocator } from '#manager/tasks/allocator/allocator';
import { Releases } from '#manager/tasks/allocator/releases';
import { Orchestrator } from '#manager/tasks/orchestrator/orchestrator';
import { Scheduler } from '#manager/tasks/scheduler/scheduler';
import { isTerminal, observedState } from '#model/base/task-state';
import { firstIteration } from '#model/service/iteration';
import {
  NodeStatus,
  NodeStatusState,
  Placement,
  RestartPolicy,
  RestartPolicyRestartCondition,
  StoreSnapshot,
  TakeoverGroup,
  type TakeoverPlace,
  TaskState,
} from '#proto/gen/swarm';
import { findingJson } from '#services/daemon/takeover/finding';
import { convertState } from './convert.ts';
import { service, swarm, task } from './testing/docker-swarm.ts';

const { COMPLETE, FAILED, SHUTDOWN } = TaskState;
const { NONE, ON_FAILURE } = RestartPolicyRestartCondition;

/** Runs a leader on the converted state. Returns its new tasks as `SERVICE.SLOT on NODE`. */
async function newTasks(
  docker: StoreSnapshot,
  places: readonly TakeoverPlace[] = [],
): Promise<string[]> {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  store.leadershipChanged(false);
  await store.restore([StoreSnapshot.encode(convertState(docker, []).store)]);
  store.leadershipChanged(true);
  const status = NodeStatus.create({ state: NodeStatusState.READY });
  await store.update((tx) => {
    for (const node of tx.node.all()) tx.update('node', { ...node, status });
    putGroup(tx, TakeoverGroup.create({ name: 'app', phase: 'entering-shoal', places }));
  });
  const releases = new Releases(() => clock.now());
  const deps = { clock, store, releases, random: seededRandom(1), log: nullLogger };
  const loops = [new Orchestrator(deps), new Allocator({}, deps), new Scheduler(deps)];
  for (const loop of loops) loop.start();
  for (let second = 0; second < 10; second++) await clock.advanceAsync(1_000);
  await Promise.all(loops.map((loop) => loop.stop()));
  return store.view.task
    .all()
    .filter((one) => !isTerminal(observedState(one)))
    .map(({ serviceId, slot, nodeId }) => `${serviceId}.${slot} on ${nodeId}`)
    .sort();
}

function withRestart(policy: Partial<RestartPolicy>): { task: { restart: RestartPolicy } } {
  return { task: { restart: RestartPolicy.create(policy) } };
}

function withoutNodes(tasks: readonly string[]): string[] {
  return tasks.map((text) => text.replace(/ on .*/, ''));
}

test('import: replicas with volumes → each starts where it ran last, in its own slot', async () => {
  const db = service('db', { volumes: ['data'], spec: { replicated: { replicas: 2 } } });
  const shard = service('shard', { volumes: ['shard-{{.Task.Slot}}'] });
  const tasks = [
    ...[task(db, 1, 'n1', SHUTDOWN), task(db, 1, 'n3'), task(db, 5, 'n3')],
    task(shard, 4, 'n2'),
  ];
  assert.deepEqual(await newTasks(swarm({ services: [db, shard], tasks })), [
    'db.1 on n3',
    'db.5 on n3',
    'shard.4 on n2',
  ]);
});

test('import: a replica that waits for its restart → starts at the data of its last task', async () => {
  const db = service('db', { volumes: ['data'] });
  const waiting = { ...task(db, 1, '', TaskState.PENDING), desiredState: TaskState.RUNNING };
  const tasks = [task(db, 1, 'n1', SHUTDOWN), task(db, 1, 'n2', FAILED), waiting];
  assert.deepEqual(await newTasks(swarm({ services: [db], tasks })), ['db.1 on n2']);
});

test('import: jobs → only slots and nodes without a completion of this run get a task', async () => {
  const jobStatus = { ...firstIteration(0), jobIteration: { index: 1 } };
  const replicatedJob = { maxConcurrent: 2, totalCompletions: 2 };
  const job = (id: string, spec: object) => ({ ...service(id, { spec }), jobStatus });
  const done = job('done', { replicatedJob });
  const half = job('half', { replicatedJob });
  const each = job('each', { globalJob: {} });
  const current = [
    ...[task(done, 0, 'n1', COMPLETE), task(done, 1, 'gone', COMPLETE)],
    ...[task(half, 0, 'n1', COMPLETE), task(half, 1, 'n1')],
    ...[task(each, 0, 'n1', COMPLETE), task(each, 0, 'n2', COMPLETE)],
  ].map((one) => ({ ...one, desiredState: COMPLETE, jobIteration: { index: 1 } }));
  const earlier = { ...task(half, 1, 'n1', COMPLETE), jobIteration: { index: 0 } };
  const docker = swarm({ services: [done, half, each], tasks: [...current, earlier] });
  assert.deepEqual(withoutNodes(await newTasks(docker)), ['each.0', 'half.1']);
  assert.deepEqual(
    convertState(docker, [])
      .findings.map(findingJson)
      .map(({ name, severity }) => `${name} ${severity}`),
    ['half differs', 'each differs'],
  );
});

test('import: restart condition none → a running task gets a successor, an ended one none', async () => {
  const none = withRestart({ condition: NONE });
  const once = service('once', { ...none, spec: { replicated: { replicas: 3 } } });
  const each = service('each', { ...none, spec: { global: {} } });
  const unnoticed = { ...task(once, 3, 'n1', FAILED), desiredState: TaskState.RUNNING };
  const tasks = [
    ...[task(once, 1, 'n1', COMPLETE), task(once, 2, 'n1', SHUTDOWN), task(once, 2, 'n1')],
    ...[unnoticed, task(each, 0, 'n1', COMPLETE), task(each, 0, 'n2'), task(each, 0, 'n3', FAILED)],
  ];
  // A change of the service since then has not run its tasks again in Docker either.
  const services = [{ ...once, specVersion: { index: 1 } }, each];
  const started = await newTasks(swarm({ services, tasks }));
  assert.deepEqual(withoutNodes(started), ['each.0', 'once.2']);
  assert.equal(started[0], 'each.0 on n2');
});

test('import: restart on failure → neither a success nor the last attempt is repeated', async () => {
  const policy = withRestart({ condition: ON_FAILURE, maxAttempts: 1 });
  const app = service('app', { ...policy, spec: { replicated: { replicas: 3 } } });
  const tasks = [
    task(app, 1, 'n1', COMPLETE),
    ...[task(app, 2, 'n1', FAILED), task(app, 2, 'n1', FAILED)],
    task(app, 3, 'n1', FAILED),
  ];
  assert.deepEqual(withoutNodes(await newTasks(swarm({ services: [app], tasks }))), ['app.3']);
});

test('release: replicas without volumes → each on its former node, unless that cannot take it', async () => {
  const placement = Placement.create({ constraints: ['node.id!=n1'] });
  const web = service('web', { task: { placement }, spec: { replicated: { replicas: 4 } } });
  const former = { 1: 'n1', 2: 'n3', 3: 'n3', 7: 'n3' };
  const places = Object.entries(former).map(([slot, nodeId]) => {
    return { serviceId: 'web', slot: Number(slot), nodeId };
  });
  const tasks = places.map(({ slot, nodeId }) => task(web, slot, nodeId));
  assert.deepEqual(await newTasks(swarm({ services: [web], tasks }), places), [
    'web.1 on n2',
    'web.2 on n3',
    'web.3 on n3',
    'web.7 on n3',
  ]);
});
