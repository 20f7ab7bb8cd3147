/** Where rollbacks go after failed updates, scaling and aborts. The real orchestrator takes part. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import { putRevision } from '#manager/state/history/storage';
import {
  type Edit,
  edited,
  imageOf,
  ReleaseCluster,
} from '#manager/tasks/orchestrator/release/testing/release-cluster';
import { durationOfMs } from '#model/base/time';
import {
  ServiceRevisionOutcome,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { errorWith } from '../testing/fixture.ts';

const { UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const { PAUSE, ROLLBACK } = UpdateConfigFailureAction;

function onFailure(failureAction: UpdateConfigFailureAction): Edit {
  const update = UpdateConfig.create({ parallelism: 1, monitor: durationOfMs(500), failureAction });
  return { spec: { update, rollback: { ...update, failureAction: PAUSE } } };
}

const stateOf = ({ web }: ReleaseCluster) => web.updateStatus?.state;
const previousImage = ({ web }: ReleaseCluster): string =>
  imageOf({ spec: web.previousSpec?.task });

/** Tasks with an image named `bad` exit as soon as they run. */
async function running(edit: Edit = {}): Promise<ReleaseCluster> {
  const cluster = await ReleaseCluster.empty();
  cluster.behave = (task) => (imageOf(task).startsWith('bad') ? 'fails' : 'healthy');
  await cluster.create({ replicas: 2, ...onFailure(PAUSE), ...edit });
  await cluster.run(1_000);
  return cluster;
}

async function paused(edit: Edit = {}): Promise<ReleaseCluster> {
  const cluster = await running(edit);
  await cluster.update({ image: 'bad:2' });
  await cluster.runUntil(() => stateOf(cluster) === PAUSED);
  return cluster;
}

async function rolledBack(cluster: ReleaseCluster): Promise<string> {
  await cluster.runUntil(() => stateOf(cluster) === ROLLBACK_COMPLETED, 30_000);
  return cluster.picture;
}

test('a paused update is scaled → still paused; a rollback keeps the good task and the replicas', async () => {
  const cluster = await paused();
  const good = must(cluster.active('app:1')[0], 'one task serves');
  await cluster.update({ replicas: 3 });
  await cluster.run(1_000);
  assert.equal(stateOf(cluster), PAUSED);
  await cluster.rollBack();
  assert.equal(await rolledBack(cluster), '3 app:1');
  assert.ok(cluster.active('app:1').some(({ id }) => id === good.id));
});

test('a paused update is scaled down while a bad task runs for a moment → the good task stays', async () => {
  const cluster = await paused();
  cluster.behave = () => 'healthy';
  await cluster.runUntil(() => cluster.picture === '1 app:1, 1 bad:2');
  await cluster.update({ replicas: 1 });
  await cluster.run(200);
  assert.equal(cluster.picture, '1 app:1');
});

const resumptions: Readonly<Record<string, (cluster: ReleaseCluster) => Promise<void>>> = {
  'the same spec': (cluster) => cluster.update({}),
  'a new label': (cluster) => cluster.update({ labels: { a: 'b' } }),
  'another bad image': (cluster) => cluster.update({ image: 'bad:3' }),
  'a file with other replicas': (cluster) => {
    const spec = edited(must(cluster.web.spec, 'it has one'), { replicas: 3 });
    return cluster.send({ spec, isFromFile: true });
  },
};
for (const [what, resume] of Object.entries(resumptions)) {
  test(`a paused update gets ${what} → it goes on; the previous spec is still the good one`, async () => {
    const cluster = await paused();
    await resume(cluster);
    await cluster.step();
    assert.deepEqual([stateOf(cluster), previousImage(cluster)], [UPDATING, 'app:1']);
    assert.equal(cluster.web.repeatedSpecVersion, undefined);
  });
}

test('the only replica has failed, and two labels follow → a rollback goes to the good spec', async () => {
  const cluster = await paused({ replicas: 1 });
  for (const a of ['1', '2']) {
    await cluster.update({ labels: { a } });
    await cluster.run(200);
  }
  await cluster.rollBack();
  assert.equal(await rolledBack(cluster), '1 app:1');
});

