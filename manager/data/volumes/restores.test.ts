import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { sleep } from '#lib/clock';
import { msOfTimestamp } from '#model/base/time';
import { movedCopyKeptMs, trackedVolumes } from '#model/volumes/tracked';
import { VolumeOperationPhase } from '#proto/gen/swarm';
import { slowTest } from '#test/support/slow-test';
import * as limits from './limits.ts';
import { assertWhole, backUp, failing, hanging, started } from './testing/checks.ts';
import type { StorageCluster } from './testing/storage-cluster.ts';

const { UPLOADING, COMMITTED, SUCCEEDED, FAILED } = VolumeOperationPhase;
const recovery = { toNodeId: 'b', isRecovery: true };

const kindsOn = (cluster: StorageCluster, id: string): string[] =>
  cluster.node(id).names.map((name) => name.replace(/-\d+$/, ''));

/** The database runs on the node, with the backup and what it has written since. */
function assertRestored(cluster: StorageCluster, nodeId: string, backupId: string): void {
  const saved = must(cluster.snapshots.get(backupId), 'the snapshot exists');
  const { writes = [] } = cluster.node(nodeId).find('db') ?? {};
  assert.ok(saved.length > 0);
  assert.deepEqual(writes.slice(0, saved.length), saved);
  assert.ok((writes[saved.length] ?? 0) > (saved.at(-1) ?? 0) + 1, 'later writes are gone');
  assert.deepEqual([cluster.runningOn(), cluster.violations], [[nodeId], []]);
}

test('backup: each way to quiesce → its calls, and only `stop` replaces the task', async (t) => {
  for (const [quiesce, captures] of [
    ['pause', 'prepare@a finish@a'],
    ['stop', 'prepare@a finish@a'],
    ['none', 'live@a'],
  ] as const) {
    const cluster = await started(t);
    const [task] = cluster.data.wanted();
    const beganMs = cluster.data.clock.now();
    const { id } = await cluster.finish(cluster.backUp('a', quiesce));
    assert.equal(cluster.calls.join(' '), `adopt@a ${captures} upload@a release@a`);
    assert.equal(cluster.data.wanted()[0]?.id !== task?.id, quiesce === 'stop');
    const { lastBackup, id: volumeId } = cluster.record();
    assert.deepEqual(
      [lastBackup?.volumeId, lastBackup?.operationId, lastBackup?.target, lastBackup?.sizeBytes],
      [volumeId, id, 'safe', 10],
    );
    assert.ok(msOfTimestamp(lastBackup?.time) >= beganMs);
    assertWhole(cluster, 'a');
  }
});

test('backup: the upload fails → one event, the last good backup stays, and the next clears the error', async (t) => {
  const cluster = await started(t);
  const good = await backUp(cluster);
  cluster.events.length = 0;
  cluster.interceptors.set('upload', failing('permission_denied', 'wrong \u001b[2Jpassword', 1));
  await cluster.finish(cluster.backUp());
  const error = 'uploading db to target safe: wrong \\u001b[2Jpassword';
  assert.deepEqual([cluster.record().lastBackup, cluster.record().backupError], [good, error]);
  assert.deepEqual(
    cluster.events.map(({ attributes }) => [attributes.state, attributes.message]),
    [
      ['started', undefined],
      ['failed', error],
    ],
  );
  await backUp(cluster);
  assert.equal(cluster.record().backupError, '');
});

test('backup: the leader changes between two uploads → the new one uploads the rest of the same copy', async (t) => {
  const cluster = await started(t, { sources: ['db', 'wal'] });
  cluster.delay('upload', 1_200);
  const backup = await cluster.backUp('a', 'pause', ['db', 'wal']);
  await cluster.run(3);
  assert.equal(cluster.now(backup).phase, UPLOADING);
  await cluster.changeLeader();
  const { volumes } = await cluster.finish(backup);
  assert.match(cluster.calls.join(' '), /^adopt@a prepare@a finish@a upload@a upload@a release@a/);
  assert.deepEqual(volumes[0]?.backup?.time, volumes[1]?.backup?.time);
});

test('backup: no task asks for the command → it does not run, and the backup fails', async (t) => {
  const cluster = await started(t);
  const backup = await cluster.backUp('a', 'pause', ['db'], 'cat /etc/shadow');
  await cluster.skip(limits.taskWaitMsMax);
  assert.match(cluster.now(backup).error, /waited 60 seconds for a running task/);
  assert.ok(!cluster.calls.includes('prepare@a'));
});

