import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DataCluster } from './testing/data-cluster.ts';

/** Node `a` is lost, and `x` joins with or without its volumes. Returns whether the task starts there. */
async function startsOnNewNode(isRestored: boolean, hasVolume: boolean): Promise<boolean> {
  const cluster = await DataCluster.start();
  try {
    await cluster.deploy({ mode: 'global' });
    await cluster.run();
    await cluster.store.update((tx) => {
      for (const node of tx.node.all())
        tx.update('node', { ...node, isFromBackup: isRestored && node.id === 'a' });
    });
    await cluster.stop();
    await cluster.rejoin('a', 'x', 'x');
    if (!hasVolume) cluster.host('x').volumes.clear();
    await cluster.run(1);
    await cluster.changeLeader();
    await cluster.run();
    return cluster.starts.some(({ task }) => task.nodeId === 'x');
  } finally {
    await cluster.stop();
  }
}

test('global service: a new node → it waits only in a restored swarm, and only without the volume', async () => {
  assert.equal(await startsOnNewNode(true, false), false);
  assert.equal(await startsOnNewNode(true, true), true);
  assert.equal(await startsOnNewNode(false, false), true);
});
