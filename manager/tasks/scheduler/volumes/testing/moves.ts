/** Plays the leader's part of operations on the volumes of a `DataCluster`, one phase at a time. */
import { must } from '#lib/assert';
import { handOver } from '#manager/state/places/hand-over';
import { timestampOfMs } from '#model/base/time';
import { putOperation, volumeNamesOf } from '#model/volumes/operations';
import { putTracked, trackedOn } from '#model/volumes/tracked';
import {
  OperationVolume,
  TrackedVolume,
  VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import type { DataCluster } from './data-cluster.ts';

export function operationOf(fromNodeId: string, toNodeId: string, names = ['db']): VolumeOperation {
  const kind = fromNodeId === toNodeId ? VolumeOperationKind.BACKUP : VolumeOperationKind.MOVE;
  const volumes = names.map((name) => OperationVolume.create({ name }));
  return VolumeOperation.create({ id: 'operation', kind, fromNodeId, toNodeId, volumes });
}

export async function enter(
  { store, clock }: DataCluster,
  operation: VolumeOperation,
  phase: VolumeOperationPhase,
): Promise<void> {
  const endedAt = timestampOfMs(clock.now());
  await store.update((tx) => putOperation(tx, { ...operation, phase, endedAt }));
}

/** Changes the owner and copies the volumes. The former owner keeps its copies. */
export async function commit(cluster: DataCluster, operation: VolumeOperation): Promise<void> {
  const { fromNodeId, toNodeId } = operation;
  const names = volumeNamesOf(operation);
  const formerCopies = [
    {
      nodeId: fromNodeId,
      generation: 1,
      asideName: '',
      expiresAt: undefined,
      lostWrites: undefined,
    },
  ];
  await cluster.store.update((tx) => {
    putOperation(tx, { ...operation, phase: VolumeOperationPhase.COMMITTED });
    handOver(tx, { names, fromNodeId, toNodeId });
    for (const name of names) {
      const id = trackedOn(tx, fromNodeId, name)?.id ?? name;
      putTracked(tx, TrackedVolume.create({ id, name, nodeId: toNodeId, formerCopies }));
    }
  });
  for (const name of names) {
    const volume = must(cluster.host(fromNodeId).volumes.get(name), 'the owner has the volume');
    cluster.host(toNodeId).volumes.set(name, volume);
  }
}