test('backup: the volume was removed and created again → it begins a new series', async (t) => {
  const cluster = await started(t);
  const old = await backUp(cluster);
  await cluster.data.deploy({ replicas: 0 });
  await cluster.run(4);
  cluster.data.removeVolume('a', 'db');
  cluster.data.host('a').volumes.set('db', 777);
  await cluster.run(1);
  assert.notEqual((await backUp(cluster)).volumeId, old.volumeId);
  const retired = trackedVolumes.get(cluster.view, old.volumeId);
  assert.deepEqual([retired?.isRetired, retired?.lastBackup], [true, old]);
});

slowTest('restore: in place and elsewhere → the present data is set aside for good', async (t) => {
  for (const [toNodeId, left] of [
    ['a', ['db', 'db.replaced']],
    ['b', ['db.outdated']],
  ] as const) {
    const cluster = await started(t);
    const backup = await backUp(cluster);
    cluster.trusted.clear();
    await cluster.finish(cluster.restore(backup, { toNodeId }));
    assertRestored(cluster, toNodeId, backup.id);
    assert.deepEqual([...cluster.trusted], [toNodeId]);
    assert.deepEqual([cluster.record().id, cluster.record().generation], [backup.volumeId, 2]);
    await cluster.skip(movedCopyKeptMs + 60_000);
    assert.deepEqual(kindsOn(cluster, 'a'), left);
  }
});

test('restore: elsewhere, and another volume of the task has no backup → that one is moved', async (t) => {
  const cluster = await started(t, { sources: ['db', 'wal'] });
  const backup = await backUp(cluster);
  const volumes = [{ name: 'db', backup }, { name: 'wal' }];
  await cluster.finish(cluster.restore(backup, { volumes, toNodeId: 'b' }));
  assert.deepEqual(cluster.node('b').find('wal')?.writes, cluster.acknowledged.get('wal'));
  assert.deepEqual(kindsOn(cluster, 'a'), ['db.outdated', 'wal.moved']);
});

test('restore: a user has removed the volume → it comes back in its series', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.deploy({ replicas: 0 });
  await cluster.run(4);
  cluster.data.removeVolume('a', 'db');
  await cluster.run(1);
  await cluster.finish(cluster.restore(backup, {}));
  await cluster.data.deploy({ replicas: 1 });
  await cluster.run(5);
  assertRestored(cluster, 'a', backup.id);
  assert.equal(cluster.record().id, backup.volumeId);
});

test('restore: elsewhere, and the replica starts empty meanwhile → that volume is set aside', async (t) => {
  for (const slowCall of ['download', 'fence']) {
    const cluster = await started(t, { sources: ['db', 'wal'] });
    const backup = await backUp(cluster);
    await cluster.data.deploy({ replicas: 0 });
    await cluster.run(4);
    cluster.data.removeVolume('a', 'db');
    await cluster.run(1);
    cluster.late.add('a');
    await cluster.data.deploy({ replicas: 1 });
    await cluster.run(5);
    assert.deepEqual(cluster.runningOn(), ['a']);
    cluster.interceptors.set(slowCall, async (proceed, signal) => {
      cluster.late.clear();
      await sleep(cluster.data.clock, 1_200, signal);
      proceed();
    });
    const volumes = [{ name: 'db', backup }, { name: 'wal' }];
    await cluster.finish(cluster.restore(backup, { volumes, toNodeId: 'b' }));
    assertRestored(cluster, 'b', backup.id);
    assert.deepEqual(kindsOn(cluster, 'a'), ['db.outdated', 'wal.moved']);
    assert.ok(cluster.calls.lastIndexOf('fence@a') > cluster.calls.lastIndexOf('adopt@a'));
  }
});

slowTest(
  'recovery: the owner returns afterwards → it sets its copy aside, with or without a record',
  async (t) => {
    for (const hasRecord of [true, false]) {
      const cluster = await started(t);
      const backup = await backUp(cluster);
      await assert.rejects(cluster.restore(backup, recovery), /node a is not down/);
      await cluster.data.connect('a', false);
      if (!hasRecord)
        await cluster.data.store.update((tx) => trackedVolumes.put(tx, backup.volumeId, undefined));
      const lost = cluster.node('a').find('db')?.writes;
      await cluster.finish(cluster.restore(backup, recovery));
      assertRestored(cluster, 'b', backup.id);
      await cluster.data.connect('a', true);
      await cluster.run();
      await cluster.skip(movedCopyKeptMs + 60_000);
      const [aside = ''] = cluster.node('a').names;
      assert.match(aside, /^db\.outdated-/);
      assert.deepEqual(cluster.node('a').find(aside)?.writes, lost);
      assert.deepEqual(cluster.runningOn(), ['b']);
    }
  },
);

