/**
 * Remembers on which node each replica has written to its bind mounts, and what that node has found
 * in them: it cannot be asked once it is down. The record has only the node on which the replica has
 * run last. It outlives the service.
 */
import { type ReadTx, slotKey, type WriteTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { compareCreation } from '#model/base/creation-order';
import { observedState } from '#model/base/task-state';
import { hostnameOf, isDown } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { isRehearsal } from '#model/rebuild/record';
import { serviceModeOf } from '#model/service/defaults';
import { newestFirst, StoredKind } from '#model/stored/stored-kind';
import { mayLeaveVolumes, volumeNoteStart } from '#model/volumes/away';
import { dataFoldersOf, type FolderKinds, folderKindsOf } from '#model/volumes/folders';
import { dataPathsOf, staysTogether } from '#model/volumes/local-data';
import { sourceKey } from '#model/volumes/mounts';
import { namesOn } from '#model/volumes/names';
import { normalSource } from '#model/volumes/normal-path';
import { type ReplicaKey, replicaVolumesKey } from '#model/volumes/replica-volumes';
import {
  type Node,
  ReplicaVolumes,
  type ServiceSpec,
  type Task,
  TaskState,
  VolumePlace,
} from '#proto/gen/swarm';
import { hasSurelyRun } from './learn.ts';

export const replicaFolders = new StoredKind('shoal.replica-folders', ReplicaVolumes);

/** Keeps a record small. One common path is enough to recognize a renamed service. */
const pathsMax = 8;

function pathsOf(view: ReadTx, task: Task): string[] {
  return dataPathsOf(task.spec, view.service.get(task.serviceId)?.spec);
}

function pathsWithData(view: ReadTx, task: Task, kinds: FolderKinds): string[] {
  const folders = dataFoldersOf(task, view.service.get(task.serviceId)?.spec, kinds);
  return folders.map(({ source }) => normalSource(source));
}

/** Those with data come first. */
function placesOf(view: ReadTx, task: Task, nodeId = task.nodeId): VolumePlace[] {
  const node = view.node.get(nodeId);
  if (node === undefined) return [];
  const kinds = folderKindsOf(task);
  const withData = pathsWithData(view, task, kinds);
  return [...new Set([...withData, ...pathsOf(view, task)])].slice(0, pathsMax).map((name) => {
    const folderKind = withData.includes(name) ? 'data' : (kinds[name] ?? 'configuration');
    return VolumePlace.create({ name, nodeId, hostname: hostnameOf(node), folderKind });
  });
}

/** The paths decide about a place whose kind is not known. */
function kindsOf(places: readonly VolumePlace[]): FolderKinds {
  return Object.fromEntries(places.map(({ name, folderKind }) => [name, folderKind]));
}

/** Undefined unless the task follows its folders. Replicas that stay together have one record. */
export function folderKeyOf(
  view: ReadTx,
  task: Task,
  spec: ServiceSpec | undefined = view.service.get(task.serviceId)?.spec,
): ReplicaKey | undefined {
  if (spec === undefined || dataPathsOf(task.spec, spec).length === 0) return undefined;
  if (serviceModeOf(spec).startsWith('global')) return undefined;
  const serviceName = spec.annotations?.name.toLowerCase() ?? '';
  return { serviceName, replica: String(staysTogether(spec) ? 1 : task.slot) };
}

/** The tasks with folders that share the task's record, oldest first. */
function matesOf(view: ReadTx, task: Task): Task[] {
  const tasks = staysTogether(view.service.get(task.serviceId)?.spec)
    ? view.task.where('service', task.serviceId)
    : view.task.where('slot', slotKey(task.serviceId, task.slot));
  return tasks.filter((one) => pathsOf(view, one).length > 0).sort(compareCreation);
}

/** While a replica moves to another node, its older task counts. */
function currentPlaces(view: ReadTx, task: Task, key: ReplicaKey): readonly VolumePlace[] {
  const stored = replicaFolders.get(view, replicaVolumesKey(key));
  const started = matesOf(view, task).filter(hasSurelyRun);
  const witness = started.find(isActive) ?? (stored ? undefined : started.at(-1));
  const places = witness ? placesOf(view, witness) : [];
  return places.length > 0 ? places : (stored?.places ?? []);
}

/** The node of a first task may have failed before it could report the start. */
function doubtfulPlaces(view: ReadTx, task: Task): readonly VolumePlace[] {
  const silent = matesOf(view, task).findLast((one) => {
    const [node, state] = [view.node.get(one.nodeId), observedState(one)];
    const isUnreported = state >= TaskState.ASSIGNED && state < TaskState.STARTING;
    return node !== undefined && isDown(node) && (isUnreported || state === TaskState.ORPHANED);
  });
  return silent ? placesOf(view, silent) : [];
}

/** The records with the same slot and one of the task's paths, newest first. */
function relatedRecords(view: ReadTx, task: Task, key: ReplicaKey): ReplicaVolumes[] {
  const paths = pathsOf(view, task);
  return newestFirst(replicaFolders.resources(view))
    .map((resource) => replicaFolders.of(resource))
    .filter(({ replica }) => replica === key.replica)
    .filter(({ places }) => places.some(({ name }) => paths.includes(name)));
}

/** The related records of removed services. */
function formerRecords(view: ReadTx, task: Task, key: ReplicaKey): ReplicaVolumes[] {
  return relatedRecords(view, task, key).filter(
    ({ serviceName }) => view.service.where('name', serviceName).length === 0,
  );
}

/** The related records of services that stay together with the task's. One may be its former name. */
function companionRecords(view: ReadTx, task: Task, key: ReplicaKey): ReplicaVolumes[] {
  if (!staysTogether(view.service.get(task.serviceId)?.spec)) return [];
  return relatedRecords(view, task, key).filter(({ serviceName }) =>
    staysTogether(view.service.where('name', serviceName)[0]?.spec),
  );
}

/** Where the replica has written to the task's folders, also under another service's name. */
function formerPlaces(view: ReadTx, task: Task, key: ReplicaKey): readonly VolumePlace[] {
  const own = currentPlaces(view, task, key);
  if (own.length > 0) return own;
  const isAllowed = ({ nodeId }: VolumePlace): boolean => {
    const node = view.node.get(nodeId);
    return node !== undefined && !unmetConstraint(task.spec?.placement?.constraints ?? [], node);
  };
  const related = [...companionRecords(view, task, key), ...formerRecords(view, task, key)];
  const record = related.find(({ places }) => places.some(isAllowed));
  return record ? record.places : doubtfulPlaces(view, task);
}

/** The node on which a replica has its folders. `name` is one of them, with templates expanded. */
export interface Folder extends Pick<VolumePlace, 'name' | 'nodeId' | 'hostname'> {
  /** Without data, the replica only prefers that node. */
  readonly hasData: boolean;
}

/** `dockerNodeId` is the node on which a Docker Swarm has run the replica since its last task here. */
export function folderOf(view: ReadTx, task: Task, dockerNodeId = ''): Folder | undefined {
  const key = folderKeyOf(view, task);
  if (key === undefined) return undefined;
  const inDocker = placesOf(view, task, dockerNodeId);
  const places = inDocker.length > 0 ? inDocker : formerPlaces(view, task, key);
  const [first] = places;
  if (first === undefined) return undefined;
  const [paths, sources] = [pathsOf(view, task), pathsWithData(view, task, kindsOf(places))];
  // A replica stays on its node if its path changes: the user may have renamed the folder there.
  const isRenamed = ({ name, folderKind }: VolumePlace): boolean =>
    sources.length > 0 && !paths.includes(name) && ['data', ''].includes(folderKind);
  const withData = places.find(({ name }) => sources.includes(name)) ?? places.find(isRenamed);
  const { name, nodeId, hostname } = withData ?? first;
  const [expanded = name] = namesOn(task, [name], view.node.get(nodeId));
  return { name: normalSource(expanded), nodeId, hostname, hasData: withData !== undefined };
}

/** The folder of the node for which the task's replica waits. */
export function awaitedFolder(view: ReadTx, task: Task, node: Node): string | undefined {
  const folder = folderOf(view, task);
  const labels = view.service.get(task.serviceId)?.spec?.annotations?.labels;
  const waits = folder?.hasData && folder.nodeId === node.id && !mayLeaveVolumes(task, labels);
  return waits ? folder.name : undefined;
}

/** Empty unless the task leaves the data of its replica on another node. */
export function folderNote(view: ReadTx, task: Task, nodeId: string): string {
  const folder = folderOf(view, task);
  if (folder?.hasData !== true || folder.nodeId === nodeId) return '';
  return `${volumeNoteStart} another folder "${folder.name}": its files stay on node ${folder.hostname}`;
}

/** The sources of the task's mounts through which its replica has had its data on a share. */
export function sharesOf(view: ReadTx, task: Task): string[] {
  // A rehearsal must not have production's shares.
  const key = folderKeyOf(view, task);
  const kinds = key && !isRehearsal(view) ? kindsOf(formerPlaces(view, task, key)) : {};
  return dataFoldersOf(task, view.service.get(task.serviceId)?.spec, {})
    .filter(({ source }) => kinds[normalSource(source)] === 'shared')
    .map(({ source }) => sourceKey(source));
}

/** Notes that the node has the folders of the task's replica now. Returns those with data. */
export function moveFolders(tx: WriteTx, task: Task, to: Node): string[] {
  const key = folderKeyOf(tx, task);
  if (key === undefined) return [];
  const moved = { nodeId: to.id, hostname: hostnameOf(to) };
  const places = formerPlaces(tx, task, key).map((place) => ({ ...place, ...moved }));
  replicaFolders.put(tx, replicaVolumesKey(key), ReplicaVolumes.create({ ...key, places }));
  return namesOn(task, pathsWithData(tx, task, kindsOf(places)), to).slice();
}

/** Makes it the newest record, so that a renamed service follows the one that was removed last. */
export function renewFolders(tx: WriteTx, key: string): void {
  const record = replicaFolders.get(tx, key);
  if (record !== undefined) replicaFolders.write(tx, key, record);
}

/** Updates the record of the task's replica. Those of its former names follow it, for a rollback. */
export function recordFolders(tx: WriteTx, task: Task): void {
  const key = folderKeyOf(tx, task);
  const places = key ? currentPlaces(tx, task, key) : [];
  if (key === undefined || places.length === 0) return;
  const leftId = replicaFolders.get(tx, replicaVolumesKey(key))?.places[0]?.nodeId;
  const hasMoved = leftId !== undefined && leftId !== places[0]?.nodeId;
  const former = hasMoved ? formerRecords(tx, task, key) : [];
  for (const one of [key, ...former.filter((record) => record.places[0]?.nodeId === leftId)]) {
    replicaFolders.put(tx, replicaVolumesKey(one), ReplicaVolumes.create({ ...one, places }));
  }
}
