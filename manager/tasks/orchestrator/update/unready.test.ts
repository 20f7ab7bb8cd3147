import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { isUnready, runsReady } from '#model/probes/ready';
import {
  Annotations,
  type Task,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { isActive } from '../task.ts';
import { elect } from '../testing/primary.ts';
import { readyMembers, readyTimeoutMs, startReadyMembers } from '../testing/ready.ts';
import { TestCluster } from '../testing/test-cluster.ts';

const { PAUSED, COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const { STOP_FIRST, START_FIRST } = UpdateConfigUpdateOrder;

async function started(t: TestContext, seed = 1): Promise<[TestCluster, Task, Task, Task]> {
  const cluster = new TestCluster(seed);
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2', 'n3');
  cluster.behave = (task) => (isBad(task) ? 'unready' : 'healthy');
  return [cluster, ...(await startReadyMembers(cluster))];
}

function isBad({ spec }: Task): boolean {
  return spec?.container?.image === 'bad';
}

function update(
  cluster: TestCluster,
  image: string,
  config: Partial<UpdateConfig> = {},
): Promise<void> {
  const spec = { update: UpdateConfig.create({ parallelism: 1, ...config }) };
  return cluster.updateService('db', { image, spec });
}

/** Resolves to the time that this took. */
async function reaches(cluster: TestCluster, state: UpdateStatusUpdateState): Promise<number> {
  let passedMs = 0;
  for (; cluster.service('db').updateStatus?.state !== state; passedMs += 500) {
    assert.ok(passedMs < 120_000, cluster.service('db').updateStatus?.message);
    await cluster.run(500, 500);
  }
  return passedMs;
}

function keeps(cluster: TestCluster, ...tasks: readonly Task[]): boolean {
  return tasks.every(({ id }) => cluster.running('db').some((task) => task.id === id));
}

for (const [name, order] of Object.entries(UpdateConfigUpdateOrder)) {
  test(`ready check: a bad update, ${name} → pauses at the first replica, and can be mended`, async (t) => {
    const [cluster, first, ...others] = await started(t);
    await update(cluster, 'bad', { order });
    assert.ok((await reaches(cluster, PAUSED)) >= readyTimeoutMs);
    assert.match(cluster.service('db').updateStatus?.message ?? '', /after 20s, still not ready/);
    assert.ok(keeps(cluster, ...others));
    assert.equal(keeps(cluster, first), order === START_FIRST);
    assert.equal(cluster.running('db').filter(isBad).length, 1);
    await update(cluster, 'db:2', { order });
    await reaches(cluster, COMPLETED);
    assert.equal(readyMembers(cluster).length, 3);
  });
}

test('ready check: a bad replica makes all unready → the rollback replaces only that one', async (t) => {
  const [cluster, , ...others] = await started(t);
  cluster.behave = () => (cluster.running('db').some(isBad) ? 'unready' : 'healthy');
  await update(cluster, 'bad', { failureAction: UpdateConfigFailureAction.ROLLBACK });
  await reaches(cluster, ROLLBACK_COMPLETED);
  assert.ok(keeps(cluster, ...others));
  assert.equal(readyMembers(cluster).length, 3);
});

test('ready check: the failure action is continue → each replica gets its time', async (t) => {
  const [cluster] = await started(t);
  await update(cluster, 'bad', { failureAction: UpdateConfigFailureAction.CONTINUE });
  assert.ok((await reaches(cluster, COMPLETED)) >= 3 * readyTimeoutMs);
});

test('ready check: a task crashes after the monitor period, and was never ready → a failure', async (t) => {
  const [cluster] = await started(t);
  await update(cluster, 'bad');
  await cluster.run(readyTimeoutMs / 2, 500);
  const crashing = cluster.running('db').find(isBad);
  cluster.behave = ({ id }) => (id === crashing?.id ? 'fails' : 'healthy');
  await reaches(cluster, PAUSED);
});

test('ready check: the primary and a replica are unready → the replica goes first, the primary last', async (t) => {
  const [cluster, primary, second, third] = await started(t);
  await elect(cluster, primary);
  cluster.behave = ({ id }) => ([primary.id, third.id].includes(id) ? 'unready' : 'healthy');
  await cluster.step();
  await update(cluster, 'db:2');
  await cluster.runUntil(() => !keeps(cluster, third));
  assert.ok(keeps(cluster, primary, second));
  await cluster.runUntil(() => !keeps(cluster, second));
  assert.ok(keeps(cluster, primary));
  await reaches(cluster, COMPLETED);
});

test('ready check: another replica is unready → a drain waits, and says for which', async (t) => {
  const [cluster, first, second] = await started(t);
  cluster.behave = ({ id }) => (id === second.id ? 'unready' : 'healthy');
  await cluster.drainCarefully(first.nodeId);
  await cluster.run(10_000, 500);
  assert.match(readyMembers(cluster)[0]?.departure?.problem ?? '', new RegExp(second.id));
  cluster.behave = () => 'healthy';
  await cluster.runUntil(() => !keeps(cluster, first), 5_000);
});

test('ready check: no task is ready → a service that needs a healthy one waits', async (t) => {
  const [cluster] = await started(t);
  cluster.behave = () => 'unready';
  await cluster.step();
  const annotations = Annotations.create({
    name: 'web',
    labels: { 'shoal.depends-on': 'db:healthy' },
  });
  await cluster.createService('web', { replicas: 1, spec: { annotations } });
  await cluster.run(2_000);
  assert.equal(cluster.running('web').length, 0);
  cluster.behave = () => 'healthy';
  await cluster.runUntil(() => cluster.running('web').length === 1, 2_000);
});

test('ready check: random results, updates and leaders → no ready replica stops beside an unready one', async (t) => {
  let stopsBesideUnready = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const [cluster] = await started(t, seed);
    const chance = (one: number): boolean => cluster.random.integer(one) === 0;
    const config = { order: seed % 4 === 0 ? START_FIRST : STOP_FIRST };
    const harmful: number[] = [];
    cluster.store.watch(({ changes }) => {
      const ready = new Set(readyMembers(cluster).map(({ slot }) => slot));
      for (const { table, object, previous } of changes) {
        if (table !== 'task' || !previous || !isActive(previous) || isActive(object)) continue;
        if (ready.has(object.slot) || ready.size === 2) continue;
        if (runsReady(object)) harmful.push(object.slot);
        else stopsBesideUnready++;
      }
    });
    cluster.behave = (task) =>
      isBad(task) || (isUnready(task) ? !chance(5) : chance(15)) ? 'unready' : 'healthy';
    for (let step = 0; step < 120; step++) {
      if (chance(25)) await update(cluster, chance(3) ? 'bad' : `db:${step}`, config);
      if (chance(40)) await cluster.restartLeader();
      await cluster.run(500, 500);
    }
    cluster.behave = (task) => (isBad(task) ? 'unready' : 'healthy');
    await update(cluster, 'db:last', config);
    await reaches(cluster, COMPLETED);
    assert.deepEqual([harmful, readyMembers(cluster).length], [[], 3], `seed ${seed}`);
  }
  assert.ok(stopsBesideUnready > 0, 'the histories have several unready replicas at a time');
});