test('scaling during an update that then fails → the automatic rollback goes to the good spec', async () => {
  const cluster = await running(onFailure(ROLLBACK));
  await cluster.update({ image: 'bad:2' });
  await cluster.step();
  await cluster.update({ replicas: 3 });
  assert.equal(await rolledBack(cluster), '3 app:1');
});

test('a second change comes before the orchestrator has seen the first → neither is the previous spec', async () => {
  for (const second of [{ replicas: 3 }, { image: 'bad:3' }]) {
    const cluster = await running();
    await cluster.update({ image: 'bad:2' });
    await cluster.update(second);
    assert.equal(previousImage(cluster), 'app:1');
  }
});

test('an update is rolled back before its task has lasted → a second rollback is refused', async () => {
  const cluster = await running({ replicas: 1 });
  await cluster.update({ image: 'app:2' });
  await cluster.runUntil(() => cluster.picture === '1 app:2');
  await cluster.rollBack();
  await assert.rejects(cluster.rollBack(), errorWith('failed_precondition', 'never fully'));
});

test('a release follows an update that has only just replaced all tasks → they serve on', async () => {
  const cluster = await running({ replicas: 1 });
  await cluster.update({ image: 'app:2' });
  await cluster.runUntil(() => cluster.picture === '1 app:2');
  await cluster.update({ image: 'app:3', steps: '50%:manual' });
  await cluster.run(1_000);
  assert.equal(cluster.picture, '1 app:2, 1 app:3');
  await cluster.rollBack();
  assert.equal(await rolledBack(cluster), '1 app:1');
});

test('no spec has worked, and an old task serves → the failed spec is not the stable one', async () => {
  const cluster = await running({ image: 'bad:1' });
  cluster.behave = (task) => (imageOf(task) === 'bad:3' ? 'fails' : 'healthy');
  await cluster.update({ image: 'app:2' });
  await cluster.runUntil(() => cluster.picture === '2 app:2');
  await cluster.update({ image: 'bad:3' });
  await cluster.runUntil(() => stateOf(cluster) === PAUSED);
  await cluster.update({ image: 'app:4', steps: '50%:manual' });
  assert.equal(cluster.web.previousSpec, undefined);
});

test('scaling during a rollback → it goes on as a rollback', async () => {
  const cluster = await paused();
  await cluster.rollBack();
  await cluster.update({ replicas: 3 });
  assert.equal(stateOf(cluster), ROLLBACK_STARTED);
  assert.equal(await rolledBack(cluster), '3 app:1');
});

test('a client has read the service before it was scaled → its update is out of sequence', async () => {
  const cluster = await paused();
  const read = cluster.web;
  await cluster.update({ replicas: 3 });
  await assert.rejects(cluster.update({ image: 'app:3' }, read), errorWith('aborted', 'sequence'));
});

test('an autoscaled service is asked to scale → its update stays paused; a plain update resumes it', async () => {
  const labels = { 'shoal.scale.min': '2', 'shoal.scale.max': '5', 'shoal.scale.cpu': '50%' };
  const cluster = await paused({ labels, replicas: 1 });
  await cluster.update({ replicas: 4 });
  assert.equal(stateOf(cluster), PAUSED);
  await cluster.update({ replicas: 2 });
  await cluster.step();
  assert.deepEqual([stateOf(cluster), previousImage(cluster)], [UPDATING, 'app:1']);
});

test('a second rollback after a failed update or an abort → refused, with the way to name a revision', async () => {
  const failed = await paused();
  const aborted = await running({ steps: '50%:manual' });
  await aborted.update({ image: 'app:2' });
  for (const [cluster, text] of [
    [failed, 'has failed'],
    [aborted, 'was aborted'],
  ] as const) {
    await cluster.rollBack();
    await rolledBack(cluster);
    const message = `revision 2 ${text}. "shoal service history web" lists its revisions`;
    await assert.rejects(cluster.rollBack(), errorWith('failed_precondition', message));
  }
});

