/** The edges take part in a drain: a task stops when its requests have ended. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { Annotations, NodeStatusState, ServiceSpec, TaskState } from '#proto/gen/swarm';
import { Drains } from './drains.ts';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import type { FakeAgent, TablesBench } from './testing/tables-bench.ts';

const drainMs = 60_000;

/** Retires the routed task `r1` of n1, while n2 has a request to it in flight. */
async function retireBusyTask(bench: TablesBench): Promise<FakeAgent[]> {
  await bench.addService('shop', []);
  await bench.addTask('r1', 'shop', 'n1', '');
  await bench.store.update((tx) => {
    const labels = { 'shoal.route': 'example.com', 'shoal.route.drain': `${drainMs}ms` };
    const spec = ServiceSpec.create({ annotations: Annotations.create({ name: 'shop', labels }) });
    tx.update('service', { ...must(tx.service.get('shop'), 'added'), spec });
    tx.update('task', { ...must(tx.task.get('r1'), 'added'), routePorts: { 'example.com': 80 } });
  });
  const agents = await Promise.all(['n1', 'n2', 'n3'].map((id) => openAgent(bench, id)));
  await bench.setTask('r1', { state: TaskState.RUNNING });
  await bench.setTask('r1', { desired: TaskState.SHUTDOWN });
  for (const { nodeId, tables } of agents) {
    const applied = { gw: tables.get('gw')?.version ?? 0 };
    await bench.report(nodeId, { applied, busyTasks: nodeId === 'n2' ? ['r1'] : [] });
  }
  assert.equal(agents[0]?.drained.has('r1'), false);
  return agents;
}

test('drain: the last request ends → the task is drained', () =>
  withCluster(async (bench) => {
    const [first, second] = await retireBusyTask(bench);
    await second?.applyAll();
    assert.equal(first?.drained.has('r1'), true);
  }));

test('drain: a request does not end → drained after the time of the service', () =>
  withCluster(async (bench) => {
    const [first] = await retireBusyTask(bench);
    await bench.clock.advanceAsync(drainMs - 1);
    assert.equal(first?.drained.has('r1'), false);
    await bench.clock.advanceAsync(1);
    assert.equal(first?.drained.has('r1'), true);
  }));

test('drain: the node with the request goes down → drained at once', () =>
  withCluster(async (bench) => {
    const [first] = await retireBusyTask(bench);
    await bench.setNodeState('n2', NodeStatusState.DOWN);
    assert.equal(first?.drained.has('r1'), true);
  }));

test('drain: any times → ends when both waits are over, and a timer is due by then', async () => {
  const time = fc.integer({ min: 1, max: 40 });
  await fc.assert(
    fc.property(time, time, time, time, (deadlineMs, requestsMs, appliedMs, idleMs) => {
      const drains = new Drains(deadlineMs);
      const terms = { requestsMs, isReplaced: false };
      drains.update({ taskId: 't', nodeId: 'n', networkId: 'gw', version: 1 }, 0, terms);
      let nowMs = 0;
      const progress = {
        isAppliedByAll: () => nowMs >= appliedMs,
        isMissedByStalled: () => true,
        isBusy: () => nowMs < idleMs,
      };
      while (drains.complete(progress, nowMs).size === 0) {
        const reports = [appliedMs, idleMs].filter((atMs) => atMs > nowMs);
        nowMs = Math.min(drains.nextDueMs(nowMs), ...reports);
      }
      assert.equal(nowMs, Math.max(Math.min(deadlineMs, appliedMs), Math.min(requestsMs, idleMs)));
    }),
    { seed: 1 },
  );
});
