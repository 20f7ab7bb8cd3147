/** Matches the mounts of a task with the places that the record of its replica names. Pure. */

import { fillsVolume } from '#model/files/carried';
import { hostnameOf } from '#model/node/basics';
import { type Host, lastingSources, namesOn } from '#model/volumes/names';
import { reportedRemoval, reportedVolume } from '#model/volumes/report';
import {
  type Node,
  NodeDescription,
  type Task,
  VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';

export type NodeLookup = (id: string) => Node | undefined;

/** One volume of a task, with all places that its replica has for it. */
export interface MountedVolume {
  readonly source: string;
  readonly places: readonly VolumePlace[];
}

export function volumesOf(
  task: Task,
  places: readonly VolumePlace[],
  nodeOf: NodeLookup,
): readonly MountedVolume[] {
  const sources = lastingSources(task);
  const namesByHost = new Map<string, readonly string[]>();
  const namesAt = ({ nodeId, hostname }: VolumePlace): readonly string[] => {
    const key = `${nodeId} ${hostname}`;
    // The node may be gone, or have another host name by now.
    const description = (): NodeDescription =>
      NodeDescription.create({ hostname, platform: nodeOf(nodeId)?.description?.platform });
    const names =
      namesByHost.get(key) ?? namesOn(task, sources, { id: nodeId, description: description() });
    namesByHost.set(key, names);
    return names;
  };
  const found = sources.map((source) => ({ source, places: [] as VolumePlace[] }));
  for (const place of places) found[namesAt(place).indexOf(place.name)]?.places.push(place);
  return found;
}

/** False only if the node says that the volume is a share or in memory. */
export function isBoundTo(node: Node | undefined, name: string): boolean {
  return reportedVolume(node, name)?.nodeBound !== false;
}

/** Whether the node says that the volume has only carried files, and the task carries them. */
export function isUnwritten({ spec }: Task, node: Node | undefined, name: string): boolean {
  return reportedVolume(node, name)?.isUnwritten === true && fillsVolume(spec, name);
}

/**
 * Whether the place has, or may have, data of the replica that no user has given up. The removal of
 * a node gives nothing up: its machine may join again.
 */
export function mayHaveData({ state, nodeId, name }: VolumePlace, nodeOf: NodeLookup): boolean {
  if (state !== VolumePlaceState.USED && state !== VolumePlaceState.ASSIGNED) return false;
  return isBoundTo(nodeOf(nodeId), name);
}

/**
 * The place to which the volume ties its replica, if any. Its node may have been removed: known data
 * there counts more than a member on which a task may never have started.
 */
export function homeOf({ places }: MountedVolume, nodeOf: NodeLookup): VolumePlace | undefined {
  const all = places.filter((place) => mayHaveData(place, nodeOf));
  const used = all.filter(({ state }) => state === VolumePlaceState.USED);
  const best = used.length > 0 ? used : all;
  return best.find(({ nodeId }) => nodeOf(nodeId) !== undefined) ?? best[0];
}

/** When the node says that the volume was created. This tells it from others of its name. */
export function creationOn(
  node: Host | undefined,
  name: string,
): Pick<VolumePlace, 'createdAt' | 'createdMs'> {
  const { createdAt, createdMs = 0 } = reportedVolume(node, name) ?? {};
  return { createdAt, createdMs };
}

/** A place of a volume that is in use now, so that any removal that its node reports is past. */
export function placeOn(node: Host, name: string, change: Partial<VolumePlace> = {}): VolumePlace {
  return VolumePlace.create({
    name,
    nodeId: node.id,
    hostname: hostnameOf(node),
    ...creationOn(node, name),
    outdatedRemoval: reportedRemoval(node, name),
    ...change,
  });
}
