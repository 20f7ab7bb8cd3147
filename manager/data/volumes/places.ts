/** Changes which data replicas use, without copying or deleting any. */

import { printable } from '#lib/text/printable';
import { type Folder, moveFolders } from '#manager/state/places/folders';
import { handOver } from '#manager/state/places/hand-over';
import { Heirs, inherit } from '#manager/state/places/heirs';
import { readHomes } from '#manager/state/places/homes';
import { nextTaskOf, volumeGroup } from '#manager/state/places/inventory';
import { homeOf, isUnwritten, type NodeLookup, volumesOf } from '#manager/state/places/places';
import { allRecords, isSlot } from '#manager/state/places/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isPending } from '#manager/tasks/scheduler/mirror';
import { awaitedVolume } from '#manager/tasks/scheduler/volumes/volume-plan';
import { hostnameOf, isLost } from '#model/node/basics';
import { isActive, occupies } from '#model/node/occupancy';
import { runsToItsEnd } from '#model/service/one-off';
import { asSet } from '#model/updates/lists';
import { BlockedVolumes } from '#model/volumes/blocked';
import { normalSource } from '#model/volumes/normal-path';
import { reportedVolume } from '#model/volumes/report';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import { mountedNames, volumeUsers } from '#model/volumes/users';
import {
  type AbandonVolumeRequest,
  LeftVolumes,
  type Node,
  type Task,
  TaskVolumes,
  type UseVolumeRequest,
  type VolumePlace,
} from '#proto/gen/swarm';
import { refuseBusy } from './begin.ts';
import { folderRemovalWarnings, tiedReplicas } from './folders.ts';
import { neededOn, removalWarnings } from './guard.ts';
import { refusal, volumesText } from './nodes.ts';
import { nameOfTask, nameOfWork } from './obstacles.ts';

type Place = Pick<VolumePlace, 'name' | 'nodeId' | 'hostname'>;

/** A replica, as its next task, and where it has its data. */
interface Home {
  readonly task: Task;
  readonly place: Place;
}

function homesOf(view: ReadTx, name: string): Home[] {
  const nodeOf = (id: string): Node | undefined => view.node.get(id);
  return allRecords(view)
    .filter((record) => isSlot(record) && record.places.some((place) => place.name === name))
    .flatMap((record) =>
      view.service.where('name', record.serviceName).flatMap((service) => {
        const task = nextTaskOf(service, record);
        return volumesOf(task, record.places, nodeOf)
          .flatMap((volume) => homeOf(volume, nodeOf) ?? [])
          .filter((place) => place.name === name)
          .map((place) => ({ task, place }));
      }),
    );
}

/** The user must name a node that is up, because its data may be the newest. */
function chooseLeft(view: ReadTx, homes: readonly Home[], from: string, what: string): Place {
  const places = homes
    .map(({ place }) => place)
    .filter(({ nodeId, hostname }) => ['', nodeId, hostname].includes(from));
  const [first] = places;
  if (first === undefined) {
    const where = from === '' ? 'another node' : `node ${printable(from, 80)}`;
    throw refusal(what, `no replica of a service has its data under that name on ${where}`);
  }
  const nodes = asSet(places.map(({ hostname, nodeId }) => `${hostname} (${nodeId})`));
  if (nodes.length > 1) {
    throw refusal(what, `replicas have their data on ${nodes.join(', ')}: choose one with --from`);
  }
  if (from !== '' || isLost(view.node.get(first.nodeId))) return first;
  const advice = `add --from ${first.hostname} to leave that data behind`;
  throw refusal(what, `the replicas have their data on node ${first.hostname}: ${advice}`);
}

/**
 * Ties the replicas that have the folder on another node to this one, where the user has put a copy.
 * A copy that was made while a task was writing would be outdated, so no task may run.
 */
export function useFolder(
  tx: WriteTx,
  { name, fromNode }: UseVolumeRequest,
  to: Node,
): LeftVolumes {
  const what = `cannot use folder ${printable(name, 200)} on node ${hostnameOf(to)}`;
  const homes = tiedReplicas(tx).filter(({ place }) => place.name === normalSource(name));
  const elsewhere = homes.filter(({ place }) => place.nodeId !== to.id);
  const { nodeId, hostname } = chooseLeft(tx, elsewhere, fromNode, what);
  const leaving = homes.filter(({ place }) => place.nodeId === nodeId).map(({ task }) => task);
  const running = tx.task
    .where('node', nodeId)
    .filter((task) => occupies(task) && !isLost(tx.node.get(nodeId)))
    .find((task) => leaving.some(({ serviceId }) => serviceId === task.serviceId));
  if (running !== undefined) {
    const advice = 'scale its service to 0, copy the folder, and repeat this command';
    throw refusal(what, `task ${nameOfTask(running)} still runs on node ${hostname}: ${advice}`);
  }
  const names = leaving.flatMap((task) => moveFolders(tx, task, to));
  return { replicas: asSet(leaving.map(nameOfTask)), names: asSet(names), hostname };
}

