import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { Duration } from '#proto/gen/google';
import {
  Annotations,
  GlobalJob,
  NodeStatusState,
  Placement,
  ReplicatedJob,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type Task,
  TaskState,
  UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { isActive } from '../task.ts';
import { TestCluster } from '../testing/test-cluster.ts';

async function withCluster(body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = new TestCluster();
  try {
    await cluster.addNodes('n1', 'n2');
    await body(cluster);
  } finally {
    await cluster.stop();
  }
}

function dependsOn(name: string, text: string): Partial<ServiceSpec> {
  return { annotations: Annotations.create({ name, labels: { 'shoal.depends-on': text } }) };
}

const job: Partial<ServiceSpec> = {
  replicatedJob: ReplicatedJob.create({ maxConcurrent: 2, totalCompletions: 2 }),
};

/** The reasons that the active tasks give, each once. */
function reasons(cluster: TestCluster, service = 'web'): string[] {
  const tasks = cluster.tasks(service).filter(isActive);
  return [...new Set(tasks.map(({ status }) => status?.err ?? ''))];
}

test('depends on: a service that is not healthy yet → tasks are ready, say so, and start after it', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('web', { replicas: 3, spec: dependsOn('web', 'db:healthy') });
    await cluster.run(1_000);
    assert.deepEqual(reasons(cluster), ['waiting for service db, which does not exist']);
    cluster.behave = ({ serviceId }) => (serviceId === 'db' ? 'slow' : 'healthy');
    await cluster.createService('db', { replicas: 1 });
    await cluster.run(1_000);
    assert.deepEqual(reasons(cluster), ['waiting for service db to be healthy']);
    assert.ok(cluster.tasks('web').every((task) => observedState(task) === TaskState.READY));
    assert.equal(cluster.tasks('web').length, 3);
    cluster.behave = () => 'healthy';
    await cluster.run(500);
    assert.equal(cluster.running('web').length, 3);
    assert.deepEqual(reasons(cluster), ['']);
  });
});

test('depends on: conditions started and completed → start as soon as they hold', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = ({ serviceId }) => (serviceId === 'db' ? 'slow' : 'healthy');
    await cluster.createService('db', { replicas: 1 });
    await cluster.createService('migrate', { spec: job });
    await cluster.createService('early', { replicas: 1, spec: dependsOn('early', 'db') });
    const late = dependsOn('late', 'db:started,migrate:completed');
    await cluster.createService('late', { replicas: 1, spec: late });
    await cluster.run(1_000);
    assert.equal(cluster.running('early').length, 1);
    assert.deepEqual(reasons(cluster, 'late'), ['waiting for service migrate to complete']);
    cluster.behave = ({ slot }) => (slot === 0 ? 'completes' : 'healthy');
    await cluster.run(1_000);
    assert.equal(cluster.running('late').length, 0, 'one of two tasks has completed');
    cluster.behave = ({ serviceId }) => (serviceId === 'migrate' ? 'completes' : 'healthy');
    await cluster.run(1_000);
    assert.equal(cluster.running('late').length, 1);
  });
});

test('depends on: the other service fails later → tasks are still replaced, moved and updated', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('db', { replicas: 1 });
    await cluster.createService('web', { replicas: 1, spec: dependsOn('web', 'db:healthy') });
    await cluster.run(1_000);
    await cluster.removeService('db');
    const [task] = cluster.running('web');
    await cluster.setNode(must(task, 'it runs').nodeId, { state: NodeStatusState.DOWN });
    await cluster.run(1_000);
    assert.notEqual(must(cluster.running('web')[0], 'it was moved').id, task?.id);
    await cluster.restartLeader();
    await cluster.updateService('web', { image: 'new', replicas: 2 });
    await cluster.run(2_000);
    assert.equal(cluster.running('web').length, 2);
  });
});

test('depends on: a running service gets the label → it goes on, also after a failure', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('web', { replicas: 1 });
    await cluster.run(1_000);
    await cluster.updateService('web', { spec: dependsOn('web', 'none:healthy') });
    await cluster.run(100);
    cluster.behave = () => 'fails';
    await cluster.step();
    cluster.behave = () => 'healthy';
    await cluster.run(6_000);
    assert.equal(cluster.running('web').length, 1);
  });
});

test('depends on: scaled to zero and back → waits again; others do not wait for it', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('db', { replicas: 1 });
    await cluster.createService('web', { replicas: 1, spec: dependsOn('web', 'db:healthy') });
    await cluster.run(1_000);
    await cluster.updateService('web', { replicas: 0 });
    await cluster.removeService('db');
    await cluster.run(1_000);
    await cluster.updateService('web', { replicas: 1 });
    await cluster.run(1_000);
    assert.deepEqual(reasons(cluster), ['waiting for service db, which does not exist']);
    await cluster.createService('db', { replicas: 0 });
    await cluster.run(1_000);
    assert.equal(cluster.running('web').length, 1);
  });
});

