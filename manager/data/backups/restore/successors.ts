/** Finds the nodes on which a global service has started empty in place of a lost one. Pure. */
import type { ServiceVolume } from '#manager/state/places/inventory';
import { isSlot } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { isLost } from '#proto/model/node/basics';
import { msOfTimestamp } from '#proto/model/time';
import { operationOn } from '#proto/model/volumes/operations';
import { replicaVolumes } from '#proto/model/volumes/replica-volumes';
import { trackedOn } from '#proto/model/volumes/tracked';

export interface LostVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
}

/**
 * When the leader first knew of the volume. The creation time that a node reports is from that node's
 * clock, and cannot be compared with the time of a backup.
 */
function knownSinceMs(view: ReadTx, { nodeId, name, taskKey }: ServiceVolume): number {
  const placedAt = view.resource.get(replicaVolumes.idOf(taskKey))?.meta?.createdAt;
  // A service that was renamed has new replicas with old volumes.
  const trackedAt = trackedOn(view, nodeId, name)?.createdAt ?? placedAt;
  return Math.min(msOfTimestamp(placedAt), msOfTimestamp(trackedAt));
}

/**
 * The volumes of the same global service that are newer than the lost one's backup, and to which no
 * backup was restored. That of a namesake of the lost node comes first.
 */
export function globalSuccessors(
  view: ReadTx,
  lost: LostVolume,
  backupMs: number,
  inventory: readonly ServiceVolume[],
): ServiceVolume[] {
  const named = inventory.filter(({ name, record }) => name === lost.name && !isSlot(record));
  if (!named.some(({ nodeId }) => nodeId === lost.nodeId)) return [];
  const isSuccessor = (volume: ServiceVolume): boolean => {
    const { nodeId, name } = volume;
    const node = view.node.get(nodeId);
    const isRestored = (trackedOn(view, nodeId, name)?.generation ?? 1) > 1;
    if (isLost(node) || isRestored || operationOn(view, nodeId, name)?.isRecovery) return false;
    return knownSinceMs(view, volume) > backupMs;
  };
  const distance = ({ hostname }: ServiceVolume): number => Number(hostname !== lost.hostname);
  return named.filter(isSuccessor).sort((a, b) => distance(a) - distance(b));
}
