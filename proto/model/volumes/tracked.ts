/** Reads and writes the records that say which node owns a volume. */
import { TrackedVolume } from '#proto/gen/swarm';
import { type ResourceView, type ResourceWriter, StoredKind } from './resources.ts';

/** How long the copy that a move leaves behind is kept. */
export const movedCopyKeptMs = 24 * 3_600_000;

export const trackedVolumes = new StoredKind('shoal.volume', TrackedVolume);

export function putTracked(tx: ResourceWriter, volume: TrackedVolume): void {
  trackedVolumes.put(tx, volume.id, volume);
}

/** The record of the volume that the node owns under this name. */
export function trackedOn(
  view: ResourceView,
  nodeId: string,
  name: string,
): TrackedVolume | undefined {
  return trackedVolumes
    .all(view)
    .find((one) => one.nodeId === nodeId && one.name === name && !one.isRetired);
}

/** Whether the node has only a copy of the owner's disk, as a clone does that has joined as a new node. */
export function isTwin(view: ResourceView, nodeId: string, ownerId: string): boolean {
  if (nodeId === ownerId) return false;
  return trackedVolumes
    .all(view)
    .some((one) => one.nodeId === ownerId && !one.isRetired && one.twinNodeIds.includes(nodeId));
}
