/**
 * Brings the record of a replica's volumes up to date with its tasks and the nodes' reports. Pure.
 * Only facts change a place: a task that has run, or a removal that its node reports. That a task or
 * a volume is absent from a list changes nothing.
 */

import { compareCreation } from '#model/base/creation-order';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import { isActive } from '#model/node/occupancy';
import { namesOn } from '#model/volumes/names';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { reportedRemoval } from '#model/volumes/report';
import {
  type ReplicaVolumes,
  type Task,
  TaskState,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { creationOn, isBoundTo, type NodeLookup, placeOn, volumesOf } from './places.ts';

const { USED, ASSIGNED, UNUSED, REMOVED } = VolumePlaceState;

/** Places of volumes that the replica no longer mounts. They are kept for rollbacks. */
const unmountedPlacesMax = 100;
/** Only a task history without a limit reaches this. */
export const formerTasksMax = 1_000;

/** `tasks` are those of the replica, with all that its places name. */
export function learn(
  record: ReplicaVolumes,
  tasks: readonly Task[],
  nodeOf: NodeLookup,
): ReplicaVolumes {
  const witness = findWitness(record, tasks);
  const taught = witness === undefined ? record : follow(record, witness, tasks, nodeOf);
  const places = taught.places.flatMap((place) => refreshed(place, tasks, nodeOf) ?? []);
  return { ...taught, places };
}

/** A task whose container may have written to its volumes. */
function mayHaveRun(task: Task): boolean {
  const state = observedState(task);
  if (state < TaskState.STARTING || nodeBoundSources(task.spec).length === 0) return false;
  return state === TaskState.FAILED || Boolean(task.status?.container?.containerId);
}

/** A prepared task has a container, too, and may be stopped before its start. */
export function hasSurelyRun(task: Task): boolean {
  const state = observedState(task);
  return state === TaskState.FAILED || (state >= TaskState.STARTING && state <= TaskState.COMPLETE);
}

/** The task that shows where the newest data is. */
interface Witness {
  readonly task: Task;
  /** False for an ended task that the record does not know, such as one of an older leader. */
  readonly isCertain: boolean;
}

function findWitness(record: ReplicaVolumes, tasks: readonly Task[]): Witness | undefined {
  const { places, formerTaskIds } = record;
  const started = tasks.filter(mayHaveRun).sort(compareCreation);
  const used = places.filter(({ state }) => state === USED);
  // In a start-first update the replica stays where it is until its old task is retired.
  const former = new Set(formerTaskIds);
  const isLeaving = ({ id, stoppedFor }: Task): boolean => stoppedFor !== '' && former.has(id);
  const running = started.filter((task) => isActive(task) && !isLeaving(task));
  const atHome = running.filter((task) => used.some(({ nodeId }) => nodeId === task.nodeId));
  const sent = started.filter(
    (task) => hasSurelyRun(task) && places.some(({ taskId }) => taskId === task.id),
  );
  const certain = atHome.at(-1) ?? running.at(-1) ?? sent.at(-1);
  if (certain !== undefined) return { task: certain, isCertain: true };
  const task = started.findLast(
    ({ id, desiredState }) =>
      !former.has(id) && (desiredState < TaskState.REMOVE || places.length === 0),
  );
  return task && { task, isCertain: false };
}

/** Makes the witness's node the place of its volumes. */
function follow(
  record: ReplicaVolumes,
  { task, isCertain }: Witness,
  tasks: readonly Task[],
  nodeOf: NodeLookup,
): ReplicaVolumes {
  const node = nodeOf(task.nodeId);
  const host = node ?? { id: task.nodeId, description: undefined };
  const volumes = volumesOf(task, record.places, nodeOf);
  const isHere = ({ nodeId }: VolumePlace): boolean => nodeId === task.nodeId;
  if (!isCertain && volumes.some(({ places }) => places.some(isHere))) return record;
  const isUnderWay = (place: VolumePlace): boolean =>
    !isHere(place) && tasks.some((other) => other.id === place.taskId && isActive(other));
  const names = namesOn(
    task,
    volumes.map(({ source }) => source),
    host,
  );
  const current = volumes.flatMap(({ places }, index) => {
    const name = names[index];
    const others = places.filter(isUnderWay);
    if (name === undefined || !isBoundTo(node, name)) return others;
    // The volume may have been a share, which only the node could tell.
    if (node === undefined && places.length === 0) return [];
    const known = places.findLast(isHere);
    // Only a volume that is in use now cannot have been removed.
    const past = isActive(task) ? {} : { outdatedRemoval: known?.outdatedRemoval };
    return [placeOn(host, name, past), ...others];
  });
  const mounted = new Set(volumes.flatMap(({ places }) => places));
  const unmounted = record.places.filter((place) => !mounted.has(place));
  const elsewhere = tasks.filter(({ nodeId }) => nodeId !== '' && nodeId !== task.nodeId);
  return {
    ...record,
    places: [...unmounted.slice(-unmountedPlacesMax), ...current],
    formerTaskIds: elsewhere.slice(0, formerTasksMax).map(({ id }) => id),
  };
}

/** The place after what has become of its task and its volume; undefined if nothing is left. */
function refreshed(
  place: VolumePlace,
  tasks: readonly Task[],
  nodeOf: NodeLookup,
): VolumePlace | undefined {
  const node = nodeOf(place.nodeId);
  const removal = reportedRemoval(node, place.name);
  const task = place.state === ASSIGNED ? tasks.find(({ id }) => id === place.taskId) : undefined;
  if (task !== undefined) {
    const state = observedState(task);
    if (!isTerminal(state)) return { ...place, outdatedRemoval: removal };
    // An orphaned task has not reported its end.
    if (state !== TaskState.ORPHANED && !mayHaveRun(task))
      return { ...place, state: UNUSED, taskId: '' };
  }
  const isRemoved = removal !== undefined && !deepEqual(removal, place.outdatedRemoval);
  if (place.state === UNUSED) return isRemoved || node === undefined ? undefined : place;
  if (isRemoved) return { ...place, state: REMOVED, taskId: '' };
  if (place.state === REMOVED) return place;
  if (!isBoundTo(node, place.name)) return undefined;
  if (place.state !== USED) return place;
  const creation = creationOn(node, place.name);
  const isSame = place.createdAt === undefined || deepEqual(place.createdAt, creation.createdAt);
  return isSame && place.createdMs === 0 ? { ...place, ...creation } : place;
}
