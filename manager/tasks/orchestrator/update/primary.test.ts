import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { durationOfMs } from '#model/base/time';
import { Annotations, type Task, UpdateConfig, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { elect, startMembers, withCheck } from '../testing/primary.ts';
import { TestCluster } from '../testing/test-cluster.ts';

const monitorMs = 5_000;

async function started(t: TestContext): Promise<[TestCluster, Task, Task, Task]> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2', 'n3');
  return [cluster, ...(await startMembers(cluster))];
}

for (const [name, order] of Object.entries(UpdateConfigUpdateOrder)) {
  for (const parallelism of [0, 1, 2]) {
    test(`primary: an update, ${name}, parallelism ${parallelism} → after the others have lasted`, async (t) => {
      const [cluster, first] = await started(t);
      await elect(cluster, first);
      const update = UpdateConfig.create({ order, parallelism, monitor: durationOfMs(monitorMs) });
      await cluster.updateService('db', { ...withCheck('db:2'), spec: { update } });
      const updated = (): Task[] =>
        cluster.running('db').filter(({ spec }) => spec?.container?.image === 'db:2');
      await cluster.runUntil(() => updated().length >= 2);
      const sinceMs = cluster.clock.now();
      await cluster.runUntil(() => cluster.running('db').every(({ id }) => id !== first.id));
      assert.ok(cluster.clock.now() - sinceMs > monitorMs / 2);
      await cluster.runUntil(() => updated().length === 3);
    });
  }
}

test('primary: fewer replicas → it stays', async (t) => {
  const [cluster, , , last] = await started(t);
  await elect(cluster, last);
  await cluster.updateService('db', { replicas: 1 });
  await cluster.runUntil(() => cluster.running('db').length === 1);
  assert.equal(cluster.running('db')[0]?.id, last.id);
});

test('primary: none yet → a service that needs a healthy one waits', async (t) => {
  const [cluster, first] = await started(t);
  for (const name of ['healthy', 'started']) {
    const annotations = Annotations.create({ name, labels: { 'shoal.depends-on': `db:${name}` } });
    await cluster.createService(name, { replicas: 1, spec: { annotations } });
  }
  await cluster.runUntil(() => cluster.running('started').length === 1);
  assert.equal(cluster.running('healthy').length, 0);
  await elect(cluster, first);
  await cluster.runUntil(() => cluster.running('healthy').length === 1);
});

test('primary: a restart after the update of another service → it goes last', async (t) => {
  const [cluster, first, ...others] = await started(t);
  await elect(cluster, first);
  await cluster.createService('etcd', { replicas: 1 });
  const labels = { 'shoal.depends-on': 'etcd:started:restart' };
  await cluster.updateService('db', {
    spec: { annotations: Annotations.create({ name: 'db', labels }) },
  });
  await cluster.run(1_000);
  await cluster.updateService('etcd', { image: 'etcd:2' });
  const runs = (task: Task): boolean => cluster.running('db').some(({ id }) => id === task.id);
  await cluster.runUntil(() => !runs(first));
  assert.deepEqual(others.filter(runs), []);
});
