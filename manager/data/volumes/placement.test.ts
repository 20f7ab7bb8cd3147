/** Where the scheduler puts tasks during and right after an operation. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allRecords, putRecord } from '#manager/state/places/records';
import { nodeMemoryBytes } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { observedState } from '#model/base/task-state';
import { TaskState } from '#proto/gen/swarm';
import { assertWhole, backUp, hanging, started } from './testing/checks.ts';
import type { StorageCluster } from './testing/storage-cluster.ts';

const recovery = { toNodeId: 'b', isRecovery: true };
const large = { memoryBytes: 0.6 * nodeMemoryBytes };

function deployRival(cluster: StorageCluster, nodeId: string): Promise<void> {
  const constraints = [`node.id==${nodeId}`];
  return cluster.data.deploy({ ...large, sources: [], constraints }, 'rival');
}

test('stop: another task waits for the memory of the stopped one → it does not get it', async (t) => {
  for (const how of ['backup', 'cancelled move'] as const) {
    const cluster = await started(t, large);
    await deployRival(cluster, 'a');
    await cluster.run(2);
    cluster.delay('finish', 2_000);
    cluster.interceptors.set('last-pass', hanging);
    const operation = await (how === 'backup' ? cluster.backUp('a', 'stop') : cluster.move('b'));
    await cluster.run(4);
    if (how !== 'backup') await cluster.cancel(operation);
    await cluster.finish(operation);
    assertWhole(cluster, 'a');
  }
});

test('move: a task asks for the memory of the target during the stop → the move keeps it', async (t) => {
  const cluster = await started(t, large);
  cluster.delay('publish', 3_000);
  const move = await cluster.move('b');
  await cluster.run(4);
  await deployRival(cluster, 'b');
  await cluster.data.deploy({ ...large, sources: [], constraints: ['node.id==a'] }, 'heir');
  await cluster.finish(move);
  assertWhole(cluster, 'b');
  assert.deepEqual(cluster.data.wanted('heir').map(observedState), [TaskState.RUNNING]);
});

test('report: a service is created before the owner has reported the volume → it finds the data', async (t) => {
  for (const how of ['moved', 'restored', 'being restored'] as const) {
    const cluster = await started(t);
    const backup = await backUp(cluster);
    await cluster.data.removeService();
    await cluster.run(3);
    if (how !== 'moved') cluster.data.removeVolume('a', 'db');
    await cluster.run(1);
    cluster.late.add('c');
    cluster.delay('download', 2_000);
    const inPlace = { fromNodeId: 'c', toNodeId: 'c' };
    const operation = await (how === 'moved'
      ? cluster.move('c')
      : cluster.restore(backup, inPlace));
    if (how !== 'being restored') await cluster.finish(operation);
    // No service has ever had the volume.
    await cluster.data.store.update((tx) => {
      for (const record of allRecords(tx)) putRecord(tx, { ...record, places: [] });
    });
    await cluster.data.deploy({}, 'other');
    await cluster.finish(operation);
    assert.deepEqual(
      cluster.data.wanted('other').map(({ nodeId }) => nodeId),
      ['c'],
      how,
    );
  }
});

test('recovery: the lost node is removed during the download → the replica waits for its data', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  cluster.delay('download', 3_000);
  const operation = await cluster.restore(backup, recovery);
  await cluster.run(1);
  await cluster.data.removeNode('a');
  await cluster.finish(operation);
  assert.deepEqual(
    cluster.data.starts.map(({ task }) => task.nodeId),
    ['a', 'b'],
  );
});
