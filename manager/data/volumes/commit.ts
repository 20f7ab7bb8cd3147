/** Changes the owner of volumes: in the records of the volumes, and in those of their replicas. */

import { isAfter } from '#lib/restic/order';
import { handOver } from '#manager/state/places/hand-over';
import type { WriteTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { volumeNamesOf } from '#model/volumes/operations';
import { movedCopyKeptMs, putTracked, trackedOn, trackedVolumes } from '#model/volumes/tracked';
import {
  type Backup,
  FormerCopy,
  type OperationVolume,
  TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { orderedOf } from './backup-order.ts';

/** Gives the volumes to the operation's target, each with a generation above all of its copies. */
export function changeOwner(tx: WriteTx, operation: VolumeOperation, nowMs: number): void {
  const { kind, fromNodeId, toNodeId } = operation;
  for (const volume of operation.volumes) {
    retireReplaced(tx, operation, volume);
    putTracked(tx, recordAfter(tx, operation, volume, nowMs));
  }
  const names = volumeNamesOf(operation);
  handOver(tx, { names, fromNodeId, toNodeId });
  if (kind === VolumeOperationKind.MOVE || fromNodeId === toNodeId) return;
  // A replica may have started on the target without its data.
  handOver(tx, { names, fromNodeId: toNodeId, toNodeId });
}

function recordAfter(
  tx: WriteTx,
  { toNodeId, toHostname, isRecovery }: VolumeOperation,
  { id, name, generation, backup, presentId, lostWrites }: OperationVolume,
  nowMs: number,
): TrackedVolume {
  const before = trackedVolumes.get(tx, id);
  // If the present data is lost, the copy that an earlier move has left may be the newest.
  const isDataLost = isRecovery || presentId !== id;
  const copies = (before?.formerCopies ?? []).map((copy) =>
    isDataLost ? { ...copy, expiresAt: undefined } : copy,
  );
  if (before !== undefined && !before.isRetired && before.nodeId !== toNodeId) {
    const isMoved = backup === undefined && !isRecovery;
    const expiresAt = isMoved ? timestampOfMs(nowMs + movedCopyKeptMs) : undefined;
    copies.push(FormerCopy.create({ ...copyOf(before), expiresAt, lostWrites }));
  }
  const known = [generation, before?.generation ?? 0, before?.abandonedGeneration ?? 0];
  return TrackedVolume.create({
    createdAt: timestampOfMs(nowMs),
    ...before,
    id,
    name,
    nodeId: toNodeId,
    hostname: toHostname,
    generation: Math.max(...known) + 1,
    isAdopted: true,
    isReported: false,
    isRetired: false,
    formerCopies: copies,
    lastBackup: newerOf(before?.lastBackup, backup?.volumeId === id ? backup : undefined),
  });
}

/** A restored state may be older than the backup that has filled the volume. */
function newerOf(known: Backup | undefined, used: Backup | undefined): Backup | undefined {
  if (known === undefined || used?.target !== known.target) return known ?? used;
  return isAfter(orderedOf(used), orderedOf(known)) ? used : known;
}

/** Retires the other volumes that have had this name on the two nodes. Their backups stay. */
function retireReplaced(tx: WriteTx, operation: VolumeOperation, volume: OperationVolume): void {
  const { fromNodeId, toNodeId } = operation;
  for (const nodeId of new Set([fromNodeId, toNodeId])) {
    const record = trackedOn(tx, nodeId, volume.name);
    if (record === undefined || record.id === volume.id) continue;
    // The target sets its own copy aside when it publishes the new one.
    const left = nodeId === toNodeId ? [] : [copyOf(record)];
    putTracked(tx, {
      ...record,
      nodeId: toNodeId,
      generation: record.generation + 1,
      isRetired: true,
      formerCopies: [...record.formerCopies, ...left],
    });
  }
}

function copyOf({ nodeId, generation }: TrackedVolume): FormerCopy {
  return FormerCopy.create({ nodeId, generation });
}

/**
 * Undoes the commit of a move. The former owner has kept its fenced copy, because chores wait for
 * the end of the operation. The target may have published its own, which is outdated from now on.
 */
export function giveBack(tx: WriteTx, operation: VolumeOperation): void {
  const { fromNodeId, fromHostname, toNodeId } = operation;
  for (const { id, generation } of operation.volumes) {
    const record = trackedVolumes.get(tx, id);
    if (record === undefined) continue;
    const others = record.formerCopies.filter(
      (copy) => copy.nodeId !== fromNodeId || copy.asideName !== '',
    );
    putTracked(tx, {
      ...record,
      nodeId: fromNodeId,
      hostname: fromHostname,
      generation,
      abandonedGeneration: record.generation,
      formerCopies: [...others, copyOf(record)],
    });
  }
  handOver(tx, { names: volumeNamesOf(operation), fromNodeId: toNodeId, toNodeId: fromNodeId });
}