test('a second rollback, and older revisions have worked, too → the advice names none of them', async () => {
  const cluster = await running();
  await cluster.update({ image: 'app:2' });
  await cluster.run(3_000);
  await cluster.update({ image: 'bad:3' });
  await cluster.run(3_000);
  await cluster.rollBack();
  assert.equal(await rolledBack(cluster), '2 app:2');
  const message =
    'web has no revision to roll back to: revision 3 has failed. "shoal service history web" lists its revisions';
  await assert.rejects(cluster.rollBack(), errorWith('failed_precondition', message));
});

test('two specs that have worked → rollbacks go back and forth, as in Swarm', async () => {
  const cluster = await running();
  await cluster.update({ image: 'app:2' });
  await cluster.run(3_000);
  for (const picture of ['2 app:1', '2 app:2']) {
    await cluster.rollBack();
    assert.equal(await rolledBack(cluster), picture);
  }
});

test('the only task of a paused update has recovered → its spec counts as one that has worked', async () => {
  const cluster = await paused({ replicas: 1 });
  cluster.behave = () => 'healthy';
  await cluster.run(7_000, 250);
  await cluster.update({ image: 'app:3' });
  assert.equal(previousImage(cluster), 'bad:2');
});

test('a service has never run, and is corrected → no rollback brings its first spec back', async () => {
  const cluster = await running({ image: 'bad:1' });
  await cluster.update({ image: 'app:2' });
  const refusal = errorWith('failed_precondition', 'revision 1 has failed');
  await assert.rejects(cluster.rollBack(), refusal);
});

test('version 0.6.0 has stored a failed spec as the previous one → refused, with the right --to', async () => {
  const cluster = await paused();
  await cluster.update({ replicas: 3 });
  await cluster.store.update((tx) => {
    const { web, history } = cluster;
    const outcome = ServiceRevisionOutcome.UNJUDGED;
    const specVersion = must(web.meta?.version, 'it is stored');
    for (const one of history) {
      const version = one.number === 3 && { specVersion: specVersion.index };
      putRevision(tx, web.id, { ...one, ...version, outcome });
    }
    const previous = { previousSpec: history[1]?.spec, previousSpecVersion: web.specVersion };
    tx.update('service', { ...web, ...previous, specVersion });
  });
  const advice = '"shoal service rollback --to 1 web" returns to the last one that has worked';
  await assert.rejects(cluster.rollBack(), errorWith('failed_precondition', advice));
  await cluster.update({ image: 'app:3' });
  assert.equal(cluster.web.previousSpec, undefined);
});

test('any order of updates, scaling and rollbacks → no spec that has paused is the previous one', async () => {
  const kinds = fc.constantFrom('app', 'bad', 'bad', 'scale', 'label', 'resume', 'rollback');
  const steps = fc.array(fc.tuple(kinds, fc.constantFrom(0, 300, 1_500)), { maxLength: 8 });
  const property = fc.property(steps, async (all) => {
    const cluster = await running();
    const failed = new Set<string>();
    for (const [at, [kind, waitMs]] of all.entries()) {
      const edit = {
        app: { image: `app:${at + 2}` },
        bad: { image: `bad:${at + 2}` },
        scale: { replicas: 1 + (at % 3) },
        label: { labels: { at: String(at) } },
        resume: {},
        rollback: undefined,
      }[kind];
      await (edit ? cluster.update(edit) : cluster.rollBack()).catch((error: unknown) => {
        if (edit || !isShoalError(error) || error.code !== 'failed_precondition') throw error;
      });
      await cluster.step();
      await cluster.run(waitMs);
      if (stateOf(cluster) === PAUSED) failed.add(imageOf({ spec: cluster.web.spec?.task }));
      assert.ok(!failed.has(previousImage(cluster)), `${previousImage(cluster)} after step ${at}`);
    }
    await cluster.stop();
  });
  await fc.assert(property, { seed: 1, numRuns: runs(100) });
});
