import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { asInDocker } from '#manager/sources/takeover/keeper';
import { observedState } from '#model/base/task-state';
import { durationOfMs } from '#model/base/time';
import {
  NodeStatusState,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  TaskState,
} from '#proto/gen/swarm';
import { type ServiceChange, TestCluster } from './testing/test-cluster.ts';

const { NONE, ANY, ON_FAILURE } = RestartPolicyRestartCondition;

function restart(condition: RestartPolicyRestartCondition): ServiceChange {
  return { task: { restart: RestartPolicy.create({ condition, delay: durationOfMs(3_600_000) }) } };
}

async function start(context: TestContext, change: ServiceChange): Promise<TestCluster> {
  const cluster = new TestCluster();
  context.after(() => cluster.stop());
  await cluster.addNodes('a', 'b');
  await cluster.createService('web', change);
  return cluster;
}

/** Holds or releases the service, and lets a second pass. */
async function setInDocker(
  cluster: TestCluster,
  runsInDocker: boolean,
  more: Partial<Service> = {},
) {
  const service = { ...cluster.service('web'), ...more, runsInDocker };
  await cluster.store.update((tx) =>
    tx.update('service', runsInDocker ? asInDocker(service) : service),
  );
  await cluster.run(1_000);
}

const job = { replicatedJob: { maxConcurrent: 2, totalCompletions: 2 } };
const modes: Readonly<Record<string, ServiceChange>> = {
  replicated: { replicas: 2 },
  global: {},
  'replicated job': { spec: job },
  'global job': { spec: { globalJob: {} } },
};

for (const [mode, change] of Object.entries(modes)) {
  test(`hold: ${mode}, never restarted → no task, and new ones at once after the release`, async (context) => {
    const cluster = await start(context, { ...change, ...restart(NONE) });
    await cluster.run(1_000);
    assert.equal(cluster.running('web').length, 2);
    await setInDocker(cluster, true);
    assert.deepEqual(cluster.tasks('web'), []);
    await setInDocker(cluster, false);
    assert.equal(cluster.running('web').length, 2);
  });
}

for (const condition of [NONE, ANY]) {
  test(`hold: the tasks had failed, condition ${condition} → the release does not wait`, async (context) => {
    const cluster = await start(context, { replicas: 2, ...restart(condition) });
    cluster.behave = () => 'fails';
    await cluster.run(1_000);
    await setInDocker(cluster, true);
    cluster.behave = () => 'healthy';
    await setInDocker(cluster, false);
    assert.equal(cluster.running('web').length, 2);
  });
}

test('hold: a job has completed one slot → only the other one runs again', async (context) => {
  const cluster = await start(context, { spec: job, ...restart(ON_FAILURE) });
  cluster.behave = ({ slot }) => (slot === 0 ? 'completes' : 'fails');
  await cluster.run(1_000);
  await setInDocker(cluster, true);
  assert.deepEqual(cluster.tasks('web').map(observedState), [TaskState.COMPLETE]);
  cluster.behave = () => 'healthy';
  await setInDocker(cluster, false);
  assert.deepEqual(
    cluster.running('web').map(({ slot }) => slot),
    [1],
  );
});

test('hold: a task has ended in Docker → it stays, and its slot does not run again', async (context) => {
  const cluster = await start(context, { replicas: 1, ...restart(NONE) });
  cluster.behave = () => 'completes';
  await cluster.run(1_000);
  const dockerTaskIds = cluster.tasks('web').map(({ id }) => id);
  await setInDocker(cluster, true, { dockerTaskIds });
  await setInDocker(cluster, false);
  assert.deepEqual(
    cluster.tasks('web').map(({ id }) => id),
    dockerTaskIds,
  );
});

test('hold: a lost node returns with its container → the task is not resumed', async (context) => {
  const cluster = await start(context, {});
  await cluster.run(1_000);
  cluster.silent.add('b');
  await cluster.setNode('b', { state: NodeStatusState.DOWN });
  await setInDocker(cluster, true);
  cluster.silent.clear();
  await cluster.returnNode('b', new Set(cluster.tasks('web').map(({ id }) => id)));
  await cluster.run(1_000);
  assert.deepEqual(cluster.tasks('web'), []);
});

test('release: Docker had gaps in its slots → the replicas keep their numbers', async (context) => {
  const cluster = await start(context, { replicas: 3 });
  await setInDocker(cluster, true, { dockerSlots: [2, 5] });
  await setInDocker(cluster, false);
  assert.deepEqual(
    cluster
      .running('web')
      .map(({ slot }) => slot)
      .sort(),
    [1, 2, 5],
  );
});
