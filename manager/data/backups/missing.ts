/** Finds the last backups that a target no longer has. restic's own check does not miss a snapshot. */
import type { Repositories } from '#lib/restic/types';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import type { BackupTarget } from '#proto/gen/swarm';
import { backupTargets, putTarget } from '#proto/model/backups/targets';
import { putTracked, trackedVolumes } from '#proto/model/volumes/tracked';
import { readTarget } from './restore/read.ts';

export async function missingBackupIds(
  view: ReadTx,
  target: BackupTarget,
  repositories: Repositories,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const found = await readTarget(view, target, repositories, signal);
  return new Set(found.filter(({ isMissing }) => isMissing).map(({ id }) => id));
}

/** Each counts as failed, until the next backup. The records keep it, so that a restore names it. */
export function noteMissing(tx: WriteTx, name: string, ids: ReadonlySet<string>): void {
  const error = `it is missing from target ${name}`;
  for (const record of trackedVolumes.all(tx)) {
    const isNews = ids.has(record.lastBackup?.id ?? '') && record.backupError === '';
    if (isNews && !record.isRetired) putTracked(tx, { ...record, backupError: error });
  }
  const target = backupTargets.get(tx, name);
  if (target?.stateError === '' && ids.has(target.lastStateBackup?.id ?? '')) {
    putTarget(tx, { ...target, stateError: error });
  }
}
