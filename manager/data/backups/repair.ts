/** Repairs a target. It needs the repository for itself, and a check follows it. */
import type { Repositories } from '#lib/restic/types';
import type { Store, WriteTx } from '#manager/state/store/types';
import { accessTo, backupTargets, putTarget, targetName } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import type { BackupTarget, TargetCheck } from '#proto/gen/swarm';
import { clusterIdOf } from './snapshots.ts';

export interface RepairDeps {
  readonly store: Store;
  readonly clock: { now(): number };
  readonly repositories: Repositories;
}

export async function repairTarget(
  target: BackupTarget,
  wanted: TargetCheck,
  { store, clock, repositories }: RepairDeps,
  signal: AbortSignal,
): Promise<void> {
  const [access, clusterId] = [accessTo(store.view, target), clusterIdOf(store.view)];
  await repositories.rebuildIndex(access, clusterId, signal);
  // A backup since the user's consent may have made some of them whole again.
  const removed = await repositories.incomplete(access, wanted.removeBackupIds, signal);
  if (removed.length > 0) await repositories.forget(access, clusterId, removed, signal);
  await store.update((tx) => {
    const stored = backupTargets.get(tx, targetName(target));
    if (stored?.repositoryId !== target.repositoryId) return;
    const now = timestampOfMs(clock.now());
    const { lastStateBackup, garbageSince } = stored;
    putTarget(tx, {
      ...stored,
      wantedCheck: { ...(stored.wantedCheck ?? wanted), repairs: false, removeBackupIds: [] },
      doubtedUntil: now,
      lastStateBackup: removed.includes(lastStateBackup?.id ?? '') ? undefined : lastStateBackup,
      garbageSince: garbageSince ?? (removed.length > 0 ? now : undefined),
    });
    dropLastBackups(tx, removed);
  });
}

function dropLastBackups(tx: WriteTx, removed: readonly string[]): void {
  for (const record of trackedVolumes.all(tx)) {
    if (!removed.includes(record.lastBackup?.id ?? '')) continue;
    const backupError = 'it was damaged, and has been removed';
    putTracked(tx, { ...record, lastBackup: undefined, backupError, isBackupMissing: false });
  }
}
