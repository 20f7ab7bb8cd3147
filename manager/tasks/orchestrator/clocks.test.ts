/** The orchestrators while the wall clock is set back and forth. All times here are monotonic. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { durationOfMs } from '#model/base/time';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  OrchestrationConfig,
  RestartPolicy,
  RestartPolicyRestartCondition,
  TaskState,
  UpdateConfig,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { TestCluster } from './testing/test-cluster.ts';

const hourMs = 3_600_000;
const stepMs = 100;
/** A task takes seven steps from its creation until it runs, and one more to fail. */
const startMs = 10 * stepMs;
const delayMs = 3_000;

async function withCluster(body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = new TestCluster();
  try {
    await cluster.addNodes('a');
    await body(cluster);
  } finally {
    await cluster.stop();
  }
}

async function limitHistory({ store }: TestCluster, limit: number): Promise<void> {
  const orchestration = OrchestrationConfig.create({ taskHistoryRetentionLimit: limit });
  const spec = ClusterSpec.create({ orchestration });
  await store.update((tx) => tx.create('cluster', Cluster.create({ id: 'cluster', spec })));
}

/** Returns a list that grows by the time at which each task begins to run. */
function recordStarts({ store, clock }: TestCluster): number[] {
  const starts: number[] = [];
  store.watch(({ changes }) => {
    for (const { table, object, previous } of changes) {
      if (table !== 'task' || previous === undefined) continue;
      const [before, now] = [observedState(previous), observedState(object)];
      if (now === TaskState.RUNNING && before !== now) starts.push(clock.monotonic());
    }
  });
  return starts;
}

function gapsOf(times: readonly number[]): number[] {
  return times.slice(1).map((time, index) => time - (times[index] ?? 0));
}

async function createCrashLoop(
  cluster: TestCluster,
  policy: Partial<RestartPolicy>,
): Promise<void> {
  const condition = RestartPolicyRestartCondition.ANY;
  const restart = RestartPolicy.create({ condition, delay: durationOfMs(delayMs), ...policy });
  cluster.behave = () => 'fails';
  await cluster.createService('crash', { replicas: 1, task: { restart } });
}

const jumps = fc.array(
  fc.record({
    afterMs: fc.integer({ min: 1, max: 30 }).map((steps) => steps * stepMs),
    byMs: fc.oneof(
      fc.integer({ min: -5_000, max: 5_000 }),
      fc.constantFrom(-hourMs, hourMs, -2_400 * hourMs, 2_400 * hourMs),
    ),
  }),
  { minLength: 1, maxLength: 4 },
);

async function runWithJumps(
  cluster: TestCluster,
  steps: readonly { readonly afterMs: number; readonly byMs: number }[],
  totalMs: number,
): Promise<void> {
  for (const { afterMs, byMs } of steps) {
    await cluster.run(afterMs, stepMs);
    cluster.clock.jump(byMs);
  }
  await cluster.run(totalMs - cluster.clock.monotonic(), stepMs);
}

function assertGaps(starts: readonly number[], lengthMs: number, slackMs = startMs): void {
  for (const gapMs of gapsOf(starts)) {
    const isRight = gapMs >= lengthMs - stepMs && gapMs <= lengthMs + slackMs;
    assert.ok(isRight, `${gapMs} ms between two starts at ${starts}`);
  }
}

