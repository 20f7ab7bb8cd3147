/** Operations and chores with reports of nodes that are late, surprising or forged. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { timestampOfMs } from '#model/base/time';
import { BlockedVolumes } from '#model/volumes/blocked';
import { putTracked } from '#model/volumes/tracked';
import {
  type Backup,
  Node,
  NodeDescription,
  NodeVolume,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { unrecoveredVolumes } from './drain/unrecovered.ts';
import * as limits from './limits.ts';
import { leaveNode, useVolume } from './places.ts';
import { assertWhole, backUp, failing, started } from './testing/checks.ts';
import type { StorageCluster } from './testing/storage-cluster.ts';

const { SUCCEEDED } = VolumeOperationPhase;
const recovery = { toNodeId: 'b', isRecovery: true };

/** Gives the node a volume that has the id of the database. */
function plant(cluster: StorageCluster, nodeId: string, name: string, generation: number): void {
  cluster.data.host(nodeId).volumes.set(name, 777);
  const content = must(cluster.node(nodeId).find(name), 'the node has the volume');
  content.tracking = { id: cluster.record().id, generation };
}

function isOutdated({ view }: StorageCluster, volume: Partial<NodeVolume>, id: string): boolean {
  const description = NodeDescription.create({ volumes: [NodeVolume.create(volume)] });
  return new BlockedVolumes(view).isOutdated(Node.create({ id, description }), 'db');
}

test('report: a node claims the volume before its new owner has reported it → nothing changes', async (t) => {
  const cluster = await started(t);
  cluster.late.add('b');
  await cluster.finish(cluster.move('b'));
  plant(cluster, 'a', 'db', 9);
  await cluster.run(3);
  assert.equal(cluster.record().nodeId, 'b');
});

test('report: a generation that cannot rise any more → the recovery ignores it', async (t) => {
  for (const liar of ['a', 'c']) {
    const cluster = await started(t);
    const backup = await backUp(cluster);
    plant(cluster, liar, 'db', Number.MAX_SAFE_INTEGER);
    await cluster.run(2);
    await cluster.data.connect('a', false);
    await cluster.finish(cluster.restore(backup, recovery));
    assert.equal(cluster.record().generation, 2);
  }
});

test('report: a user has copied the directory of a volume → the copy is a volume of its own', async (t) => {
  const cluster = await started(t);
  const { volumeId } = await backUp(cluster);
  plant(cluster, 'a', 'twin', 1);
  await cluster.run(1);
  assert.equal((await cluster.finish(cluster.move('b', { name: 'twin' }))).phase, SUCCEEDED);
  assert.deepEqual([cluster.record().id, cluster.record().nodeId], [volumeId, 'a']);
  assertWhole(cluster, 'a');
});

test('report: the owner never put a recovered volume in place → a restore works there at once', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  cluster.interceptors.set('publish', failing('resource_exhausted', 'the disk is full'));
  await cluster.data.deploy({ replicas: 0 });
  const failed = await cluster.restore(backup, recovery);
  await cluster.skip(limits.publishAttemptsMax * limits.retryDelayMs);
  assert.match((await cluster.finish(failed)).error, /run .* "shoal backup restore"/);
  cluster.interceptors.clear();
  const again = await cluster.finish(cluster.restore(backup, { fromNodeId: 'b', toNodeId: 'b' }));
  assert.equal(again.error, '');
  assert.equal(cluster.node('b').find('db')?.tracking?.id, backup.volumeId);
});

test('report: the owner has a recovered volume, but has not reported it → a restore fences it', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  cluster.late.add('b');
  await cluster.finish(cluster.restore(backup, recovery));
  const again = await cluster.finish(cluster.restore(backup, { fromNodeId: 'b', toNodeId: 'b' }));
  assert.deepEqual([again.error, again.volumes[0]?.presentId], ['', backup.volumeId]);
});

test('report: the lost owner has joined again under a new id → no backup replaces its data', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  assert.deepEqual(unrecoveredVolumes(cluster.view, 'a'), ['db']);
  plant(cluster, 'c', 'db', 1);
  await cluster.run(1);
  await assert.rejects(cluster.restore(backup, recovery), /node c has the data.*shoal node rm a/);
  await assert.rejects(cluster.backUp('a'), /node c has the data.*shoal node rm a/);
  assert.deepEqual(unrecoveredVolumes(cluster.view, 'a'), []);
});

/** Node c has a copy of the disk of node a, which makes a newer backup and is then lost. */
async function withClone(t: TestContext): Promise<{ cluster: StorageCluster; backup: Backup }> {
  const cluster = await started(t);
  await backUp(cluster);
  plant(cluster, 'c', 'db', 1);
  await cluster.run(1);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  return { cluster, backup };
}

test('report: a clone has data from before the last backup → the recovery takes the backup', async (t) => {
  const { cluster, backup } = await withClone(t);
  assert.deepEqual(unrecoveredVolumes(cluster.view, 'a'), ['db']);
  assert.equal((await cluster.finish(cluster.restore(backup, recovery))).error, '');
  assert.deepEqual(cluster.runningOn(), ['b']);
});

test('report: the original of a clone is removed → the replica waits until the user chooses the clone', async (t) => {
  const { cluster } = await withClone(t);
  const node = (id: string): Node => must(cluster.view.node.get(id), 'the node exists');
  const warnings = await cluster.data.store.update((tx) => leaveNode(tx, node('a')));
  assert.match(warnings.join(), /which waits .*"shoal volume recover db --from a"/);
  await cluster.data.removeNode('a');
  await cluster.run(3);
  assert.deepEqual([cluster.record().nodeId, cluster.runningOn()], ['a', []]);
  const request = { name: 'db', node: 'c', fromNode: '' };
  await cluster.data.store.update((tx) => useVolume(tx, request, node('c')));
  await cluster.run(3);
  assert.deepEqual([cluster.record().nodeId, cluster.runningOn()], ['c', ['c']]);
});

