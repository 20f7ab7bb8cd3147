/** Metrics of backups and of the operations on volumes. Only the leader serves them. */
import { msPerSecond } from '#lib/time-units';
import { backupCoverage } from '#manager/data/backups/coverage';
import type { ReadTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import {
  type Backup,
  type BackupStatus,
  type Node,
  VolumeBackupStatusState,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { enumLabel, type Family, family, perItem, type Sample } from '../family.ts';

export interface StorageState extends Omit<BackupStatus, 'omissions' | 'conditions' | 'drills'> {
  readonly operations: readonly VolumeOperation[];
  readonly nodes: readonly Node[];
}

/** Leaves out removed volumes, whose backups only grow older. */
export function readStorage(view: ReadTx, nowMs: number): StorageState {
  const { targets, volumes } = backupCoverage(view, nowMs);
  return {
    targets,
    volumes: volumes.filter(({ volume }) => volume?.isRetired === false),
    operations: volumeOperations.all(view),
    nodes: view.node.all(),
  };
}

function secondsOf(backup: Backup | undefined): number | undefined {
  return backup && msOfTimestamp(backup.time) / msPerSecond;
}

const perVolume = perItem(
  ({ volumes }: StorageState) => volumes,
  (status) => {
    const { name: volume = '', nodeId = '', hostname = '' } = status.volume ?? {};
    return { volume, node_id: nodeId, hostname, service: status.serviceName };
  },
);

const perTarget = perItem(
  ({ targets }: StorageState) => targets,
  ({ target }) => ({ target: target?.spec?.name ?? '' }),
);

function kindLabel({ kind, isRecovery }: VolumeOperation): string {
  return isRecovery ? 'recover' : enumLabel(VolumeOperationKind, kind);
}

function lastFailures({ operations }: StorageState): readonly Sample[] {
  const newestMs = new Map<string, number>();
  for (const operation of operations) {
    if (operation.phase !== VolumeOperationPhase.FAILED) continue;
    const kind = kindLabel(operation);
    newestMs.set(kind, Math.max(newestMs.get(kind) ?? 0, msOfTimestamp(operation.endedAt)));
  }
  return [...newestMs].map(([kind, ms]) => [{ kind }, ms / msPerSecond]);
}

function copiesSetAside({ nodes }: StorageState): readonly Sample[] {
  return nodes.flatMap(({ id, description }) =>
    (description?.volumes ?? [])
      .filter(({ setAside }) => setAside !== '')
      .map(
        ({ setAside }): Sample => [
          { node_id: id, hostname: description?.hostname ?? '', reason: setAside },
          1,
        ],
      ),
  );
}

export const storageFamilies: readonly Family<StorageState>[] = [
  perVolume(
    'shoal_volume_backup_timestamp_seconds',
    'The time of the last good backup of a volume.',
    ({ volume }) => secondsOf(volume?.lastBackup),
  ),
  perVolume(
    'shoal_volume_backup_missing',
    'Whether a volume needs a backup, and has none.',
    ({ state }) => state === VolumeBackupStatusState.MISSING,
  ),
  perVolume(
    'shoal_volume_backup_failed',
    'Whether the last attempt to back up a volume has failed.',
    ({ volume }) => Boolean(volume?.backupError),
  ),
  perVolume(
    'shoal_volume_backup_warning',
    'Whether the backups of a volume fail or are overdue.',
    ({ warning }) => warning !== '',
  ),
  perTarget(
    'shoal_cluster_backup_timestamp_seconds',
    "The time of the last good backup of the cluster's state.",
    ({ target }) => secondsOf(target?.lastStateBackup),
  ),
  perTarget(
    'shoal_backup_target_warning',
    "Whether a target, or the backups of the cluster's state in it, need attention.",
    ({ warning }) => warning !== '',
  ),
  perTarget(
    'shoal_backup_target_damaged',
    'Whether the repository of a target is damaged.',
    ({ target }) => target?.damage !== undefined,
  ),
  perTarget(
    'shoal_backup_target_check_timestamp_seconds',
    'When a check of a target last came to a verdict.',
    ({ target }) => target?.checkedAt && msOfTimestamp(target.checkedAt) / msPerSecond,
  ),
  family('shoal_volume_operations', 'Open moves, backups and restores.', ({ operations }) =>
    operations
      .filter(isOpen)
      .map((each) => [
        { kind: kindLabel(each), phase: enumLabel(VolumeOperationPhase, each.phase) },
        1,
      ]),
  ),
  family(
    'shoal_volume_operation_failure_timestamp_seconds',
    'When a move, backup or restore last failed.',
    lastFailures,
  ),
  family('shoal_volume_copies_set_aside', 'Former copies of volumes on a node.', copiesSetAside),
];