test('recovery: the owner returns before the commit → it fails, and nothing is lost', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  await cluster.data.connect('a', false);
  cluster.interceptors.set('download', hanging);
  const operation = await cluster.restore(backup, recovery);
  await cluster.run(2);
  await cluster.data.connect('a', true);
  assert.match((await cluster.finish(operation)).error, /^node a is back with newer data/);
  assertWhole(cluster, 'a');
});

test('recovery: the replica has started empty on the target → that volume is retired and set aside', async (t) => {
  const cluster = await started(t, { moves: true });
  const backup = await backUp(cluster);
  await cluster.data.removeNode('a');
  await cluster.run();
  const [toNodeId = ''] = cluster.runningOn();
  const empty = await backUp(cluster, toNodeId);
  await cluster.finish(cluster.restore(backup, { toNodeId, isRecovery: true }));
  assertRestored(cluster, toNodeId, backup.id);
  assert.deepEqual(kindsOn(cluster, toNodeId), ['db', 'db.replaced']);
  assert.equal(cluster.record().id, backup.volumeId);
  assert.equal(trackedVolumes.get(cluster.view, empty.volumeId)?.isRetired, true);
});

test('recovery: without a backup → the empty volume does not continue the lost series', async (t) => {
  const cluster = await started(t);
  const { volumeId } = await backUp(cluster);
  await cluster.data.connect('a', false);
  await cluster.finish(cluster.restore(undefined, recovery));
  assert.notEqual(cluster.record().id, volumeId);
  await cluster.data.connect('a', true);
  await cluster.run();
  assert.deepEqual([cluster.runningOn(), kindsOn(cluster, 'a')], [['b'], ['db.outdated']]);
});

test('recovery: a restore waits for its dead target → the recovery ends it', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  cluster.interceptors.set('publish', async (proceed) => {
    await cluster.data.connect('c', false);
    proceed();
  });
  const stuck = await cluster.restore(backup, { toNodeId: 'c' });
  await cluster.run(6);
  assert.equal(cluster.now(stuck).phase, COMMITTED);
  assert.match(cluster.messageOf(stuck), /if it is lost, run "shoal volume recover"/);
  cluster.interceptors.clear();
  const { phase } = await cluster.finish(cluster.restore(backup, { ...recovery, fromNodeId: 'c' }));
  assert.deepEqual([cluster.now(stuck).phase, phase], [FAILED, SUCCEEDED]);
  assertRestored(cluster, 'b', backup.id);
  assert.deepEqual(kindsOn(cluster, 'a'), ['db.outdated']);
});

slowTest(
  'recovery: after a move → the moved copy, which may be newer than the backup, stays',
  async (t) => {
    const cluster = await started(t);
    const backup = await backUp(cluster);
    await cluster.finish(cluster.move('c'));
    await cluster.data.connect('c', false);
    await cluster.finish(cluster.restore(backup, { ...recovery, fromNodeId: 'c' }));
    await cluster.skip(movedCopyKeptMs + 60_000);
    assert.deepEqual(kindsOn(cluster, 'a'), ['db.moved']);
  },
);

test('restore: the backup is of a volume that lives on another node → both keep their identity', async (t) => {
  const cluster = await started(t, { replicas: 2 });
  const [ofA, ofB] = [await backUp(cluster, 'a'), await backUp(cluster, 'b')];
  await cluster.finish(cluster.restore(ofB, {}));
  const owners = [ofA, ofB].map(({ volumeId }) => trackedVolumes.get(cluster.view, volumeId));
  assert.deepEqual(
    owners.map((record) => [record?.nodeId, record?.generation, record?.isRetired]),
    [
      ['a', 2, false],
      ['b', 1, false],
    ],
  );
  assert.deepEqual(cluster.runningOn(), ['a', 'b']);
});

test('restore: the backup is of another name → the present data is set aside, and keeps its series', async (t) => {
  const cluster = await started(t, { sources: ['db', 'wal'] });
  const own = await backUp(cluster);
  const { volumes } = await cluster.finish(cluster.backUp('a', 'pause', ['wal']));
  const other = must(volumes[0]?.backup, 'it has succeeded');
  const { phase } = await cluster.finish(cluster.restore(other, {}));
  assert.equal(phase, SUCCEEDED);
  assert.deepEqual(kindsOn(cluster, 'a').sort(), ['db', 'db.replaced', 'wal']);
  assert.deepEqual(trackedVolumes.get(cluster.view, own.volumeId)?.lastBackup, own);
});
