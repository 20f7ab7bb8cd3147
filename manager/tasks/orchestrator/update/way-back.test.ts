import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { stackLabel } from '#model/access/roles';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type Task,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { type Behaviour, type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const { PAUSED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const volume = Mount.create({ type: MountType.VOLUME, source: 'data', target: '/data' });
const withData = { task: { container: ContainerSpec.create({ mounts: [volume] }) } };

function inStack(name: string, labels: Record<string, string> = {}): Partial<ServiceSpec> {
  return { annotations: Annotations.create({ name, labels: { [stackLabel]: 'shop', ...labels } }) };
}

/** `late` runs and then fails, and `early` never gets beyond its start. */
function behave({ spec, serviceId }: Task): Behaviour {
  const image = spec?.container?.image;
  if (image === 'early') return 'slow';
  if (image === 'late') return 'fails';
  return serviceId === 'migrate' ? 'completes' : 'healthy';
}

async function emptyCluster(t: TestContext): Promise<TestCluster> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2');
  cluster.behave = behave;
  return cluster;
}

async function start(cluster: TestCluster, change: ServiceChange = {}): Promise<TestCluster> {
  await cluster.createService('web', { replicas: 1, image: 'v1', spec: inStack('web'), ...change });
  await cluster.run(10_000, 250);
  return cluster;
}

async function update(cluster: TestCluster, image: string, id = 'web'): Promise<void> {
  await cluster.updateService(id, { image });
  for (let round = 0; round < 30; round++) {
    await cluster.run(1_000, 125);
    await cluster.store.update((tx) => {
      for (const task of tx.task.all()) {
        if (behave(task) !== 'slow' || task.status?.state !== TaskState.STARTING) continue;
        const status = TaskStatus.create({
          ...task.status,
          state: TaskState.FAILED,
          err: 'exit 1',
        });
        tx.update('task', { ...task, status });
      }
    });
  }
}

function outcome(cluster: TestCluster, id = 'web'): unknown[] {
  const { updateStatus, spec } = cluster.service(id);
  return [updateStatus?.state, spec?.task?.container?.image];
}

const open = UpdateConfig.create({ parallelism: 0, isFailureActionOpen: true });

for (const [name, change, image] of [
  ['a crash without data', {}, 'late'],
  ['a crash with data, before the task is ready', withData, 'early'],
  ['all replicas at once', { replicas: 3, spec: { update: open } }, 'late'],
] as const) {
  test(`way back: ${name} → the service returns to what worked`, async (t) => {
    const cluster = await start(await emptyCluster(t), change);
    await update(cluster, image);
    assert.deepEqual(outcome(cluster), [ROLLBACK_COMPLETED, 'v1']);
    assert.ok(cluster.running('web').length > 0);
    assert.equal(cluster.service('web').wayBack, undefined);
  });
}

for (const [name, change] of [
  ['the spec names pause', { spec: { update: UpdateConfig.create({ parallelism: 1 }) } }],
  ['other replicas still serve', { replicas: 3 }],
] as const) {
  test(`way back: ${name} → the update pauses`, async (t) => {
    const cluster = await start(await emptyCluster(t), change);
    await update(cluster, 'early');
    assert.deepEqual(outcome(cluster), [PAUSED, 'early']);
    assert.doesNotMatch(cluster.service('web').updateStatus?.message ?? '', /rollback/);
  });
}

test('way back: the next bad release comes during the rollback → it goes back again', async (t) => {
  const cluster = await start(await emptyCluster(t), withData);
  cluster.behave = (task) => (task.spec?.container?.image === 'v1' ? 'slow' : behave(task));
  await update(cluster, 'early');
  assert.deepEqual(outcome(cluster), [UpdateStatusUpdateState.ROLLBACK_STARTED, 'v1']);
  cluster.behave = behave;
  await update(cluster, 'early');
  assert.deepEqual(outcome(cluster), [ROLLBACK_COMPLETED, 'v1']);
});

test('way back: a new task has been ready with data → it pauses, and names the command', async (t) => {
  const cluster = await start(await emptyCluster(t), withData);
  await update(cluster, 'late');
  assert.deepEqual(outcome(cluster), [PAUSED, 'late']);
  const { updateStatus, wayBack } = cluster.service('web');
  assert.match(updateStatus?.message ?? '', /has been ready .*"shoal service rollback web"/);
  assert.equal(wayBack?.hasNewData, true);
});

for (const [name, labels] of [
  ['waits for it', { 'shoal.depends-on': 'migrate:completed' }],
  ['only shares its stack', {}],
] as const) {
  test(`way back: a migration, and a service that ${name} → back only if it has not run`, async (t) => {
    const cluster = await emptyCluster(t);
    const replicatedJob = ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 });
    const spec = { ...inStack('migrate'), replicatedJob };
    await cluster.createService('migrate', { image: 'v1', spec });
    await start(cluster, { spec: inStack('web', labels) });
    await update(cluster, 'early');
    assert.deepEqual(outcome(cluster), [ROLLBACK_COMPLETED, 'v1']);
    await cluster.updateService('migrate', { image: 'v2' });
    await update(cluster, 'early');
    assert.deepEqual(outcome(cluster), [PAUSED, 'early']);
    assert.match(cluster.service('web').updateStatus?.message ?? '', /a migration has run/);
  });
}

for (const condition of ['NONE', 'ON_FAILURE'] as const) {
  test(`way back: a migration with the restart condition ${condition} that nothing awaits → it counts`, async (t) => {
    const cluster = await emptyCluster(t);
    const restart = RestartPolicy.create({ condition: RestartPolicyRestartCondition[condition] });
    const migration = { replicas: 1, image: 'v1', task: { restart }, spec: inStack('migrate') };
    await cluster.createService('migrate', migration);
    await start(cluster, { task: { restart } });
    await update(cluster, 'early');
    assert.deepEqual(outcome(cluster), [ROLLBACK_COMPLETED, 'v1']);
    await update(cluster, 'v2', 'migrate');
    await update(cluster, 'early');
    assert.deepEqual(outcome(cluster), [PAUSED, 'early']);
  });
}

test('way back: a migration that is an ordinary service fails → it does not run its old spec', async (t) => {
  const cluster = await emptyCluster(t);
  const restart = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
  await cluster.createService('setup', { replicas: 1, image: 'v1', task: { restart } });
  await start(cluster, { spec: inStack('web', { 'shoal.depends-on': 'setup:completed' }) });
  await update(cluster, 'early', 'setup');
  assert.deepEqual(outcome(cluster, 'setup'), [PAUSED, 'early']);
});
