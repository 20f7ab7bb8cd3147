import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { statusFor } from '#model/reasons/task';
import {
  Annotations,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { updateProgressDeadlineMs } from '../limits.ts';
import { isActive } from '../task.ts';
import { TestCluster } from '../testing/test-cluster.ts';

type History = 'is new' | 'follows a failed one' | 'is overdue';

/** Updates a routed service, and blocks its new task. Returns the wanted images and the status. */
async function block(
  t: TestContext,
  history: History,
  init: Partial<UpdateConfig>,
): Promise<string> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1');
  const annotations = Annotations.create({ name: 'web', labels: { 'shoal.route': 'a.test' } });
  const update = UpdateConfig.create({ isOrderOpen: true, ...init });
  await cluster.createService('web', { replicas: 1, image: 'old', spec: { annotations, update } });
  await cluster.runUntil(() => cluster.running('web').length === 1);
  cluster.behave = () =>
    history === 'follows a failed one' && cluster.tasks('web').length < 3 ? 'rejects' : 'stuck';
  await cluster.updateService('web', { image: 'new' });
  await cluster.run(1_000);
  await cluster.clock.advanceAsync(history === 'is overdue' ? updateProgressDeadlineMs : 20_000);
  const state = TaskState.PENDING;
  const next = cluster.tasks('web').find(({ status }) => status?.state === state);
  const status = TaskStatus.create({
    state,
    ...statusFor({ code: 'no-node', oldTask: 'in-the-way' }),
  });
  await cluster.store.update((tx) => tx.update('task', { ...must(next, 'it waits'), status }));
  await cluster.clock.advanceAsync(1_000);
  const images = cluster
    .tasks('web')
    .filter(isActive)
    .map(({ spec }) => spec?.container?.image);
  return `${images.sort()}: ${cluster.service('web').updateStatus?.message}`;
}

const goesOn = { failureAction: UpdateConfigFailureAction.CONTINUE };
const startFirst = { isOrderOpen: false, order: UpdateConfigUpdateOrder.START_FIRST };

for (const history of ['is new', 'follows a failed one', 'is overdue'] as const) {
  test(`no room: the task ${history} → the old one stops, unless the user chose start-first`, async (t) => {
    assert.match(await block(t, history, goesOn), /^new: .*old tasks were stopped first/);
    assert.match(await block(t, history, { ...goesOn, ...startFirst }), /^new,old: /);
  });
}

test('no room: the update is paused → the old task stays, and the new one is removed', async (t) => {
  assert.match(await block(t, 'follows a failed one', {}), /^old: update paused/);
});