test('depends on: services that wait for one another → each says so; without the label they start', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('a', { replicas: 1, spec: dependsOn('a', 'b') });
    await cluster.createService('b', { spec: dependsOn('b', 'C:healthy') });
    await cluster.createService('c', { replicas: 1, spec: dependsOn('c', 'a') });
    await cluster.createService('other', { replicas: 1, spec: dependsOn('other', 'a') });
    await cluster.run(1_000);
    const advice = 'change the label shoal.depends-on of one of them';
    assert.deepEqual(reasons(cluster, 'a'), [`waiting for itself: a → b → c → a: ${advice}`]);
    assert.deepEqual(reasons(cluster, 'b'), [`waiting for itself: b → c → a → b: ${advice}`]);
    assert.deepEqual(reasons(cluster, 'other'), ['waiting for service a to start']);
    await cluster.updateService('c', { spec: { annotations: Annotations.create({ name: 'c' }) } });
    await cluster.run(1_000);
    const counts = ['a', 'b', 'c', 'other'].map((name) => cluster.running(name).length);
    assert.deepEqual(counts, [1, 2, 1, 1]);
  });
});

test('depends on: optional, and missing or failed → not waited for', async () => {
  await withCluster(async (cluster) => {
    const text = 'cache:healthy:optional,none:completed:optional';
    cluster.behave = ({ serviceId }) => (serviceId === 'cache' ? 'stuck' : 'healthy');
    await cluster.createService('cache', { replicas: 1 });
    await cluster.createService('web', { replicas: 1, spec: dependsOn('web', text) });
    await cluster.run(1_000);
    assert.deepEqual(reasons(cluster), ['waiting for service cache to be healthy']);
    cluster.behave = ({ serviceId }) => (serviceId === 'cache' ? 'rejects' : 'healthy');
    await cluster.run(1_000);
    assert.equal(cluster.running('web').length, 1);
  });
});

test('depends on: updated while it waits → the new spec starts at once, and the wait is not a failure', async () => {
  await withCluster(async (cluster) => {
    const { ROLLBACK } = UpdateConfigFailureAction;
    const update = UpdateConfig.create({ parallelism: 1, failureAction: ROLLBACK });
    const spec = { ...dependsOn('web', 'db'), update };
    await cluster.createService('web', { replicas: 3, image: 'old', spec });
    await cluster.run(1_000);
    await cluster.updateService('web', { image: 'new' });
    await cluster.run(1_200_000, 10_000);
    assert.equal(cluster.tasks('web').filter(isActive).length, 3);
    await cluster.createService('db', { replicas: 1 });
    await cluster.run(1_000);
    const images = cluster.running('web').map(({ spec: own }) => own?.container?.image);
    assert.deepEqual(images, ['new', 'new', 'new']);
    assert.equal(cluster.service('web').updateStatus, undefined);
  });
});

test('depends on: a job → waits before each of its runs', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('db', { replicas: 1 });
    await cluster.createService('job', { spec: { ...job, ...dependsOn('job', 'db:healthy') } });
    await cluster.run(1_000);
    assert.equal(cluster.running('job').length, 2);
    await cluster.removeService('db');
    await cluster.run(1_000);
    await cluster.updateService('job', {});
    await cluster.run(1_000);
    assert.deepEqual(reasons(cluster, 'job'), ['waiting for service db, which does not exist']);
    await cluster.createService('db', { replicas: 1 });
    await cluster.run(1_000);
    assert.equal(cluster.running('job').length, 2);
  });
});

test('depends on: completed global jobs and ordinary services that exit → count', async () => {
  await withCluster(async (cluster) => {
    const condition = RestartPolicyRestartCondition.ON_FAILURE;
    const restart = RestartPolicy.create({ condition, delay: Duration.create({ seconds: 1 }) });
    await cluster.createService('once', { replicas: 1, task: { restart } });
    await cluster.createService('each', { spec: { globalJob: GlobalJob.create() } });
    const text = 'once:completed,each:completed,once-again';
    await cluster.createService('once-again', { replicas: 1, task: { restart } });
    await cluster.createService('web', { replicas: 1, spec: dependsOn('web', text) });
    cluster.behave = ({ serviceId, nodeId }) =>
      serviceId === 'web' || nodeId === 'n2' ? 'healthy' : 'completes';
    await cluster.run(1_000);
    assert.equal(cluster.running('web').length, 0);
    await cluster.setNode('n2', { state: NodeStatusState.DOWN });
    cluster.behave = ({ serviceId }) => (serviceId === 'web' ? 'healthy' : 'completes');
    await cluster.run(10_000);
    assert.equal(cluster.running('web').length, 1);
  });
});

