import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { elect } from '#manager/tasks/orchestrator/testing/primary';
import type { Behaviour, ServiceChange } from '#manager/tasks/orchestrator/testing/test-cluster';
import { durationOfMs } from '#model/base/time';
import { movesMax } from '#model/scaling/rebalance';
import {
  Annotations,
  NodeStatusState,
  RebalanceStatusState,
  TaskState,
  UpdateConfig,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { restMs } from './advance.ts';
import { RebalanceCluster } from './testing/rebalance-cluster.ts';

const { COMPLETED, FAILED, CANCELLED } = RebalanceStatusState;
const { DOWN, READY, UNKNOWN } = NodeStatusState;

function labelled(labels: Record<string, string>): ServiceChange {
  return { spec: { annotations: Annotations.create({ name: 'web', labels }) } };
}
const automatic = labelled({ 'shoal.rebalance': 'auto' });

/** Six tasks on node a, and the empty nodes b and c. */
async function crowded(change: ServiceChange = {}): Promise<RebalanceCluster> {
  const cluster = new RebalanceCluster();
  await cluster.addNodes('a');
  await cluster.createService('web', { replicas: 6, image: 'v1', ...change });
  await cluster.run(500);
  await cluster.addNodes('b', 'c');
  return cluster;
}

/** The new task of slot 6 runs on node b, beside the old one. */
async function moving(change?: ServiceChange): Promise<RebalanceCluster> {
  const cluster = await crowded(change);
  if (change === undefined) await cluster.rebalance('web');
  else await cluster.run(61_000, 1_000);
  await cluster.runUntil(() => cluster.running('web').length === 7);
  return cluster;
}

function idsOf(cluster: RebalanceCluster): string[] {
  return cluster.running('web').map(({ id }) => id);
}

describe('rebalancing', () => {
  test('the task that would move first is the primary → others move instead', async () => {
    const cluster = await crowded();
    const primary = cluster.running('web').find(({ slot }) => slot === 6) ?? assert.fail();
    await elect(cluster, primary);
    await cluster.rebalance('web');
    await cluster.finish();
    assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
    assert.ok(idsOf(cluster).includes(primary.id));
  });

  for (const parallelism of [1, 3]) {
    test(`${parallelism} at a time → even with the fewest moves, never a replica short`, async () => {
      const cluster = await crowded();
      const counts: number[] = [];
      cluster.store.watch(() => counts.push(cluster.running('web').length));
      await cluster.rebalance('web', parallelism);
      await cluster.finish();
      assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
      assert.deepEqual([Math.min(...counts), Math.max(...counts)], [6, 6 + parallelism]);
      const { rebalance, updateStatus, previousSpec } = cluster.service('web');
      assert.deepEqual([rebalance?.state, rebalance?.moved], [COMPLETED, 4]);
      assert.deepEqual([updateStatus, previousSpec], [undefined, undefined]);
    });
  }

  test('many services with one replica → they spread together, within the limit', async () => {
    const cluster = new RebalanceCluster();
    const ids = Array.from({ length: 40 }, (_, index) => `s${index}`);
    await cluster.addNodes('a');
    for (const id of ids) await cluster.createService(id, { replicas: 1 });
    await cluster.run(500);
    await cluster.addNodes('b');
    await Promise.all(ids.map((id) => cluster.rebalance(id)));
    await cluster.run(1_000, 100);
    assert.deepEqual(cluster.spread(...ids), [40, movesMax]);
    await cluster.finish();
    assert.deepEqual(cluster.spread(...ids), [22, 18]);
  });

  const faults: [Behaviour, string][] = [
    ['rejects', 'no such image'],
    ['fails', 'exit code 1'],
    ['stuck', 'no suitable node'],
    ['slow', 'its new task did not run within 10 minutes'],
  ];
  for (const [behaviour, reason] of faults) {
    test(`a task on one node ${behaviour} → the other node is used, and the reason is kept`, async () => {
      const cluster = await crowded();
      cluster.behave = ({ nodeId }) => (nodeId === 'b' ? behaviour : 'healthy');
      await cluster.rebalance('web');
      await cluster.run(500);
      assert.equal(cluster.spread('web')[0], 6);
      await cluster.clock.advanceAsync(behaviour === 'slow' ? 600_000 : 0);
      await cluster.finish();
      assert.deepEqual(cluster.spread('web'), [3, 0, 3]);
      const { state, message } = cluster.service('web').rebalance ?? {};
      assert.deepEqual([state, message], [FAILED, `replica 6 did not move to b: ${reason}`]);
    });
  }

  test('new tasks fail everywhere → gives up after three nodes, and all old tasks run', async () => {
    const cluster = await crowded();
    await cluster.addNodes('d', 'e');
    const before = idsOf(cluster);
    cluster.behave = ({ id }) => (before.includes(id) ? 'healthy' : 'fails');
    await cluster.rebalance('web');
    await cluster.finish();
    assert.equal(cluster.service('web').rebalance?.failures.length, 3);
    assert.deepEqual(idsOf(cluster), before);
  });

  test('cancelled → the task stays on its old node', async () => {
    const cluster = await moving();
    await cluster.cancel('web');
    await cluster.run(20_000, 1_000);
    assert.deepEqual(cluster.spread('web'), [6, 0, 0]);
    assert.equal(cluster.tasks('web').length, 6);
  });

  test('the old node dies → the new task takes over, without a third one', async () => {
    const cluster = await moving();
    await cluster.setNode('a', { state: DOWN });
    await cluster.finish();
    const tasks = cluster.tasks('web').filter(({ slot }) => slot === 6);
    assert.deepEqual(tasks.map(({ nodeId, desiredState }) => [nodeId, desiredState]).sort(), [
      ['a', TaskState.SHUTDOWN],
      ['b', TaskState.RUNNING],
    ]);
  });

  test('an update begins → it goes first, and completes', async () => {
    const cluster = await moving();
    await cluster.updateService('web', { image: 'v2' });
    await cluster.run(200);
    assert.equal(
      cluster.service('web').rebalance?.message,
      'waiting for the update of the service',
    );
    await cluster.finish();
    assert.equal(cluster.service('web').updateStatus?.state, UpdateStatusUpdateState.COMPLETED);
    assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
  });

  test('an update delay → it lies between the moves', async () => {
    const update = UpdateConfig.create({ parallelism: 2, delay: durationOfMs(60_000) });
    const cluster = await crowded({ spec: { update } });
    await cluster.rebalance('web');
    await cluster.run(60_000, 1_000);
    assert.deepEqual(cluster.spread('web'), [4, 1, 1]);
    await cluster.finish();
    assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
  });

  test('a new leader → continues once the nodes have registered', async () => {
    const cluster = await moving();
    for (const id of ['b', 'c']) await cluster.setNode(id, { state: UNKNOWN });
    await cluster.restartLeader();
    await cluster.run(10_000, 1_000);
    for (const id of ['b', 'c']) await cluster.setNode(id, { state: READY });
    await cluster.finish();
    assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
    assert.equal(cluster.service('web').rebalance?.moved, 4);
  });
});

describe('the rebalance policy', () => {
  test('absent → nothing moves', async () => {
    const cluster = await crowded();
    await cluster.run(300_000, 10_000);
    assert.equal(cluster.service('web').rebalance, undefined);
  });

  test('a node comes and goes → tasks move only after it has stayed for the delay', async () => {
    const cluster = await crowded(automatic);
    await cluster.removeNode('c');
    for (const state of [DOWN, READY, DOWN, READY]) {
      await cluster.setNode('b', { state });
      await cluster.run(50_000, 5_000);
    }
    assert.deepEqual(cluster.spread('web'), [6, 0]);
    await cluster.run(20_000, 1_000);
    await cluster.finish();
    assert.deepEqual(cluster.spread('web'), [3, 3]);
    const settled = cluster.service('web');
    await cluster.run(300_000, 10_000);
    assert.equal(cluster.service('web'), settled);
  });

  test('cancelled → rests, then tries again', async () => {
    const cluster = await moving(automatic);
    await cluster.cancel('web');
    await cluster.run(restMs, 20_000);
    assert.deepEqual(cluster.spread('web'), [6, 0, 0]);
    await cluster.run(140_000, 20_000);
    await cluster.finish();
    assert.deepEqual(cluster.spread('web'), [2, 2, 2]);
  });

  test('removed → its rebalancing ends', async () => {
    const cluster = await moving(automatic);
    await cluster.updateService('web', labelled({}));
    await cluster.finish();
    assert.equal(cluster.service('web').rebalance?.state, CANCELLED);
    assert.deepEqual(cluster.spread('web'), [6, 0, 0]);
  });
});
