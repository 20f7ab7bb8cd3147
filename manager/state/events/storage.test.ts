import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { WriteTx } from '#manager/state/store/types';
import { backupTargets, putTarget } from '#model/backups/targets';
import { putOperation, volumeOperations } from '#model/volumes/operations';
import {
  Backup,
  BackupTarget,
  BackupTargetSpec,
  OperationVolume,
  TargetDamage,
  VolumeOperation,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { eventsOf } from './derive.ts';

const { COPYING, STOPPING, ABORTING, FAILED } = VolumeOperationPhase;

/** The events of the transactions, each as a line. */
async function linesOf(writes: readonly ((tx: WriteTx) => void)[]): Promise<string[]> {
  const store = createTestStore();
  const lines: string[] = [];
  store.watch((commit) => {
    for (const { type, action, id, stack, attributes } of eventsOf(commit, store.view, 0)) {
      const words = [type, action, id, stack, attributes.state, attributes.message];
      lines.push(words.filter((word) => word).join(' '));
      assert.doesNotMatch(JSON.stringify(attributes), /private/);
    }
  });
  for (const write of writes) await store.update(write);
  return lines;
}

test('events of a backup target: changes and failures → one each, without its URL', async () => {
  const spec = BackupTargetSpec.create({ name: 'safe', url: 'sftp:private@host:/backups' });
  let target = BackupTarget.create({ spec });
  const change = (fields: Partial<BackupTarget>) => (tx: WriteTx) => {
    target = { ...target, ...fields };
    putTarget(tx, target);
  };
  const lines = await linesOf([
    change({}),
    change({ stateError: 'no answer' }),
    change({ repositoryId: 'r' }),
    change({ stateError: '', lastStateBackup: Backup.create({ id: 'b' }) }),
    change({ pruneError: 'locked' }),
    change({ checkError: 'no answer' }),
    change({ damage: TargetDamage.create({ detail: 'private' }) }),
    change({ damage: undefined, checkError: '' }),
    change({ spec: { ...spec, keep: 'last=1' } }),
    (tx) => backupTargets.put(tx, 'safe', undefined),
  ]);
  assert.deepEqual(lines, [
    'backup-target create safe',
    'backup-target backup safe failed no answer',
    'backup-target backup safe succeeded',
    'backup-target prune safe failed locked',
    'backup-target check safe failed no answer',
    'backup-target check safe damaged the repository is damaged: earlier backups lack data',
    'backup-target check safe succeeded',
    'backup-target update safe',
    'backup-target remove safe',
  ]);
});

test('events of an operation: it is aborted → its beginning, the abort and its end', async () => {
  const volumes = [OperationVolume.create({ name: 'db' })];
  const enter =
    (phase: VolumeOperationPhase, error = '') =>
    (tx: WriteTx) =>
      putOperation(
        tx,
        VolumeOperation.create({
          id: 'o',
          volumes,
          stack: 'shop',
          before: 'private',
          phase,
          error,
        }),
      );
  const lines = await linesOf([
    ...[enter(COPYING), enter(STOPPING), enter(ABORTING, 'full'), enter(FAILED, 'full')],
    (tx) => volumeOperations.put(tx, 'o', undefined),
  ]);
  assert.deepEqual(lines, [
    'volume move db shop started',
    'volume move db shop aborting full',
    'volume move db shop failed full',
  ]);
});
