/** Finds the nodes on which a service waits or has started empty in place of a lost one. Pure. */
import type { ServiceVolume } from '#manager/state/places/inventory';
import { isSlot } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { isPending } from '#manager/tasks/scheduler/mirror';
import { awaitedVolume } from '#manager/tasks/scheduler/volumes/volume-plan';
import { msOfTimestamp } from '#model/base/time';
import { hostnameOf, isLost } from '#model/node/basics';
import { operationOn } from '#model/volumes/operations';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { trackedOn } from '#model/volumes/tracked';

export interface LostVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
}

/** When the leader first knew of the volume. A node's own time for it is from another clock. */
function knownSinceMs(view: ReadTx, { nodeId, name, taskKey }: ServiceVolume): number {
  const placedAt = view.resource.get(replicaVolumes.idOf(taskKey))?.meta?.createdAt;
  // A service that was renamed has new replicas with old volumes.
  const trackedAt = trackedOn(view, nodeId, name)?.createdAt ?? placedAt;
  return Math.min(msOfTimestamp(placedAt), msOfTimestamp(trackedAt));
}

/**
 * Whether the volume has appeared since the lost one's backup, and has got no data from elsewhere.
 * `backupMs` counts only if the lost volume's record does not name its peers.
 */
export function hasStartedEmpty(
  view: ReadTx,
  volume: ServiceVolume,
  lostNodeId: string,
  backupMs: number,
): boolean {
  const { nodeId, name } = volume;
  const isRestored = (trackedOn(view, nodeId, name)?.generation ?? 1) > 1;
  if (isLost(view.node.get(nodeId)) || isRestored) return false;
  if (operationOn(view, nodeId, name)?.isRecovery) return false;
  const peers = trackedOn(view, lostNodeId, name)?.backupPeers;
  return peers ? !peers.nodeIds.includes(nodeId) : knownSinceMs(view, volume) > backupMs;
}

/** The volumes of the same global service that have started empty. A namesake's comes first. */
export function globalSuccessors(
  view: ReadTx,
  lost: LostVolume,
  backupMs: number,
  inventory: readonly ServiceVolume[],
): ServiceVolume[] {
  const named = inventory.filter(({ name, record }) => name === lost.name && !isSlot(record));
  if (!named.some(({ nodeId }) => nodeId === lost.nodeId)) return [];
  const distance = ({ hostname }: ServiceVolume): number => Number(hostname !== lost.hostname);
  return named
    .filter((volume) => hasStartedEmpty(view, volume, lost.nodeId, backupMs))
    .sort((a, b) => distance(a) - distance(b));
}

/** The nodes on which a global service waits for a volume of this name. A namesake comes first. */
export function awaitingNodes(view: ReadTx, lost: LostVolume): LostVolume[] {
  const waits = view.task
    .all()
    .filter(isPending)
    .flatMap((task) => {
      const [node, awaited] = [view.node.get(task.nodeId), awaitedVolume(task)];
      if (node === undefined || isLost(node) || awaited?.name !== lost.name) return [];
      if (operationOn(view, node.id, lost.name) !== undefined) return [];
      const hostname = hostnameOf(node);
      const distance =
        2 * Number(awaited.nodeId !== lost.nodeId) + Number(hostname !== lost.hostname);
      return { name: lost.name, nodeId: node.id, hostname, distance };
    });
  return waits.sort((a, b) => a.distance - b.distance);
}
