import assert from 'node:assert/strict';
import { test } from 'node:test';
import { damaged } from '#lib/restic/damage';
import { repositoryAt } from '#lib/restic/testing/fixtures';
import { requireTarget } from '#model/backups/targets';
import { TargetDamageKind } from '#proto/gen/swarm';
import { assertWhole, backUp, started } from './testing/checks.ts';

test('restore: into a new volume → another series, and the task runs on', async (t) => {
  const cluster = await started(t);
  const backup = await backUp(cluster);
  const [task] = cluster.data.wanted();
  // The store need not know the volume of a backup.
  for (const [name, volumeId] of Object.entries({ one: backup.volumeId, two: 'unknown' })) {
    const volumes = [{ name, backup: { ...backup, volumeId } }];
    assert.equal((await cluster.finish(cluster.restore(backup, { volumes }))).error, '');
    assert.deepEqual(cluster.node('a').find(name)?.writes, cluster.snapshots.get(backup.id));
    assert.notEqual(cluster.record(name).id, volumeId);
  }
  assert.equal(cluster.data.wanted()[0]?.id, task?.id);
  assertWhole(cluster, 'a');
});

test('restore: finds damage → the target keeps it, and the next backup is not a good one', async (t) => {
  const cluster = await started(t);
  const good = await backUp(cluster);
  const found = damaged(repositoryAt('/safe'), { kind: 'corrupt', detail: 'bad', files: [] });
  cluster.interceptors.set('download', () => {
    throw found;
  });
  const failed = await cluster.finish(cluster.restore(good, {}));
  assert.match(failed.error, /is damaged; "shoal backup restore \w+ --dry-run" names the newest/);
  const { damage, wantedCheck } = requireTarget(cluster.view, 'safe');
  assert.deepEqual([damage?.kind, wantedCheck?.repairs], [TargetDamageKind.CORRUPT, false]);
  assert.deepEqual(damage?.backupIds, [good.id]);
  const { id, error } = await cluster.finish(cluster.backUp());
  assert.match(error, /is damaged, so the backup may not restore: run "shoal backup repair safe"/);
  assert.deepEqual([cluster.record().lastBackup, cluster.record().failedUploadIds], [good, [id]]);
  assertWhole(cluster, 'a');
});

test('backup: the clock goes back → the node learns the order of the last one', async (t) => {
  const cluster = await started(t);
  const first = await backUp(cluster);
  cluster.data.clock.jump(-3_600_000);
  assert.equal((await backUp(cluster)).order, first.order + 1);
});
