import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { durationOfMs, msOfDuration, timestampOfMs } from '#model/base/time';
import {
  NodeStatusState,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { reportWaitMs, updateProgressDeadlineMs } from '../limits.ts';
import { TestCluster } from '../testing/test-cluster.ts';

const { COMPLETED, ROLLBACK_STARTED, UPDATING } = UpdateStatusUpdateState;
const { FAILED, RUNNING } = TaskState;
const monitorMs = 2_000;

interface Scene {
  readonly cluster: TestCluster;
  /** Stores a report about the new task, which the leader receives now. */
  report(status: Partial<TaskStatus>): Promise<void>;
  state(): UpdateStatusUpdateState | undefined;
}

/** Starts an update whose new task has just begun to run. Its node then reports nothing by itself. */
async function withUpdate(body: (scene: Scene) => Promise<void>): Promise<void> {
  const cluster = new TestCluster();
  const update = UpdateConfig.create({
    monitor: durationOfMs(monitorMs),
    order: UpdateConfigUpdateOrder.START_FIRST,
    failureAction: UpdateConfigFailureAction.ROLLBACK,
  });
  try {
    await cluster.addNodes('n1');
    await cluster.createService('web', { replicas: 1, image: 'old', spec: { update } });
    await cluster.run(1_000);
    await cluster.updateService('web', { image: 'new' });
    const newTask = () => cluster.running('web').find(({ monitor }) => monitor !== undefined);
    await cluster.runUntil(() => newTask() !== undefined);
    const { id, monitor } = must(newTask(), 'the new task runs');
    assert.equal(monitor && msOfDuration(monitor), monitorMs);
    cluster.silent.add('n1');
    const report = async (change: Partial<TaskStatus>): Promise<void> => {
      await cluster.store.update((tx) => {
        const task = must(tx.task.get(id), 'the new task');
        const appliedAt = timestampOfMs(cluster.clock.now());
        tx.update('task', {
          ...task,
          status: TaskStatus.create({ ...task.status, ...change, appliedAt }),
        });
      });
      await cluster.step();
    };
    await body({ cluster, report, state: () => cluster.service('web').updateStatus?.state });
  } finally {
    await cluster.stop();
  }
}

test('monitor: an early exit is reported late → rollback, also under a new leader', async () => {
  for (const isNewLeader of [false, true]) {
    await withUpdate(async ({ cluster, report, state }) => {
      await report({ state: RUNNING, ranFor: durationOfMs(0) });
      await cluster.run(20_000, 1_000);
      if (isNewLeader) await cluster.restartLeader();
      assert.equal(state(), UPDATING);
      assert.match(
        cluster.service('web').updateStatus?.message ?? '',
        /waiting for node n1 to report that task \w+ still runs$/,
      );
      await report({ state: FAILED, ranFor: durationOfMs(monitorMs - 1) });
      assert.equal(state(), ROLLBACK_STARTED);
    });
  }
});

test('monitor: the node reports on the whole period → completed at once', async () => {
  await withUpdate(async ({ cluster, report, state }) => {
    await report({ state: RUNNING, ranFor: durationOfMs(0) });
    await cluster.run(monitorMs + 100);
    assert.equal(state(), UPDATING);
    await report({ state: RUNNING, ranFor: durationOfMs(monitorMs) });
    assert.equal(state(), COMPLETED);
  });
});

test('monitor: the start was reported late, and the task outlived the period → no failure', async () => {
  await withUpdate(async ({ report, state }) => {
    await report({ state: FAILED, ranFor: durationOfMs(monitorMs + 1) });
    assert.equal(state(), UPDATING);
  });
});

test('monitor: the node never reports → the update ends at its deadline', async () => {
  await withUpdate(async ({ cluster, report, state }) => {
    await report({ state: RUNNING, ranFor: durationOfMs(0) });
    await cluster.run(updateProgressDeadlineMs + 2 * monitorMs, 20_000);
    assert.equal(state(), COMPLETED);
  });
});

test('monitor: an older node has no session → its dated report counts when it returns', async () => {
  await withUpdate(async ({ cluster, report, state }) => {
    const timestamp = timestampOfMs(cluster.clock.now() + monitorMs / 2);
    await cluster.setNode('n1', { state: NodeStatusState.DISCONNECTED });
    await cluster.run(reportWaitMs / 2, 1_000);
    assert.equal(state(), UPDATING);
    await report({ state: FAILED, timestamp });
    assert.equal(state(), ROLLBACK_STARTED);
  });
});

test('monitor: an older node stays without a session → the update ends after a minute', async () => {
  await withUpdate(async ({ cluster, state }) => {
    await cluster.setNode('n1', { state: NodeStatusState.DISCONNECTED });
    await cluster.run(reportWaitMs + 2 * monitorMs, 2_000);
    assert.equal(state(), COMPLETED);
  });
});
