import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { statusFor } from '#model/reasons/task';
import {
  RestartPolicy,
  RestartPolicyRestartCondition,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { TestCluster } from '../testing/test-cluster.ts';

async function clusterOf(t: TestContext, ...nodes: string[]): Promise<TestCluster> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes(...nodes);
  return cluster;
}

test('full node: the report of a start is still on its way → the task stays', async (t) => {
  const cluster = await clusterOf(t, 'n1');
  await cluster.createService('web', { replicas: 1 });
  await cluster.runUntil(() => cluster.tasks('web')[0]?.status?.state === TaskState.PREPARING);
  const tasks = cluster.tasks('web');
  cluster.silent.add('n1');
  await cluster.addNodes('n2');
  await cluster.setFull('n1', true);
  await cluster.run(1_000);
  assert.deepEqual(cluster.tasks('web'), tasks);
});

test('full node: it reports that a task waits → replaced, even if it must never restart', async (t) => {
  const cluster = await clusterOf(t, 'n1');
  const restart = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
  await cluster.createService('web', { replicas: 1, task: { restart } });
  await cluster.runUntil(() => cluster.running('web').length === 1);
  await cluster.updateService('web', { replicas: 2 });
  const arrived = () =>
    cluster.tasks('web').find((each) => observedState(each) === TaskState.PREPARING);
  await cluster.runUntil(() => arrived() !== undefined);
  const [old, stranded] = [cluster.running('web')[0], arrived()];
  await cluster.addNodes('n2');
  await cluster.setFull('n1', true);
  await cluster.clock.advanceAsync(0);
  await cluster.store.update((tx) => {
    const task = must(arrived(), 'the task is still preparing');
    const status = task.status && {
      ...task.status,
      ...statusFor({ code: 'node-unfit', detail: 'disk full: /data' }),
    };
    tx.update('task', { ...task, status });
  });
  await cluster.runUntil(() => cluster.running('web').length === 2, 2_000);
  assert.deepEqual(
    cluster
      .running('web')
      .map(({ nodeId }) => nodeId)
      .sort(),
    ['n1', 'n2'],
  );
  assert.ok(cluster.running('web').some(({ id }) => id === old?.id));
  const left = cluster.store.view.task.get(stranded?.id ?? '');
  assert.equal(left?.desiredState ?? TaskState.REMOVE, TaskState.REMOVE);
});

for (const [mode, change] of [
  ['global', {}],
  ['replicated', { replicas: 1 }],
] as const) {
  test(`full node: update of a ${mode} task that cannot move → it runs on until there is space`, async (t) => {
    const cluster = await clusterOf(t, 'n1');
    await cluster.createService('web', { ...change, image: 'web:1' });
    await cluster.runUntil(() => cluster.running('web').length === 1);
    const [old] = cluster.running('web');
    await cluster.setFull('n1', true);
    await cluster.updateService('web', { image: 'web:2' });
    await cluster.run(600_000, 20_000);
    assert.deepEqual(cluster.tasks('web'), [old]);
    const status = () => cluster.service('web').updateStatus;
    assert.match(
      status()?.message ?? '',
      /waiting for node n1, which takes no new tasks \(disk full: \/data\)/,
    );
    await cluster.setFull('n1', false);
    await cluster.runUntil(() => status()?.state === UpdateStatusUpdateState.COMPLETED);
    assert.equal(cluster.running('web')[0]?.spec?.container?.image, 'web:2');
  });
}

test('full node: another node joins while an update waits → the update goes on at once', async (t) => {
  const cluster = await clusterOf(t, 'n1');
  await cluster.createService('web', { replicas: 2, image: 'web:1' });
  await cluster.runUntil(() => cluster.running('web').length === 2);
  await cluster.setFull('n1', true);
  await cluster.updateService('web', { image: 'web:2' });
  await cluster.run(200);
  assert.equal(cluster.tasks('web').length, 2);
  await cluster.addNodes('n2');
  await cluster.clock.advanceAsync(0);
  assert.ok(cluster.tasks('web').length > 2);
});
