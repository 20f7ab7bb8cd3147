/** The course of a release: steps, promotion, verdicts and aborts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { context } from '#manager/control/testing/fixture';
import { eventsOf } from '#manager/state/events/derive';
import { tableReleaseOf } from '#model/release/release';
import {
  ListTasksRequestFilters,
  ReleaseStatusState,
  ReleaseVerdictResult,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { imageOf, ReleaseCluster } from './testing/release-cluster.ts';

const { HOLDING, PROMOTED, COMPLETED, ABORTED } = ReleaseStatusState;
const { PASSING, UNDECIDED, FAILED } = ReleaseVerdictResult;
const route = { 'shoal.route': 'shop.example.com' };

async function holding(steps: string, replicas = 4, labels = {}): Promise<ReleaseCluster> {
  const cluster = await ReleaseCluster.start({ replicas, steps, labels });
  await cluster.update({ image: 'app:2' });
  await cluster.run(500);
  return cluster;
}

function idsOf(cluster: ReleaseCluster, image: string): string[] {
  return cluster.active(image).map(({ id }) => id);
}

test('release: a timed and a manual step → canaries beside the stable tasks, then the rest', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 4, steps: '10%:5s,50%:manual' });
  const stable = idsOf(cluster, 'app:1');
  const events: string[] = [];
  cluster.store.watch((commit) => {
    for (const { attributes } of eventsOf(commit, cluster.store.view, 0)) {
      if (attributes.release) events.push(`${attributes.release} ${attributes['release.percent']}`);
    }
  });
  await cluster.update({ image: 'app:2' });
  await cluster.run(4_000, 100);
  assert.equal(cluster.picture, '4 app:1, 1 app:2');
  assert.equal(tableReleaseOf(cluster.web)?.canaryPercent, 10);
  const waiting = 'waiting for the end of step 1 of 2 (10% for 5s); the canary is revision 2';
  assert.equal(cluster.web.updateStatus?.message, `update in progress; ${waiting}`);
  await cluster.run(20_000, 500);
  assert.equal(cluster.picture, '4 app:1, 2 app:2');
  assert.equal(cluster.release.message, 'waiting for a promotion of step 2 of 2 (50%)');
  assert.deepEqual(idsOf(cluster, 'app:1'), stable);
  await cluster.promote();
  await cluster.runUntil(() => {
    assert.ok(cluster.running(cluster.id).length >= 4, 'the update is start-first');
    return cluster.release.state === COMPLETED;
  });
  assert.equal(cluster.picture, '4 app:2');
  assert.equal(cluster.web.updateStatus?.state, UpdateStatusUpdateState.COMPLETED);
  assert.deepEqual(events, ['started 0', 'step 10', 'step 50', 'promoted 50', 'completed 100']);
  assert.deepEqual(Object.keys(cluster.web.spec?.annotations?.labels ?? {}), ['shoal.release']);
  assert.deepEqual(
    cluster.history.map(({ release }) => release?.state),
    [undefined, COMPLETED],
  );
});

test('release: canaries of the next step start → the share and the time wait for them', async () => {
  const cluster = await holding('25%:manual,75%:2s');
  cluster.behave = () => 'slow';
  await cluster.promote();
  await cluster.run(10_000, 500);
  assert.deepEqual([cluster.release.step, cluster.release.percent], [1, 25]);
  await assert.rejects(cluster.promote(), /1 of the 3 canary tasks of this step run/);
  cluster.behave = () => 'healthy';
  await cluster.run(1_500);
  assert.deepEqual([cluster.release.state, cluster.release.percent], [HOLDING, 75]);
  await cluster.run(1_000);
  assert.equal(cluster.release.state, PROMOTED);
});

test('release: a routed service → a timed step needs a passing verdict on that step', async () => {
  const cluster = await holding('10%:5s,50%:5s', 2, route);
  await cluster.judge(PASSING);
  await cluster.run(3_000, 500);
  assert.equal(cluster.release.step, 0);
  await cluster.run(3_000, 500);
  assert.equal(cluster.release.step, 1);
  await cluster.judge(PASSING, '', 0);
  await cluster.run(10_000, 1_000);
  assert.match(cluster.release.message, /check of step 2 of 2 \(50%\): it has no result yet/);
  await cluster.judge(UNDECIDED, 'too little traffic');
  await cluster.run(100);
  const { problems } = await cluster.control.getServiceExplanation(
    { serviceId: cluster.id },
    context,
  );
  assert.deepEqual(
    problems.map(({ kind, needsAction }) => [kind, needsAction]),
    [['release', true]],
  );
  assert.match(problems[0]?.reason ?? '', /^revision 2 has 50% .*: too little traffic$/);
  await cluster.update({ labels: { 'shoal.release.check': 'health' } });
  await cluster.run(100);
  assert.equal(cluster.release.state, PROMOTED);
});

test('release: a failed verdict → an abort with the figures in history and event', async () => {
  const cluster = await holding('50%:manual', 2, route);
  const stable = idsOf(cluster, 'app:1');
  const reasons: (string | undefined)[] = [];
  cluster.store.watch((commit) => {
    const events = eventsOf(commit, cluster.store.view, 0);
    reasons.push(...events.filter((it) => it.type === 'service').map((it) => it.attributes.reason));
  });
  await cluster.judge(UNDECIDED, '3 requests');
  assert.equal(reasons.length, 0, 'new figures are no event');
  await cluster.judge(FAILED, '30 of 600 requests failed');
  await cluster.step();
  assert.deepEqual([idsOf(cluster, 'app:1'), idsOf(cluster, 'app:2')], [stable, []]);
  assert.equal(cluster.web.updateStatus?.state, UpdateStatusUpdateState.ROLLBACK_COMPLETED);
  assert.ok(reasons.includes('aborted due to the check of step 1: 30 of 600 requests failed'));
  await cluster.update({ image: 'app:3' });
  const [, failed, restored] = cluster.history;
  assert.equal(failed?.hasFailed, true);
  assert.match(failed?.rollout?.message ?? '', /30 of 600 requests failed/);
  assert.equal(failed?.release?.verdict?.message, '30 of 600 requests failed');
  assert.equal(restored?.restored, 1);
  assert.equal(cluster.history.at(-1)?.release?.previewToken, '');
});

for (const behaviour of ['fails', 'completes'] as const) {
  test(`release: a canary ${behaviour} long after its monitor period → abort`, async () => {
    const cluster = await holding('50%:manual');
    await cluster.run(60_000, 10_000);
    await cluster.restartLeader();
    const [id] = idsOf(cluster, 'app:2');
    cluster.behave = (task) => (task.id === id ? behaviour : 'healthy');
    await cluster.step();
    assert.equal(cluster.release.state, ABORTED);
    assert.match(cluster.release.message, new RegExp(`termination of task ${id}`));
    assert.equal(cluster.picture, '4 app:1');
    assert.equal(cluster.tasks(cluster.id).length, 6, 'no other task was created');
  });
}

test('release: a canary finds no node → says why, and aborts at the deadline', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 1, steps: '10%:1s' });
  cluster.behave = (task) => (imageOf(task) === 'app:2' ? 'stuck' : 'healthy');
  await cluster.update({ image: 'app:2' });
  await cluster.run(540_000, 60_000);
  assert.match(cluster.release.message, /^waiting for the canary to start: .*no suitable node/);
  await cluster.run(120_000, 60_000);
  assert.match(cluster.release.message, /^aborted .*not running after 10 minutes/);
});

test('release: a task fails after the last step → a start-first rollback', async () => {
  const cluster = await holding('25%:manual');
  await cluster.promote();
  await cluster.runUntil(() => cluster.picture.includes('2 app:2'));
  const first = new Set(cluster.running(cluster.id).map(({ id }) => id));
  const isBad = (id: string): boolean => !first.has(id);
  cluster.behave = (task) => (imageOf(task) === 'app:2' && isBad(task.id) ? 'rejects' : 'healthy');
  await cluster.runUntil(() => {
    assert.ok(cluster.running(cluster.id).length >= 4);
    return cluster.web.updateStatus?.state === UpdateStatusUpdateState.ROLLBACK_COMPLETED;
  });
  assert.deepEqual([cluster.release.state, cluster.picture], [ABORTED, '4 app:1']);
});

test('blue-green: promotion → swaps at once, and keeps the old tasks for a while', async () => {
  const cluster = await holding('blue-green', 2, { 'shoal.release.keep': '30s' });
  assert.equal(cluster.picture, '2 app:1, 2 app:2 (standby)');
  assert.notEqual(tableReleaseOf(cluster.web)?.previewToken, '');
  await cluster.promote();
  assert.equal(cluster.picture, '2 app:1 (standby), 2 app:2');
  await cluster.run(29_000, 1_000);
  assert.equal(cluster.picture, '2 app:1 (standby), 2 app:2');
  await cluster.run(2_000, 500);
  assert.deepEqual([cluster.release.state, cluster.picture], [COMPLETED, '2 app:2']);
});

test('blue-green: an abort while the old tasks are kept → they serve again at once', async () => {
  const cluster = await holding('blue-green', 2);
  const stable = idsOf(cluster, 'app:1');
  await cluster.promote();
  await cluster.run(1_000, 500);
  await cluster.rollBack();
  assert.match(cluster.picture, /^2 app:1(, 2 app:2 \(standby\))?$/);
  await cluster.run(200);
  assert.deepEqual([idsOf(cluster, 'app:1'), cluster.picture], [stable, '2 app:1']);
});

test('blue-green: the check fails after the swap → swaps back', async () => {
  const cluster = await holding('blue-green', 2);
  const stable = idsOf(cluster, 'app:1');
  await cluster.promote();
  await cluster.judge(ReleaseVerdictResult.FAILED, 'many errors');
  await cluster.run(200);
  assert.deepEqual([idsOf(cluster, 'app:1'), cluster.picture], [stable, '2 app:1']);
  assert.match(cluster.release.message, /check after the swap: many errors/);
});

test("release: a hold → the update's message names the revision to promote", async () => {
  const cluster = await holding('blue-green', 2);
  const ending = `a promotion; the canary is revision ${cluster.release.revision}`;
  assert.ok(cluster.web.updateStatus?.message.endsWith(ending));
});

test('blue-green: a second promotion → the old tasks stop early', async () => {
  const cluster = await holding('blue-green', 2);
  await cluster.promote();
  await cluster.promote();
  await cluster.run(100);
  assert.equal(cluster.picture, '2 app:2');
});

for (const [steps, picture] of [
  ['blue-green', '2 app:2, 2 app:3 (standby)'],
  ['none', '2 app:2'],
] as const) {
  test(`blue-green: an update with ${steps} while old tasks are kept → they never serve`, async () => {
    const cluster = await holding('blue-green', 2);
    await cluster.promote();
    cluster.behave = (task) => (steps === 'none' && imageOf(task) === 'app:3' ? 'slow' : 'healthy');
    const update = { parallelism: 1, order: UpdateConfigUpdateOrder.START_FIRST };
    await cluster.update({ image: 'app:3', steps, spec: { update: UpdateConfig.create(update) } });
    assert.doesNotMatch(cluster.picture, /app:1(,|$)/);
    await cluster.run(500);
    assert.equal(cluster.picture, picture);
  });
}

test("release: Docker's clients ask for up-to-date tasks → none before the promotion", async () => {
  const cluster = await holding('blue-green', 2);
  const filters = ListTasksRequestFilters.create({ upToDate: true });
  const upToDate = async (): Promise<string[]> =>
    (await cluster.control.listTasks({ filters }, context)).tasks.map(imageOf);
  assert.deepEqual(await upToDate(), []);
  const { statuses } = await cluster.control.listServiceStatuses(
    { services: [cluster.id] },
    context,
  );
  assert.deepEqual([statuses[0]?.runningTasks, statuses[0]?.desiredTasks], [2, 2]);
  await cluster.promote();
  assert.deepEqual(await upToDate(), ['app:2', 'app:2']);
});
