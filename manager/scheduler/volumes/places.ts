/** Matches the mounts of a task with the places that the record of its replica names. Pure. */
import { unlessInvalid } from '#lib/errors';
import {
  type Node,
  NodeDescription,
  type Task,
  VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { expandNames, templateContextOf } from '#proto/model/template';
import { nodeBoundSources } from '#proto/model/volumes/node-bound';
import { reportedRemoval, reportedVolume } from '#proto/model/volumes/report';

export type NodeLookup = (id: string) => Node | undefined;

/** A node as far as templates see it. */
type Host = Pick<Node, 'id' | 'description'>;

export function hostnameOf({ id, description }: Host): string {
  return description?.hostname || id;
}

/**
 * The names that the volumes have on a node. None if a template cannot be expanded: the node will
 * reject the task with the reason.
 */
export function namesOn(task: Task, sources: readonly string[], node?: Host): readonly string[] {
  if (!sources.some((source) => source.includes('{{'))) return sources;
  const context = templateContextOf({ ...task, nodeId: node?.id ?? '' }, node?.description);
  return unlessInvalid(() => expandNames(sources, context)) ?? [];
}

/** Nodes refuse longer names, so no data can be in such a volume. */
const volumeNameLengthMax = 255;
/** Tasks are immutable, and expanding their templates takes time. */
const lasting = new WeakMap<Task, readonly string[]>();

/** The sources of the volumes that the task's successor mounts again: not `{{.Task.ID}}`. */
export function lastingSources(task: Task): readonly string[] {
  const known = lasting.get(task);
  if (known !== undefined) return known;
  const sources = [...new Set(nodeBoundSources(task.spec))];
  const names = namesOn(task, sources);
  const ofNext = namesOn({ ...task, id: `next${task.id}` }, sources);
  const found = sources.filter(
    (_, index) =>
      names[index] === ofNext[index] && (names[index]?.length ?? 0) <= volumeNameLengthMax,
  );
  lasting.set(task, found);
  return found;
}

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

/** Whether the place has, or may have, data of the replica that no user has given up. */
export function mayHaveData({ state, nodeId, name }: VolumePlace, nodeOf: NodeLookup): boolean {
  if (state !== VolumePlaceState.USED && state !== VolumePlaceState.ASSIGNED) return false;
  const node = nodeOf(nodeId);
  return node !== undefined && isBoundTo(node, name);
}

/** The place to which the volume ties its replica, if any. */
export function homeOf({ places }: MountedVolume, nodeOf: NodeLookup): VolumePlace | undefined {
  const valid = places.filter((place) => mayHaveData(place, nodeOf));
  return valid.find(({ state }) => state === VolumePlaceState.USED) ?? valid[0];
}

/** A place of a volume that is in use now, so that any removal that its node reports is past. */
export function placeOn(node: Host, name: string, change: Partial<VolumePlace> = {}): VolumePlace {
  return VolumePlace.create({
    name,
    nodeId: node.id,
    hostname: hostnameOf(node),
    createdAt: reportedVolume(node, name)?.createdAt,
    outdatedRemoval: reportedRemoval(node, name),
    ...change,
  });
}
