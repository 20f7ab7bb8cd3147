/** Reads and writes the records that say which node owns a volume. */
import { NodeOutage, TrackedVolume } from '#proto/gen/swarm';
import { type ResourceView, type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';

/** How long the copy that a move leaves behind is kept. */
export const movedCopyKeptMs = 24 * 3_600_000;

export const trackedVolumes = new StoredKind('shoal.volume', TrackedVolume);
/** The key is the id of the node. */
export const nodeOutages = new StoredKind('shoal.node-outage', NodeOutage);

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

/**
 * Whether the node has only a copy of the owner's volume, as a clone does that has joined as a new
 * node. For a volume without a backup, the owner's other volumes tell.
 */
export function isTwin(
  view: ResourceView,
  nodeId: string,
  { nodeId: ownerId, name }: Pick<TrackedVolume, 'nodeId' | 'name'>,
): boolean {
  if (nodeId === ownerId) return false;
  const all = trackedVolumes.all(view).filter((one) => one.nodeId === ownerId && !one.isRetired);
  const own = all.filter((one) => one.name === name && one.lastBackup !== undefined);
  return (own.length > 0 ? own : all).some((one) => one.twinNodeIds.includes(nodeId));
}
