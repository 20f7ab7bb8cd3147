/** Ends an operation. The caller provides the transaction. */
import type { WriteTx } from '#manager/store/types';
import { type VolumeOperation, VolumeOperationKind, VolumeOperationPhase } from '#proto/gen/swarm';
import { timestampOfMs } from '#proto/model/time';
import { putOperation } from '#proto/model/volumes/operations';
import { putTracked, trackedVolumes } from '#proto/model/volumes/tracked';
import { failedUploadsMax } from './limits.ts';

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
    const result = backup ? { lastBackup: backup, backupError: '' } : { backupError: error };
    const failed = backup === undefined && operation.phase === UPLOADING ? [operation.id] : [];
    const failedUploadIds = [...record.failedUploadIds, ...failed].slice(-failedUploadsMax);
    putTracked(tx, { ...record, ...result, failedUploadIds });
  }
}
