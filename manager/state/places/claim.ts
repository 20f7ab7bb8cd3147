/**
 * Decides what the assignment of a task means for the volumes of its replica: which places to note,
 * which volumes the node must find, and whether the task starts without its data. Pure.
 */

import { deepEqual } from '#model/base/equal';
import { volumeNoteStart } from '#model/volumes/away';
import { sourceKey } from '#model/volumes/mounts';
import { namesOn } from '#model/volumes/names';
import { reportedVolume } from '#model/volumes/report';
import {
  type Node,
  type ReplicaVolumes,
  type Task,
  type VolumePlace,
  VolumePlaceState,
  type VolumeReset,
} from '#proto/gen/swarm';
import {
  homeOf,
  isBoundTo,
  type MountedVolume,
  mayHaveData,
  type NodeLookup,
  placeOn,
  volumesOf,
} from './places.ts';

const { USED, ASSIGNED, UNUSED, REMOVED } = VolumePlaceState;

export interface Claim {
  readonly record: ReplicaVolumes;
  /** The `sourceKey` of each volume that has the replica's data on the node. */
  readonly expected: readonly string[];
  /** Empty if the task gets all data that its replica had. */
  readonly note: string;
}

interface Loss {
  readonly volume: string;
  readonly message: string;
}

export function claim(record: ReplicaVolumes, task: Task, node: Node, nodeOf: NodeLookup): Claim {
  const volumes = volumesOf(task, record.places, nodeOf);
  const names = namesOn(
    task,
    volumes.map(({ source }) => source),
    node,
  );
  const expected: string[] = [];
  const losses: Loss[] = [];
  const places = new Set(record.places);
  for (const [index, volume] of volumes.entries()) {
    const name = names[index];
    if (name === undefined) continue;
    const loss = lossOf(volume, name, node, nodeOf);
    if (loss !== undefined) losses.push({ volume: name, message: loss });
    const here = volume.places.filter(({ nodeId }) => nodeId === node.id);
    const isUsed = here.some((place) => place.state === USED && mayHaveData(place, nodeOf));
    if (isUsed) expected.push(sourceKey(volume.source));
    if (isUsed || !isBoundTo(node, name) || here.some(({ taskId }) => taskId === task.id)) continue;
    const tried = here.filter(({ state }) => state === ASSIGNED || state === UNUSED);
    // A volume that was there before the replica's first task has data, whatever the task does.
    const isFound = reportedVolume(node, name) !== undefined && tried.length === 0;
    const isHome = isFound && nodeOf(homeOf(volume, nodeOf)?.nodeId ?? '') === undefined;
    const place = placeOn(node, name, isHome ? {} : { state: ASSIGNED, taskId: task.id });
    // What earlier tasks may have written stays in doubt, whatever this task does.
    const doubt = tried.find(({ state }) => state === ASSIGNED);
    for (const other of tried) if (other !== doubt) places.delete(other);
    places.add(place);
  }
  const [first, ...others] = losses;
  const more = others.length === 0 ? '' : ` (and ${others.length} more of its volumes)`;
  const note = first === undefined ? '' : `${first.message}${more}`;
  const lastReset = first
    ? { taskId: task.id, volume: first.volume, message: note }
    : record.lastReset;
  return {
    record: { ...record, places: [...places], lastReset },
    expected,
    note,
  };
}

/** Says that the volume on this node is not the one that the replica had, and why. */
function lossOf(
  { places }: MountedVolume,
  name: string,
  node: Node,
  nodeOf: NodeLookup,
): string | undefined {
  const present = reportedVolume(node, name);
  const isHome = ({ nodeId, state }: VolumePlace): boolean => nodeId === node.id && state === USED;
  const home = places.find(isHome);
  const isLeft = (place: VolumePlace): boolean => {
    if (place.state === REMOVED) return true;
    if (place.nodeId === node.id || !isBoundTo(nodeOf(place.nodeId), place.name)) return false;
    return place.state === USED || (place.state === ASSIGNED && home === undefined);
  };
  const left = places.find(isLeft);
  if (left !== undefined) {
    const isUnused = places.some(({ nodeId, state }) => nodeId === node.id && state === UNUSED);
    const what = present === undefined || isUnused ? 'an empty volume' : 'another copy of volume';
    return `${volumeNoteStart} ${what} "${name}": ${whereabouts(left, nodeOf)}`;
  }
  return home && recreationOf(home, node, name);
}

function recreationOf(
  { createdAt, hostname }: VolumePlace,
  node: Node,
  name: string,
): string | undefined {
  const now = reportedVolume(node, name)?.createdAt;
  if (createdAt === undefined || now === undefined || deepEqual(createdAt, now)) return undefined;
  return `${volumeNoteStart} a new volume "${name}": it was created again on node ${hostname}`;
}

/**
 * Finds a volume of an assigned task that was removed and created again so shortly before that its
 * node had not reported it. `record` is the one from before that report.
 */
export function lateReset(
  record: ReplicaVolumes,
  task: Task,
  node: Node,
  nodeOf: NodeLookup,
): VolumeReset | undefined {
  for (const place of volumesOf(task, record.places, nodeOf).flatMap(({ places }) => places)) {
    const isHome = place.nodeId === node.id && place.state === USED;
    const message = isHome ? recreationOf(place, node, place.name) : undefined;
    if (message !== undefined) return { taskId: task.id, volume: place.name, message };
  }
  return undefined;
}

function whereabouts({ state, nodeId, hostname }: VolumePlace, nodeOf: NodeLookup): string {
  if (state === REMOVED) return `its data was removed from node ${hostname}`;
  if (nodeOf(nodeId) !== undefined) return `its data stays on node ${hostname}`;
  return `its data was on node ${hostname}, which was removed from the swarm`;
}
