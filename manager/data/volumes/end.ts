/** Ends an operation. The caller provides the transaction. */
import { serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { putOperation } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import {
  type BackupPeers,
  type TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { backupPeersMax, failedUploadsMax } from './limits.ts';

const { UPLOADING, SUCCEEDED, FAILED } = VolumeOperationPhase;

/** The operation has succeeded if `error` is empty. A backup leaves its result in the records. */
export function endOperation(
  tx: WriteTx,
  operation: VolumeOperation,
  error: string,
  nowMs: number,
): void {
  const phase = error === '' ? SUCCEEDED : FAILED;
  putOperation(tx, { ...operation, phase, error, endedAt: timestampOfMs(nowMs) });
  if (operation.kind !== VolumeOperationKind.BACKUP) return;
  for (const { id, backup } of operation.volumes) {
    const record = trackedVolumes.get(tx, id);
    if (record === undefined) continue;
    const result = backup
      ? { lastBackup: backup, backupError: '', backupPeers: peersOf(tx, record) }
      : { backupError: error };
    const failed = backup === undefined && operation.phase === UPLOADING ? [operation.id] : [];
    const failedUploadIds = [...record.failedUploadIds, ...failed].slice(-failedUploadsMax);
    // Only a success shows that the owner is still a member: after a failure it may have joined again.
    const twinNodeIds = error === '' ? twinsOf(tx, record) : record.twinNodeIds;
    putTracked(tx, { ...record, ...result, isBackupMissing: false, failedUploadIds, twinNodeIds });
  }
}

function peersOf(view: ReadTx, { name, nodeId }: TrackedVolume): BackupPeers | undefined {
  const peers = serviceVolumes(view).filter((one) => one.name === name && one.nodeId !== nodeId);
  const nodeIds = [...new Set(peers.map((one) => one.nodeId))];
  return nodeIds.length > backupPeersMax ? undefined : { nodeIds };
}

function twinsOf(view: ReadTx, { id, name, nodeId, generation }: TrackedVolume): string[] {
  return view.node
    .all()
    .filter((node) => {
      const copy = reportedVolume(node, name);
      return node.id !== nodeId && copy?.trackedId === id && copy.generation === generation;
    })
    .map((node) => node.id);
}