test('depends on: the last node on which a global job runs goes down → the wait ends at once', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('each', { spec: { globalJob: GlobalJob.create() } });
    const placement = Placement.create({ constraints: ['node.hostname==n1'] });
    const spec = dependsOn('web', 'each:completed');
    await cluster.createService('web', { replicas: 1, spec, task: { placement } });
    cluster.behave = ({ serviceId, nodeId }) =>
      serviceId === 'web' || nodeId === 'n2' ? 'healthy' : 'completes';
    await cluster.run(500);
    assert.equal(cluster.running('web').length, 0);
    await cluster.setNode('n2', { state: NodeStatusState.DOWN });
    await cluster.run(200);
    assert.equal(cluster.running('web').length, 1);
  });
});

test('depends on: a job and a service are updated together → new tasks start after the job', async () => {
  await withCluster(async (cluster) => {
    const isMigration = ({ serviceId }: Task): boolean => serviceId === 'migrate';
    const running = (): (string | undefined)[] =>
      cluster.running('web').map(({ spec }) => spec?.container?.image);
    cluster.behave = (task) => (isMigration(task) ? 'completes' : 'healthy');
    await cluster.createService('migrate', { image: '1', spec: job });
    const spec = dependsOn('web', 'migrate:completed');
    await cluster.createService('web', { replicas: 2, image: '1', spec });
    await cluster.run(1_000);
    cluster.behave = () => 'healthy';
    await cluster.updateService('migrate', { image: '2' });
    await cluster.updateService('web', { image: '2' });
    await cluster.run(1_000);
    assert.deepEqual(running(), ['1', '1']);
    assert.equal(
      cluster.service('web').updateStatus?.message,
      'update in progress; waiting for service migrate to complete',
    );
    cluster.behave = (task) => (isMigration(task) ? 'completes' : 'healthy');
    await cluster.run(20_000);
    assert.deepEqual(running(), ['2', '2']);
    assert.equal(cluster.service('web').updateStatus?.message, 'update completed');
  });
});

test('depends on: restart → an update of the other service restarts the tasks once, one by one', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('db', { replicas: 1, image: '1' });
    await cluster.createService('web', {
      replicas: 3,
      spec: dependsOn('web', 'db:healthy:restart'),
    });
    await cluster.createService('plain', { spec: dependsOn('plain', 'db:healthy') });
    await cluster.run(1_000);
    const idsOf = (service: string): string[] => cluster.running(service).map(({ id }) => id);
    const [web, plain] = [idsOf('web'), idsOf('plain')];
    await cluster.updateService('db', { image: '2' });
    let fewest = 3;
    await cluster.runUntil(() => {
      if (cluster.service('db').updateStatus?.message === 'update completed') return true;
      fewest = Math.min(fewest, idsOf('web').length);
      return false;
    });
    assert.equal(fewest, 3, 'nothing is restarted before the end of the update');
    await cluster.runUntil(() => {
      fewest = Math.min(fewest, idsOf('web').length);
      return idsOf('web').length === 3 && !idsOf('web').some((id) => web.includes(id));
    });
    assert.equal(fewest, 2);
    const after = idsOf('web');
    await cluster.restartLeader();
    await cluster.run(10_000);
    assert.deepEqual(idsOf('web'), after);
    assert.deepEqual(idsOf('plain'), plain);
  });
});

test('depends on: waiting tasks have taken the memory that the other service needs → they give it back', async () => {
  await withCluster(async (cluster) => {
    const reservations = Resources.create({ memoryBytes: 600 });
    const task = { resources: ResourceRequirements.create({ reservations }) };
    const isMigration = ({ serviceId }: Task): boolean => serviceId === 'migrate';
    const spec = dependsOn('web', 'migrate:completed');
    // Each of the two nodes has memory for one task.
    await cluster.createService('web', { replicas: 2, spec, task });
    await cluster.run(1_000);
    await cluster.createService('migrate', { spec: job, task });
    cluster.behave = (other) => (isMigration(other) ? 'completes' : 'healthy');
    await cluster.run(50_000, 500);
    assert.ok(
      cluster.tasks('migrate').every((other) => observedState(other) === TaskState.PENDING),
    );
    await cluster.run(600_000, 500);
    assert.equal(cluster.running('web').length, 2);
  });
});
