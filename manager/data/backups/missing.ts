/** Finds the last backups that a target no longer has. restic's own check does not miss a snapshot. */
import type { Repositories } from '#lib/restic/types';
import type { ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { backupTargets, putTarget } from '#model/backups/targets';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import { type BackupTarget, TargetCheck } from '#proto/gen/swarm';
import type { Found } from './restore/doubts.ts';
import { readTarget } from './restore/read.ts';

/** Limits the size of the stored target. `backup status` lists all such volumes. */
const namesMax = 20;

export async function missingBackupIds(
  view: ReadTx,
  target: BackupTarget,
  repositories: Repositories,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const found = await readTarget(view, target, repositories, signal);
  return new Set(found.filter(({ isMissing }) => isMissing).map(({ id }) => id));
}

/** Marks missing last backups as failed, and clears the mark of those that are back. */
export function noteMissing(tx: WriteTx, name: string, ids: ReadonlySet<string>): void {
  const error = `it is missing from target ${name}`;
  const names = new Set<string>();
  for (const record of trackedVolumes.all(tx)) {
    const isMissing = ids.has(record.lastBackup?.id ?? '') && !record.isRetired;
    if (isMissing) names.add(record.name);
    // The error of a later attempt stays.
    if (isMissing ? record.backupError === '' : record.isBackupMissing)
      putTracked(tx, {
        ...record,
        backupError: isMissing ? error : '',
        isBackupMissing: isMissing,
      });
  }
  const target = backupTargets.get(tx, name);
  if (target === undefined) return;
  const lacksState = ids.has(target.lastStateBackup?.id ?? '');
  putTarget(tx, {
    ...target,
    stateError: target.stateError || (lacksState ? error : ''),
    missingVolumes: [...names].slice(0, namesMax),
  });
}

/** Asks for a check of each target in which a command has met a loss that the status does not show. */
export async function checkAfterLoss(
  store: Pick<Store, 'view' | 'update'>,
  found: readonly Found[],
): Promise<void> {
  const isNews = ({ id, volumeId, target, isMissing, isDamaged }: Found): boolean => {
    if (backupTargets.get(store.view, target)?.damage !== undefined) return false;
    const record = trackedVolumes.get(store.view, volumeId);
    return isMissing ? record?.lastBackup?.id === id && record.backupError === '' : !!isDamaged;
  };
  for (const name of new Set(found.filter(isNews).map(({ target }) => target))) {
    await store.update((tx) => {
      const target = backupTargets.get(tx, name);
      if (target === undefined || target.wantedCheck !== undefined) return;
      putTarget(tx, { ...target, wantedCheck: TargetCheck.create() });
    });
  }
}
