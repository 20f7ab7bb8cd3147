/** What the scheduler reads in the store about the data of replicas. */

import type { ReadTx } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { observedState } from '#model/base/task-state';
import { isOneOff } from '#model/service/one-off';
import { newestFirst } from '#model/stored/stored-kind';
import { mayLeaveVolumes } from '#model/volumes/away';
import { BlockedVolumes } from '#model/volumes/blocked';
import { awaitsMove, drainMoves } from '#model/volumes/drain';
import { staysTogether } from '#model/volumes/local-data';
import { lastWithContainer } from '#model/volumes/node-bound';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import {
  type Node,
  NodeSpecAvailability,
  ReplicaVolumes,
  type ServiceSpec,
  type Task,
  TaskState,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { awaitedFolder, type Folder, folderOf } from './folders.ts';
import { Heirs } from './heirs.ts';
import { homeOf, type MountedVolume, mayHaveData, type NodeLookup, volumesOf } from './places.ts';
import { allRecords, currentRecord, isSlot, replicaOf, storedRecord, tasksOf } from './records.ts';
import { unknownMoveOf } from './unknown-move.ts';

/** A replica that has data in a volume. */
export interface Holder {
  readonly nodeId: string;
  readonly serviceName: string;
  /** The slot, if the service was removed. */
  readonly formerReplica: string | undefined;
  /** Whether the replica has a task that runs or should run. */
  isWanted(): boolean;
}

/** Whether the pending task has waited for less than `limitMs`. */
export type MayWait = (task: Task, limitMs: number) => boolean;

export interface Homes {
  /** The current spec of the task's service. */
  specOf(task: Task): ServiceSpec | undefined;
  /** See `folderOf`. */
  folderOf(task: Task, dockerNodeId?: string): Folder | undefined;
  /** Has no places if the replica never had a task on a node. See also `commonRecord`. */
  recordOf(task: Task): ReplicaVolumes;
  /** The replicas of all services, also of removed ones, with data in a volume of this name. */
  holdersOf(name: string): readonly Holder[];
  /** For the task of a global service: where it had data on the nodes of a restored backup. */
  formerPlacesOf(task: Task): readonly VolumePlace[];
  /** See `Heirs`. */
  heirOf(place: VolumePlace): Node | undefined;
  /** See `unknownMoveOf`. */
  movedTo(place: VolumePlace): Node | undefined;
  /** Whether the task may run without its volumes while their node is away. */
  mayMove(task: Task): boolean;
  /** See `mayStay`. */
  mayStay(task: Task, node: Node): boolean;
  /** Whether an operation on volumes has stopped the task's predecessor. */
  isInterrupted(task: Task): boolean;
  /** Absent if there are no operations to consider. */
  readonly blocked?: BlockedVolumes;
  /** Absent in a forecast, which shows the end of all waits. */
  readonly mayWait?: MayWait | undefined;
  /** Says how to restore a volume of a lost node; undefined if it has no backup. */
  readonly recoveryAdvice?: (nodeId: string, name: string) => string | undefined;
}

export const noHomes: Homes = {
  specOf: () => undefined,
  folderOf: () => undefined,
  recordOf: () => ReplicaVolumes.create(),
  holdersOf: () => [],
  formerPlacesOf: () => [],
  heirOf: () => undefined,
  movedTo: () => undefined,
  mayMove: () => false,
  mayStay: () => false,
  isInterrupted: () => false,
};

/**
 * Whether the task may start with its volumes on a node that takes no other tasks: a drained one
 * until they have moved, or a paused one on which an operation has stopped its predecessor. A
 * one-off task that was made for a node can run nowhere else.
 */
export function mayStay(view: ReadTx, task: Task, node: Node): boolean {
  if (isOneOff(task)) return task.nodeId === node.id;
  const service = view.service.get(task.serviceId);
  if (service === undefined) return false;
  if (node.spec?.availability === NodeSpecAvailability.PAUSE)
    return interruptedBefore(view, task)?.nodeId === node.id;
  // If a folder holds the volumes, no move will come.
  if (drainMoves(node, service) && awaitedFolder(view, task, node) !== undefined) return false;
  return awaitsMove(task, service, node);
}

/** The replica's last task that had a node, if an operation has stopped it. */
function interruptedBefore(view: ReadTx, task: Task): Task | undefined {
  const key = replicaOf(view, task);
  const last = (key ? tasksOf(view, key, task.serviceId) : [])
    .filter((other) => other.id !== task.id && other.nodeId !== '')
    .sort(compareCreation)
    .at(-1);
  return last?.stoppedFor === '' ? undefined : last;
}

/** The volumes of the task in which its replica has data, each with its home. */
export function volumeHomesOf(
  view: ReadTx,
  task: Task,
): readonly { source: MountedVolume['source']; home: VolumePlace }[] {
  const key = replicaOf(view, task);
  if (key === undefined) return [];
  const nodeOf: NodeLookup = (id) => view.node.get(id);
  const { places } = currentRecord(view, key, tasksOf(view, key, task.serviceId));
  return volumesOf(task, places, nodeOf).flatMap((volume) => {
    const home = homeOf(volume, nodeOf);
    return home === undefined ? [] : { source: volume.source, home };
  });
}

/** The node on which the task's replica has data in one of the task's folders or volumes. */
export function dataNodeOf(view: ReadTx, task: Task): string | undefined {
  const folder = folderOf(view, task);
  return folder?.hasData === true ? folder.nodeId : volumeHomesOf(view, task)[0]?.home.nodeId;
}

/** Valid as long as the view. */
export function readHomes(view: ReadTx): Homes {
  let holders: ReadonlyMap<string, readonly Holder[]> | undefined;
  let formers: readonly Node[] | undefined;
  const heirs = new Heirs(view);
  const specOf = (task: Task): ServiceSpec | undefined => view.service.get(task.serviceId)?.spec;
  const common = new Map<string, ReplicaVolumes | undefined>();
  return {
    specOf,
    folderOf: (task, dockerNodeId) => folderOf(view, task, dockerNodeId),
    recordOf: (task) => {
      const key = replicaOf(view, task);
      if (key === undefined) return ReplicaVolumes.create();
      const revision = `${task.serviceId}@${task.specVersion?.index}`;
      if (staysTogether(specOf(task)) && !common.has(revision)) {
        common.set(revision, commonRecord(view, task, key.serviceName));
      }
      const ofAll = common.get(revision);
      if (ofAll !== undefined) return ofAll;
      return currentRecord(view, key, tasksOf(view, key, task.serviceId));
    },
    holdersOf: (name) => {
      holders ??= readHolders(view);
      return holders.get(name) ?? [];
    },
    formerPlacesOf: (task) => {
      const key = replicaOf(view, task);
      if (key === undefined || isSlot(key)) return [];
      formers ??= view.node.all().filter(({ isFromBackup }) => isFromBackup);
      // A rebuild removes the former nodes, and passes their places on to their successors.
      const passed = storedRecord(view, key).places.filter(({ nodeId }) => !view.node.get(nodeId));
      const others = formers.flatMap(
        ({ id }) => storedRecord(view, { ...key, replica: id }).places,
      );
      return [...passed, ...others];
    },
    heirOf: (place) => heirs.of(place),
    movedTo: (place) => unknownMoveOf(view, place),
    mayMove: (task) =>
      task.localVolumes?.mayLeave === true ||
      mayLeaveVolumes(task, specOf(task)?.annotations?.labels),
    mayStay: (task, node) => mayStay(view, task, node),
    isInterrupted: (task) => interruptedBefore(view, task) !== undefined,
    blocked: new BlockedVolumes(view),
  };
}

/**
 * The record that counts for all replicas that stay together. They differ only if the service has
 * left its data while some were scaled away, so the replica that has run last decides.
 */
function commonRecord(view: ReadTx, task: Task, serviceName: string): ReplicaVolumes | undefined {
  const nodeOf: NodeLookup = (id) => view.node.get(id);
  const last = String(lastWithContainer(view.task.where('service', task.serviceId))?.slot);
  const records = newestFirst(replicaVolumes.resources(view))
    .map((resource) => replicaVolumes.of(resource))
    .filter((record) => record.serviceName === serviceName)
    .sort((a, b) => Number(b.replica === last) - Number(a.replica === last))
    .map((record) => currentRecord(view, record, tasksOf(view, record, task.serviceId)));
  const withHome = (state: VolumePlaceState): ReplicaVolumes | undefined =>
    records.find(({ places }) =>
      volumesOf(task, places, nodeOf).some((volume) => homeOf(volume, nodeOf)?.state === state),
    );
  return withHome(VolumePlaceState.USED) ?? withHome(VolumePlaceState.ASSIGNED);
}

function readHolders(view: ReadTx): ReadonlyMap<string, readonly Holder[]> {
  const byName = new Map<string, Holder[]>();
  for (const record of allRecords(view)) {
    const { serviceName } = record;
    const isRemoved = view.service.where('name', serviceName).length === 0;
    const formerReplica = isRemoved ? record.replica : undefined;
    const isWanted = (): boolean =>
      view.service
        .where('name', serviceName)
        .flatMap(({ id }) => tasksOf(view, record, id))
        .some(
          (task) =>
            task.desiredState <= TaskState.COMPLETE && observedState(task) <= TaskState.RUNNING,
        );
    for (const place of record.places) {
      if (!mayHaveData(place, (id) => view.node.get(id))) continue;
      const holders = byName.get(place.name) ?? [];
      holders.push({ nodeId: place.nodeId, serviceName, formerReplica, isWanted });
      byName.set(place.name, holders);
    }
  }
  return byName;
}
