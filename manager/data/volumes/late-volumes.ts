/**
 * Corrects which volumes a restore replaces. A replica may start with an empty volume while its data
 * is restored on another node. That volume must be fenced and set aside like one that was there when
 * the restore began. And an owner lacks a volume if its recovery has failed after the commit.
 */
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { BlockedVolumes } from '#model/volumes/blocked';
import { putOperation } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import { type VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';
import { type Moment, track } from './identity.ts';

/** The target needs no such care: it sets aside whatever has the name when it publishes its copy. */
export function lateNames(view: ReadTx, operation: VolumeOperation): string[] {
  const { isRecovery, fromNodeId, toNodeId, volumes } = operation;
  const from = isRecovery || fromNodeId === toNodeId ? undefined : view.node.get(fromNodeId);
  if (from === undefined) return [];
  return volumes
    .filter(({ name, presentId }) => presentId === '' && reportedVolume(from, name) !== undefined)
    .map(({ name }) => name)
    .filter((name) => !new BlockedVolumes(view).isOutdated(from, name));
}

/** Returns the operation as it is afterwards. */
export function includeLate(
  tx: WriteTx,
  operation: VolumeOperation,
  moment: Moment,
): VolumeOperation {
  const names = lateNames(tx, operation);
  const from = tx.node.get(operation.fromNodeId);
  const volumes = operation.volumes.map((volume) => {
    if (from === undefined || !names.includes(volume.name)) return volume;
    const { id, generation } = track(tx, from, volume.name, moment);
    return { ...volume, presentId: id, presentGeneration: generation };
  });
  putOperation(tx, { ...operation, volumes });
  return { ...operation, volumes };
}

/** The volumes that a backup will replace, and of which only the owner can tell whether it has them. */
export function unreportedNames(view: ReadTx, { kind, volumes }: VolumeOperation): string[] {
  if (kind !== VolumeOperationKind.RESTORE) return [];
  return volumes
    .filter(({ backup, presentId }) => {
      const record = trackedVolumes.get(view, presentId);
      return backup !== undefined && record?.isAdopted === true && !record.isReported;
    })
    .map(({ name }) => name);
}

/** The owner has answered that it lacks these volumes. Returns the operation as it is afterwards. */
export function excludeMissing(
  tx: WriteTx,
  operation: VolumeOperation,
  names: readonly string[],
): VolumeOperation {
  const volumes = operation.volumes.map((volume) => {
    const record = trackedVolumes.get(tx, volume.presentId);
    if (record === undefined || !names.includes(volume.name)) return volume;
    putTracked(tx, { ...record, isReported: true });
    return { ...volume, presentId: '', presentGeneration: 0 };
  });
  putOperation(tx, { ...operation, volumes });
  return { ...operation, volumes };
}
