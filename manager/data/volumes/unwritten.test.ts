import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsBackup } from '#manager/data/backups/needs';
import { digestsOf } from '#manager/data/backups/state';
import { serviceVolumes } from '#manager/state/places/inventory';
import { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { abandonVolume } from './places.ts';

async function withFolder(
  sources: string[],
  body: (cluster: DataCluster, nodeId: string) => Promise<void>,
) {
  const cluster = await DataCluster.start();
  try {
    for (const host of cluster.hosts.values()) host.unwritten.add('conf');
    await cluster.deploy({ sources, carried: ['conf'] });
    await cluster.run();
    await body(cluster, cluster.wanted()[0]?.nodeId ?? '');
  } finally {
    await cluster.stop();
  }
}

test('carried folder: the first write → it needs a backup, and the state is saved again', () =>
  withFolder(['conf'], async (cluster, nodeId) => {
    const needs = (): boolean[] => serviceVolumes(cluster.store.view).map(needsBackup);
    assert.deepEqual(needs(), [false]);
    const before = digestsOf(cluster.store.view);
    cluster.host(nodeId).unwritten.clear();
    await cluster.run(1);
    assert.deepEqual(needs(), [true]);
    assert.notEqual(digestsOf(cluster.store.view).ownersDigest, before.ownersDigest);
  }));

test('carried folder: its node is lost → its replica is freed only if it has no other data', async () => {
  for (const [sources, replicas] of [
    [['conf'], ['db.1']],
    [['conf', 'data'], []],
  ]) {
    await withFolder(sources ?? [], async (cluster, nodeId) => {
      await cluster.connect(nodeId, false);
      await cluster.run();
      const request = { name: 'conf', fromNode: nodeId, onlyUnwritten: true };
      const left = await cluster.store.update((tx) => abandonVolume(tx, request));
      assert.deepEqual(left.replicas, replicas);
    });
  }
});
