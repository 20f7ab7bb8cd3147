import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Found } from '#manager/data/backups/restore/doubts';
import { rebuildKey, rebuilds } from '#model/rebuild/record';
import { Rebuild, StoreSnapshot } from '#proto/gen/swarm';
import { withoutUndone } from './plan.ts';

function backup(id: string, timeMs: number): Found {
  const labels = {
    clusterId: 'c',
    volumeId: 'v',
    volumeName: 'db',
    hostname: 'a',
    operationId: '',
  };
  return { ...labels, id, timeMs, target: 'far', lineage: '', sizeBytes: 1 };
}

test('rebuild: a second loss after --at → the backup with the mistake stays unused', () => {
  const found = [backup('good', 1_000), backup('mistake', 3_000)];
  const { undoneBackupIds } = withoutUndone(
    found,
    StoreSnapshot.create(),
    (one) => one.timeMs > 2_000,
  );
  const resources = [rebuilds.resourceOf(rebuildKey, Rebuild.create({ undoneBackupIds }))];
  const later = [...found, backup('new', 5_000)];
  const second = withoutUndone(later, StoreSnapshot.create({ resources }), () => false);
  assert.deepEqual(
    [second.usable.map(({ id }) => id), second.undoneBackupIds],
    [['good', 'new'], ['mistake']],
  );
});
