import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { backupTargets } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { putOperation } from '#model/volumes/operations';
import { putTracked } from '#model/volumes/tracked';
import {
  Backup,
  BackupTarget,
  TargetDamage,
  TrackedVolume,
  VolumeOperation,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { renderFamily } from '../family.ts';
import { readStorage, storageFamilies } from './storage.ts';

test('metrics of backups: records and operations → their series, but none of removed volumes', async () => {
  const store = createTestStore(new FakeClock());
  const samples = async (): Promise<readonly string[]> => {
    const state = readStorage(store.view, 0);
    const texts = await Promise.all(storageFamilies.map((each) => renderFamily(each, state)));
    return texts.join('').match(/^shoal_volume.*/gm) ?? [];
  };
  assert.deepEqual(await samples(), []);
  await store.update((tx) => {
    backupTargets.put(tx, 'nas', BackupTarget.create());
    const lastBackup = Backup.create({ time: timestampOfMs(7_000) });
    const db = { name: 'db', nodeId: 'n1', hostname: 'w1', lastBackup, backupError: 'no space' };
    putTracked(tx, TrackedVolume.create({ ...db, id: 'v1' }));
    putTracked(tx, TrackedVolume.create({ ...db, id: 'v2', isRetired: true }));
    for (const [id, ms] of Object.entries({ a: 9_000, b: 8_000 })) {
      const ended = { phase: VolumeOperationPhase.FAILED, endedAt: timestampOfMs(ms) };
      putOperation(tx, VolumeOperation.create({ id, ...ended }));
      putOperation(tx, VolumeOperation.create({ id: `open-${id}` }));
    }
  });
  const labels = '{volume="db",node_id="n1",hostname="w1",service=""}';
  assert.deepEqual(await samples(), [
    `shoal_volume_backup_timestamp_seconds${labels} 7`,
    `shoal_volume_backup_missing${labels} 0`,
    `shoal_volume_backup_failed${labels} 1`,
    `shoal_volume_backup_warning${labels} 0`,
    'shoal_volume_operations{kind="move",phase="copying"} 2',
    'shoal_volume_operation_failure_timestamp_seconds{kind="move"} 9',
  ]);
});

test('metrics of backups: a damaged target → a warning, and the time of its check', async () => {
  const store = createTestStore(new FakeClock());
  const target = BackupTarget.create({
    damage: TargetDamage.create(),
    checkedAt: timestampOfMs(7_000),
  });
  await store.update((tx) => backupTargets.put(tx, 'nas', target));
  const state = readStorage(store.view, 0);
  const texts = await Promise.all(storageFamilies.map((each) => renderFamily(each, state)));
  assert.deepEqual(texts.join('').match(/^shoal_backup_target.*/gm), [
    'shoal_backup_target_warning{target=""} 1',
    'shoal_backup_target_damaged{target=""} 1',
    'shoal_backup_target_check_timestamp_seconds{target=""} 7',
  ]);
});
