import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { timestampOfMs } from '#model/base/time';
import { putOperation, volumeOperations } from '#model/volumes/operations';
import { movedCopyKeptMs, putTracked, trackedVolumes } from '#model/volumes/tracked';
import {
  DiscardedVolume,
  NodeDescription,
  NodeVolume,
  TrackedVolume,
  VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import * as limits from '../limits.ts';
import { assertWhole, backUp, failing, hanging, started } from '../testing/checks.ts';
import type { StorageCluster } from '../testing/storage-cluster.ts';

/** Gives node c the disk of node a, as if that machine had joined again. */
function cloneToC(cluster: StorageCluster): void {
  cluster.data.host('c').volumes.set('db', 777);
  Object.assign(
    must(cluster.node('c').find('db'), 'it has the volume'),
    cluster.node('a').find('db'),
  );
}

test('chores: a cluster without operations → no calls and no commits', async (t) => {
  const cluster = await started(t);
  const { version } = cluster.data.store;
  await cluster.skip(600_000);
  assert.deepEqual([cluster.calls, cluster.data.store.version], [[], version]);
});

test('chores: a node keeps an anonymous volume for a removed service → it is released', async (t) => {
  const cluster = await started(t);
  const discarded = DiscardedVolume.create({ serviceId: 'gone', taskId: 't1', isKept: true });
  await cluster.data.store.update((tx) => {
    const node = must(tx.node.get('c'), 'it exists');
    const volumes = [NodeVolume.create({ name: 'copy', discarded })];
    const description = NodeDescription.create({ ...node.description, volumes });
    tx.update('node', { ...node, description });
  });
  await cluster.run(1);
  assert.deepEqual(cluster.calls, ['release-copy@c']);
});

test('chores: a moved copy → it goes after a day, whatever the clock says, and only while the new owner has the volume', async (t) => {
  const cluster = await started(t);
  await cluster.finish(cluster.move('b'));
  cluster.data.clock.jump(2 * movedCopyKeptMs);
  await cluster.changeLeader();
  await cluster.skip(movedCopyKeptMs - 60_000);
  await cluster.data.connect('b', false);
  await cluster.skip(120_000);
  assert.equal(cluster.node('a').names.length, 1);
  await cluster.data.connect('b', true);
  await cluster.run(2);
  assert.deepEqual([cluster.node('a').names, cluster.record().formerCopies], [[], []]);
});

test('chores: a move fails → the target keeps its copy only if the source is away', async (t) => {
  for (const lost of [[], ['a'], ['a', 'b']]) {
    const cluster = await started(t);
    cluster.interceptors.set('last-pass', hanging);
    const move = await cluster.move('b');
    await cluster.run(4);
    for (const id of lost) await cluster.data.connect(id, false);
    if (lost.length === 0) await cluster.cancel(move);
    await cluster.finish(move);
    await cluster.data.connect('b', true);
    await cluster.run(2);
    assert.equal(cluster.keepers.has('b'), lost.length > 0);
  }
});

test('chores: the copy cannot be set aside → its fence stays, also if the operation is forgotten', async (t) => {
  const cluster = await started(t);
  cluster.interceptors.set('set-aside', failing('unavailable', 'a container runs'));
  const { id } = await cluster.finish(cluster.move('b'));
  assert.ok(cluster.node('a').isFenced('db'));
  await cluster.data.store.update((tx) => volumeOperations.put(tx, id, undefined));
  await cluster.run(2);
  assert.ok(cluster.node('a').isFenced('db'));
  await assert.rejects(cluster.backUp('a'), /is an outdated copy/);
  cluster.interceptors.clear();
  await cluster.skip(limits.choreRetryMsMax);
  assertWhole(cluster, 'b');
});

test('chores: the owner has joined again under a new id → it owns the volume once the old node is removed', async (t) => {
  const cluster = await started(t);
  const { volumeId } = await backUp(cluster);
  await cluster.data.connect('a', false);
  cloneToC(cluster);
  await cluster.run(2);
  assert.deepEqual([cluster.record().nodeId, cluster.node('c').names], ['a', ['db']]);
  await assert.rejects(
    cluster.backUp('c'),
    /is a copy of the one that node a owns: .*"shoal node rm a"/,
  );
  await cluster.data.removeNode('a');
  await cluster.run();
  assertWhole(cluster, 'c');
  assert.equal((await backUp(cluster, 'c')).volumeId, volumeId);
});

test('chores: a node claims a newer generation while the owner has the volume → nothing changes', async (t) => {
  const cluster = await started(t);
  const { volumeId } = await backUp(cluster);
  cloneToC(cluster);
  must(cluster.node('c').find('db'), 'it has the volume').tracking = {
    id: volumeId,
    generation: 9,
  };
  await cluster.run(3);
  assert.deepEqual([cluster.record().nodeId, cluster.runningOn()], ['a', ['a']]);
});

test('chores: the state is from before a move → the record follows the volume', async (t) => {
  const cluster = await started(t);
  await backUp(cluster);
  const old = cluster.record();
  await cluster.finish(cluster.move('b'));
  await cluster.data.store.update((tx) => putTracked(tx, old));
  await cluster.run(2);
  assert.deepEqual([cluster.record().nodeId, cluster.record().generation], ['b', 2]);
});

test('chores: a report is older than the adoption → the record is not retired', async (t) => {
  const cluster = await started(t);
  cluster.late.add('a');
  const { volumeId } = await backUp(cluster);
  assert.equal((await backUp(cluster)).volumeId, volumeId);
  await cluster.skip(limits.reportDelayMsMax);
  assert.equal(trackedVolumes.get(cluster.view, volumeId)?.isRetired, true);
  cluster.late.clear();
  await cluster.run(2);
  assert.equal(cluster.record().id, volumeId);
});

test('chores: the volume has vanished without a removal → its record stays', async (t) => {
  const cluster = await started(t);
  await backUp(cluster);
  cluster.data.host('a').volumes.delete('db');
  await cluster.run(1);
  await cluster.skip(2 * limits.reportDelayMsMax);
  assert.equal(cluster.record().isRetired, false);
});

test('chores: many ended operations and retired records → the oldest go, but no move for backups', async (t) => {
  const cluster = await started(t);
  const move = await cluster.finish(cluster.move('b'));
  const nowMs = cluster.data.clock.now();
  await cluster.data.store.update((tx) => {
    for (let age = 1; age <= 210; age++) {
      const [id, time] = [`old${age}`, timestampOfMs(nowMs - age * 3_600_000)];
      const fields = { kind: VolumeOperationKind.BACKUP, phase: VolumeOperationPhase.SUCCEEDED };
      putOperation(tx, VolumeOperation.create({ id, ...fields, endedAt: time }));
      putTracked(tx, TrackedVolume.create({ id, nodeId: 'c', isRetired: true, createdAt: time }));
    }
  });
  await cluster.run(1);
  const has = (id: string): boolean[] =>
    [volumeOperations, trackedVolumes].map((kind) => kind.get(cluster.view, id) !== undefined);
  assert.deepEqual(['old100', 'old101', 'old200', 'old201', move.id].map(has), [
    [true, true],
    [false, true],
    [false, true],
    [false, false],
    [true, false],
  ]);
});