/** Ties the replicas that have the volume on another node to this one, and replaces their tasks. */
export function useVolume(
  tx: WriteTx,
  { name, fromNode }: UseVolumeRequest,
  to: Node,
): LeftVolumes {
  const what = `cannot use volume ${printable(name, 80)} on node ${hostnameOf(to)}`;
  const blocked = new BlockedVolumes(tx);
  const isThere = (one: string): boolean =>
    reportedVolume(to, one) !== undefined && !blocked.isOutdated(to, one);
  if (!isThere(name))
    throw refusal(what, 'the node reports no such volume, or only an outdated copy');
  const homes = homesOf(tx, name);
  const elsewhere = homes.filter(({ place }) => place.nodeId !== to.id);
  const { nodeId, hostname } = chooseLeft(tx, elsewhere, fromNode, what);
  const leaving = homes.filter(({ place }) => place.nodeId === nodeId).map(({ task }) => task);
  for (const task of leaving) {
    if (!mountedNames(task, to).includes(name)) {
      throw refusal(what, `replica ${nameOfTask(task)} names its volume after the node`);
    }
    const rival = homes.find(
      (one) => one.place.nodeId === to.id && one.task.serviceId === task.serviceId,
    );
    if (rival) throw refusal(what, `it has the data of replica ${nameOfTask(rival.task)}`);
  }
  const group = volumeGroup(tx, nodeId, name);
  const lacking = group.filter((one) => !isThere(one));
  if (lacking.length > 0 && !isLost(tx.node.get(nodeId))) {
    throw refusal(what, `the node lacks ${volumesText(lacking)} of the same tasks`);
  }
  const names = group.filter(isThere);
  refuseBusy(tx, names, [nodeId, to.id], what);
  const running = volumeUsers(tx, nodeId, names).filter((task) => isActive(task) && task.slot > 0);
  const job = running.find(runsToItsEnd);
  if (job !== undefined) throw refusal(what, `${nameOfWork(job)} has not ended`);
  handOver(tx, { names, fromNodeId: nodeId, toNodeId: to.id });
  acceptTwin(tx, to.id, nodeId, names);
  for (const task of running) tx.update('task', { ...task, stoppedFor: `use/${name}` });
  return { replicas: asSet(leaving.map(nameOfTask)), names, hostname };
}

/** The user has chosen the older copy, so its node may own it once the present owner is removed. */
function acceptTwin(tx: WriteTx, twinId: string, ownerId: string, names: readonly string[]): void {
  for (const record of trackedVolumes.all(tx).filter(({ name }) => names.includes(name))) {
    if (record.nodeId !== ownerId || !record.twinNodeIds.includes(twinId)) continue;
    putTracked(tx, { ...record, twinNodeIds: record.twinNodeIds.filter((id) => id !== twinId) });
  }
}

/**
 * Call this right before the node is removed. Its replicas follow its machine if that has joined
 * again, and otherwise keep their places. Returns the warnings for the user.
 */
export function leaveNode(tx: WriteTx, node: Node): string[] {
  const heirs = new Heirs(tx);
  const warnings = [...removalWarnings(tx, node, heirs), ...folderRemovalWarnings(tx, node)];
  for (const { place } of neededOn(tx, node.id)) inherit(tx, place, heirs.of(place));
  return warnings;
}

/** Only the tasks that wait now may leave their data. Later tasks of their replicas wait again. */
export function abandonVolume(tx: WriteTx, request: AbandonVolumeRequest): LeftVolumes {
  const { name, fromNode, onlyUnwritten } = request;
  const homes = readHomes(tx);
  const dataFolder = (task: Task): Folder[] =>
    [homes.folderOf(task) ?? []].flat().filter(({ hasData }) => hasData);
  const nodeOf: NodeLookup = (id) => tx.node.get(id);
  const losesNothing = (task: Task): boolean =>
    dataFolder(task).length === 0 &&
    volumesOf(task, homes.recordOf(task).places, nodeOf)
      .flatMap((volume) => homeOf(volume, nodeOf) ?? [])
      .every((place) => isUnwritten(task, nodeOf(place.nodeId), place.name));
  const what = `cannot abandon volume ${printable(name, 80)}`;
  const waiting = tx.task
    .all()
    .filter(isPending)
    .flatMap((task) => {
      const awaited = awaitedVolume(task);
      if (awaited?.name !== name || awaited.isBrief) return [];
      if (onlyUnwritten && (task.nodeId !== '' || !losesNothing(task))) return [];
      return fromNode === '' || fromNode === awaited.hostname ? [{ task, ...awaited }] : [];
    });
  const hostnames = asSet(waiting.map(({ hostname }) => hostname));
  const [hostname] = hostnames;
  if (hostname === undefined) {
    if (onlyUnwritten) return LeftVolumes.create();
    const where = fromNode === '' ? '' : ` on a node named ${printable(fromNode, 80)}`;
    throw refusal(what, `no task waits for it${where}`);
  }
  if (hostnames.length > 1) {
    throw refusal(what, `tasks wait for the nodes ${hostnames.join(', ')}: choose one with --from`);
  }
  const tasks = waiting.map(({ task }) => task);
  const localVolumes = TaskVolumes.create({ mayLeave: true });
  for (const task of tasks) tx.update('task', { ...task, localVolumes });
  const others = tasks
    .flatMap((task) => [...homes.recordOf(task).places, ...dataFolder(task)])
    .filter((place) => place.hostname === hostname)
    .map((place) => place.name);
  return {
    replicas: asSet(tasks.map(nameOfTask)),
    names: asSet([name, ...others]),
    hostname,
  };
}