/** Node c reports the volume of node a. Without a backup, the volume has no id. */
async function copyDisk(cluster: StorageCluster, hasBackup: boolean): Promise<void> {
  if (hasBackup) {
    await backUp(cluster);
    plant(cluster, 'c', 'db', 1);
    return;
  }
  cluster.data.host('c').volumes.set('db', 777);
  await cluster.data.store.update((tx) => {
    const node = must(tx.node.get('c'), 'the node exists');
    const description = NodeDescription.create({ ...node.description, hostname: 'a' });
    tx.update('node', { ...node, description });
  });
}

async function loseAndRemove(cluster: StorageCluster, id: string): Promise<void> {
  await cluster.data.connect(id, false);
  await cluster.data.store.update((tx) => leaveNode(tx, must(tx.node.get(id), 'the node exists')));
  await cluster.data.removeNode(id);
  await cluster.run(4);
}

for (const hasBackup of [true, false]) {
  const volume = hasBackup ? 'a volume with an earlier backup' : 'a volume without backups';

  test(`report: a clone has ${volume}, and the original is lost → the replica waits for the user`, async (t) => {
    const cluster = await started(t);
    await copyDisk(cluster, hasBackup);
    await cluster.run(2);
    await cluster.changeLeader();
    await loseAndRemove(cluster, 'a');
    assert.deepEqual(cluster.runningOn(), []);
    const request = { name: 'db', node: 'c', fromNode: '' };
    const clone = must(cluster.view.node.get('c'), 'the node exists');
    await cluster.data.store.update((tx) => useVolume(tx, request, clone));
    await cluster.run(4);
    assert.deepEqual(cluster.runningOn(), ['c']);
    assert.equal((await cluster.finish(cluster.backUp('c'))).error, '');
  });

  test(`report: a machine with ${volume} joins again while it still counts as ready → the replica follows`, async (t) => {
    const cluster = await started(t);
    await copyDisk(cluster, hasBackup);
    cluster.data.host('a').isConnected = false;
    await cluster.run(4);
    await loseAndRemove(cluster, 'a');
    assert.deepEqual(cluster.runningOn(), ['c']);
  });
}

test('report: the user chooses a clone while its original runs → the clone owns the volume later', async (t) => {
  const cluster = await started(t);
  await copyDisk(cluster, true);
  await cluster.run(2);
  const clone = must(cluster.view.node.get('c'), 'the node exists');
  await cluster.data.store.update((tx) =>
    useVolume(tx, { name: 'db', node: 'c', fromNode: 'a' }, clone),
  );
  await cluster.run(8);
  await loseAndRemove(cluster, 'a');
  assert.deepEqual([cluster.record().nodeId, cluster.runningOn()], ['c', ['c']]);
});

test('report: the user chooses the clone for another volume → the recovery still takes the backup', async (t) => {
  const { cluster } = await withClone(t);
  await cluster.data.connect('a', true);
  await cluster.data.deploy({ sources: ['cache'], constraints: ['node.id==a'] }, 'cache');
  await cluster.run(3);
  await cluster.data.connect('a', false);
  await cluster.data.deploy({ constraints: [] }, 'cache');
  cluster.data.host('c').volumes.set('cache', 99);
  await cluster.run(3);
  const clone = must(cluster.view.node.get('c'), 'the node exists');
  const request = { name: 'cache', node: 'c', fromNode: 'a' };
  await cluster.data.store.update((tx) => useVolume(tx, request, clone));
  assert.deepEqual(unrecoveredVolumes(cluster.view, 'a'), ['db']);
});

test('report: the new owner has lost the volume, and a backup is restored → the moved copy stays', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.finish(cluster.move('b'));
  await cluster.data.deploy({ replicas: 0 });
  await cluster.run(4);
  cluster.data.removeVolume('b', 'db');
  await cluster.run(1);
  await cluster.finish(cluster.restore(backup, { fromNodeId: 'b', toNodeId: 'b' }));
  assert.deepEqual(
    cluster.record().formerCopies.map(({ expiresAt }) => expiresAt),
    [undefined],
  );
});

test('blocked volumes: a former owner has lost its moved copy and has a new volume → tasks may use that', async (t) => {
  const cluster = await started(t);
  await cluster.finish(cluster.move('b'));
  const createdAt = timestampOfMs(cluster.data.clock.now());
  assert.equal(isOutdated(cluster, { name: 'db', createdAt }, 'a'), false);
  assert.equal(isOutdated(cluster, { name: 'db', createdAt: timestampOfMs(1_000) }, 'a'), true);
});

test('blocked volumes: the copy of a move that was given back appears late → no task may use it', async (t) => {
  const cluster = await started(t);
  const { volumeId: trackedId } = await backUp(cluster);
  const record = { ...cluster.record(), abandonedGeneration: 2 };
  await cluster.data.store.update((tx) => putTracked(tx, record));
  assert.equal(isOutdated(cluster, { name: 'db', trackedId, generation: 2 }, 'b'), true);
});

test('blocked volumes: a schedule has recorded a volume before it existed → a report from before its move is outdated', async (t) => {
  const cluster = await started(t);
  const nowMs = cluster.data.clock.now();
  await cluster.run(1);
  await cluster.finish(cluster.move('b'));
  const record = { ...cluster.record(), createdAt: timestampOfMs(nowMs - 500) };
  await cluster.data.store.update((tx) => putTracked(tx, record));
  assert.equal(isOutdated(cluster, { name: 'db', createdAt: timestampOfMs(nowMs) }, 'a'), true);
});