test('clocks: any jumps and any history limit → each restart delay has its length', async () => {
  const property = fc.property(jumps, fc.constantFrom(0, 1, 5), (steps, limit) =>
    withCluster(async (cluster) => {
      await limitHistory(cluster, limit);
      const starts = recordStarts(cluster);
      await createCrashLoop(cluster, {});
      await runWithJumps(cluster, steps, 16_000);
      assertGaps([...starts], delayMs);
      assert.ok(starts.length >= 4, `starts at ${starts}`);
    }),
  );
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('clocks: any jumps → an update keeps its delay and its monitor period', async () => {
  const property = fc.property(jumps, (steps) =>
    withCluster(async (cluster) => {
      const [delay, monitor] = [durationOfMs(delayMs), durationOfMs(4_000)];
      const update = UpdateConfig.create({ parallelism: 1, delay, monitor });
      await cluster.createService('web', { replicas: 3, image: '1', spec: { update } });
      await cluster.run(startMs, stepMs);
      const starts = recordStarts(cluster);
      let completedMs = Number.POSITIVE_INFINITY;
      cluster.store.watch(() => {
        if (cluster.service('web').updateStatus?.state !== UpdateStatusUpdateState.COMPLETED)
          return;
        completedMs = Math.min(completedMs, cluster.clock.monotonic());
      });
      await cluster.updateService('web', { image: '2' });
      await runWithJumps(cluster, steps, 16_000);
      assert.equal(starts.length, 3);
      assertGaps(starts, delayMs);
      assertGaps([must(starts.at(-1), 'a start'), completedMs], 4_000, 2 * stepMs);
    }),
  );
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test('clocks: the previous leader was an hour ahead → the delay ends after its length', async () => {
  await withCluster(async (cluster) => {
    cluster.clock.jump(hourMs);
    const starts = recordStarts(cluster);
    await createCrashLoop(cluster, {});
    await cluster.run(startMs, stepMs);
    cluster.clock.jump(-hourMs);
    await cluster.restartLeader();
    await cluster.run(10_000, stepMs);
    assert.equal(starts.length, 4);
    assertGaps(starts, delayMs);
  });
});

for (const limit of [0, 1]) {
  test(`history limit ${limit}: the attempts are limited, whatever the clock does`, async () => {
    await withCluster(async (cluster) => {
      await limitHistory(cluster, limit);
      const starts = recordStarts(cluster);
      await createCrashLoop(cluster, { maxAttempts: 2, window: durationOfMs(60_000) });
      const steps = [-hourMs, 2 * hourMs].map((byMs) => ({ afterMs: 2_500, byMs }));
      await runWithJumps(cluster, steps, 20_000);
      assert.equal(starts.length, 3);
    });
  });

  test(`history limit ${limit}: the replacement runs → its predecessor is deleted`, async () => {
    await withCluster(async (cluster) => {
      await limitHistory(cluster, limit);
      await createCrashLoop(cluster, {});
      await cluster.run(startMs, stepMs);
      assert.equal(cluster.tasks('crash').length, 2);
      cluster.behave = () => 'healthy';
      await cluster.run(delayMs + startMs, stepMs);
      assert.deepEqual(cluster.tasks('crash').map(observedState), [TaskState.RUNNING]);
    });
  });
}

test('clocks: restarts in the future that were far apart → they do not fill the window', async () => {
  await withCluster(async (cluster) => {
    cluster.clock.jump(hourMs);
    const starts = recordStarts(cluster);
    await createCrashLoop(cluster, { maxAttempts: 2, window: durationOfMs(5_000) });
    await cluster.run(14_000, stepMs);
    cluster.clock.jump(-hourMs);
    await cluster.restartLeader();
    await cluster.run(10_000, stepMs);
    assert.ok(must(starts.at(-1), 'a start') > 20_000, `starts at ${starts}`);
  });
});

test('clocks: a dependency was updated in the future → its dependents restart once', async () => {
  await withCluster(async (cluster) => {
    const labels = { 'shoal.depends-on': 'db:healthy:restart' };
    const annotations = Annotations.create({ name: 'web', labels });
    await cluster.createService('db', { replicas: 1, image: '1' });
    await cluster.createService('web', { replicas: 1, spec: { annotations } });
    await cluster.run(2 * startMs, stepMs);
    cluster.clock.jump(hourMs);
    await cluster.updateService('db', { image: '2' });
    await cluster.run(10_000, stepMs);
    assert.equal(cluster.tasks('web').length, 2);
    cluster.clock.jump(-hourMs);
    await cluster.updateService('web', { replicas: 2 });
    for (let term = 0; term < 2; term++) {
      await cluster.restartLeader();
      await cluster.run(3_000, stepMs);
    }
    assert.equal(cluster.tasks('web').length, 3);
  });
});
