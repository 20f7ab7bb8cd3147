import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { JobSchedules } from '#manager/tasks/cron/job-schedules';
import { openProblems } from '#model/problems/open';
import { Annotations } from '#proto/gen/swarm';
import { pass, started } from './testing/watch.ts';

/** A job that is due each minute, and whose runs hang. */
async function withJob(t: TestContext, overlap: string): ReturnType<typeof started> {
  const [cluster, watched] = await started(t);
  const { store, clock } = cluster;
  const schedules = new JobSchedules({ store, clock, log: nullLogger, random: seededRandom(1) });
  schedules.start();
  t.after(() => schedules.stop());
  const labels = { 'shoal.schedule': '* * * * *', 'shoal.schedule.overlap': overlap };
  const annotations = Annotations.create({ name: 'sync', labels });
  const replicatedJob = { maxConcurrent: 1, totalCompletions: 1 };
  await cluster.createService('sync', { spec: { annotations, replicatedJob } });
  return [cluster, watched];
}

for (const overlap of ['skip', 'queue']) {
  test(`schedule problems: a run hangs, with overlap ${overlap} → listed after three due times, until runs end`, async (t) => {
    const [cluster, { list, restart }] = await withJob(t, overlap);
    await pass(cluster, 118, 2_000);
    assert.deepEqual(list(), []);
    await pass(cluster, 140, 2_000);
    await restart();
    await pass(cluster, 60, 2_000);
    assert.deepEqual(list(), ['warning runs-skipped sync']);
    assert.equal(openProblems(cluster.store.view)[0]?.command, 'shoal service update --force sync');
    cluster.behave = () => 'completes';
    await pass(cluster, 150, 2_000);
    assert.deepEqual(list(), []);
  });
}

test('schedule problems: every few runs, one is too slow → one problem', async (t) => {
  const [cluster, { list, begun }] = await withJob(t, 'skip');
  for (let round = 0; round < 6; round++) {
    cluster.behave = () => 'healthy';
    await pass(cluster, 130, 2_000);
    cluster.behave = () => 'completes';
    await pass(cluster, 110, 2_000);
  }
  assert.deepEqual([list(), begun.length], [['warning runs-skipped sync'], 1]);
});

test('schedule problems: a queued run follows a success at once → an earlier failure ends', async (t) => {
  const [cluster, { list }] = await withJob(t, 'queue');
  cluster.behave = () => 'fails';
  await pass(cluster, 110, 2_000);
  cluster.behave = () => 'healthy';
  await pass(cluster, 20, 2_000);
  assert.deepEqual(list(), ['warning job-failed sync']);
  const first = new Set(cluster.store.view.task.all().map(({ id }) => id));
  cluster.behave = ({ id }) => (first.has(id) ? 'completes' : 'healthy');
  await pass(cluster, 40, 2_000);
  assert.deepEqual(list(), []);
});
