import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationOfMs } from '#model/base/time';
import {
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Task,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { TestCluster } from '../testing/test-cluster.ts';

const { CONTINUE, ROLLBACK } = UpdateConfigFailureAction;
const { COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const monitor = durationOfMs(20_000);

/** Updates a running service after which all tasks fail. Returns the number of new tasks. */
async function updateUntil(
  state: UpdateStatusUpdateState,
  failureAction: UpdateConfigFailureAction,
  restart: RestartPolicy,
): Promise<number> {
  const cluster = new TestCluster();
  try {
    const update = UpdateConfig.create({ monitor, failureAction });
    const rollback = UpdateConfig.create({ monitor, failureAction: CONTINUE });
    await cluster.addNodes('n1');
    await cluster.createService('web', {
      replicas: 1,
      image: 'old',
      spec: { update, rollback },
      task: { restart },
    });
    await cluster.runUntil(() => cluster.running('web').length === 1);
    let created = 0;
    cluster.store.watch(({ changes }) => {
      created += changes.filter(({ table, kind }) => table === 'task' && kind === 'create').length;
    });
    cluster.behave = () => 'fails';
    await cluster.updateService('web', { image: 'new' });
    await cluster.runUntil(() => cluster.service('web').updateStatus?.state === state, 60_000);
    return created;
  } finally {
    await cluster.stop();
  }
}

test('update: a crash loop outruns the task history, failure action continue → completes', async () => {
  const condition = RestartPolicyRestartCondition.ANY;
  const restart = RestartPolicy.create({ condition, delay: durationOfMs(500) });
  assert.ok((await updateUntil(COMPLETED, CONTINUE, restart)) > 5);
});

test('update: the task of a rollback fails and must not restart → the slot is tried once', async () => {
  const restart = RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE });
  assert.equal(await updateUntil(ROLLBACK_COMPLETED, ROLLBACK, restart), 2);
});

test('update: the new tasks fail in turn within the delay, failure action continue → reaches all slots', async (t) => {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  const update = UpdateConfig.create({
    parallelism: 1,
    delay: durationOfMs(30_000),
    failureAction: CONTINUE,
  });
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    delay: durationOfMs(500),
  });
  await cluster.addNodes('n1');
  await cluster.createService('web', {
    replicas: 3,
    image: 'old',
    spec: { update },
    task: { restart },
  });
  await cluster.runUntil(() => cluster.running('web').length === 3);
  await cluster.updateService('web', { image: 'new' });
  const runs = (image: string): Task[] =>
    cluster.running('web').filter(({ spec }) => spec?.container?.image === image);
  for (let round = 0; round < 30; round++) {
    await cluster.run(3_000);
    if (round < 9) assert.equal(runs('old').length, 2, 'the delay holds');
    const doomed = runs('new').find(({ slot }) => slot === (round % 3) + 1);
    cluster.behave = ({ id }) => (id === doomed?.id ? 'fails' : 'healthy');
  }
  assert.deepEqual(runs('old'), []);
});
