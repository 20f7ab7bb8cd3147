/** Reads and writes the records of replicas' volumes in the store. */

import { shortId } from '#lib/restic/problems';
import { type ReadTx, slotKey, type WriteTx } from '#manager/state/store/types';
import { hostnameOf } from '#model/node/basics';
import { serviceModeOf } from '#model/service/defaults';
import { sourceServiceId } from '#model/service/one-off';
import { volumeNoteStart } from '#model/volumes/away';
import { namedVolumeMounts, sourceKeysOf } from '#model/volumes/mounts';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { type ReplicaKey, replicaVolumes, replicaVolumesKey } from '#model/volumes/replica-volumes';
import { reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import { mountedNames } from '#model/volumes/users';
import {
  type Node,
  NodeStatusState,
  ReplicaVolumes,
  type Task,
  TaskVolumes,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { unapprovedOf } from './approval.ts';
import { claim } from './claim.ts';
import { folderNote, sharesOf } from './folders.ts';
import { learn } from './learn.ts';

/** Undefined for a task that has no service, or no volume on its node. */
export function replicaOf(view: ReadTx, task: Task): ReplicaKey | undefined {
  if (task.serviceId === '' || nodeBoundSources(task.spec).length === 0) return undefined;
  const service = view.service.get(task.serviceId);
  // The records of a copy go with it, although a node that was down still has its task.
  if (service === undefined && task.copyId !== '') return undefined;
  const isGlobal =
    service === undefined
      ? task.slot === 0 && task.jobIteration === undefined
      : serviceModeOf(service.spec).startsWith('global');
  const serviceName = task.serviceAnnotations?.name.toLowerCase() ?? '';
  return { serviceName, replica: isGlobal ? task.nodeId : String(task.slot) };
}

/** False for a replica of a global service, which is named by its node. */
export function isSlot({ replica }: ReplicaKey): boolean {
  return /^\d{1,15}$/.test(replica);
}

export function tasksOf(view: ReadTx, key: ReplicaKey, serviceId: string): readonly Task[] {
  if (isSlot(key)) return view.task.where('slot', slotKey(serviceId, Number(key.replica)));
  return view.task.where('node', key.replica).filter((task) => task.serviceId === serviceId);
}

export function storedRecord(view: ReadTx, key: ReplicaKey): ReplicaVolumes {
  return replicaVolumes.get(view, replicaVolumesKey(key)) ?? ReplicaVolumes.create(key);
}

/** The stored record, and what these tasks of the replica add to it. */
export function currentRecord(
  view: ReadTx,
  key: ReplicaKey,
  tasks: readonly Task[],
): ReplicaVolumes {
  const stored = storedRecord(view, key);
  // Such a task may belong to an earlier service of the same name.
  const named = stored.places.flatMap(({ taskId }) => view.task.get(taskId) ?? []);
  return learn(stored, [...new Set([...tasks, ...named])], (id) => view.node.get(id));
}

export function allRecords(view: ReadTx): readonly ReplicaVolumes[] {
  return replicaVolumes.all(view);
}

/** A record shares a log entry with its task. Only hundreds of mounts with long names reach this. */
const recordBytesMax = 640 * 1024;

/** Drops the oldest places of a record that is too large, those with known data last. */
function withinLimit(record: ReplicaVolumes): ReplicaVolumes {
  const bytes = ReplicaVolumes.encode(record);
  if (bytes.length <= recordBytesMax || record.places.length === 0) return record;
  const minor = record.places.filter(({ state }) => state !== VolumePlaceState.USED);
  const spare = minor.length > 0 ? minor : record.places;
  const dropped = new Set(spare.slice(0, Math.ceil(spare.length / 4)));
  return withinLimit({ ...record, places: record.places.filter((one) => !dropped.has(one)) });
}

/** Removes a record that has no places. */
export function putRecord(tx: WriteTx, record: ReplicaVolumes): void {
  const kept = record.places.length === 0 ? undefined : withinLimit(record);
  replicaVolumes.put(tx, replicaVolumesKey(record), kept);
}

/**
 * Notes that the task is sent to the node. Call this in the transaction that assigns it, so that no
 * task can write to a volume that the store does not know. Returns what to tell the node.
 */
export function claimVolumes(tx: WriteTx, task: Task, node: Node): TaskVolumes | undefined {
  const sources = new Set(sourceKeysOf(namedVolumeMounts(task.spec)));
  const ofFolder = folderNote(tx, task, node.id);
  const shares = sharesOf(tx, task);
  if (sources.size === 0 && ofFolder === '' && shares.length === 0) return undefined;
  const unapproved = unapprovedOf(tx, sourceServiceId(task)).filter((source) =>
    sources.has(source),
  );
  const key = replicaOf(tx, task);
  if (key === undefined)
    return TaskVolumes.create({ ...task.localVolumes, unapproved, shares, note: ofFolder });
  const before = currentRecord(tx, key, tasksOf(tx, key, task.serviceId));
  const { record, expected, note } = claim(before, task, node, (id) => tx.node.get(id));
  putRecord(tx, record);
  const isNewGlobal = !isSlot(key) && before.places.length === 0;
  return TaskVolumes.create({
    expected,
    unapproved,
    shares,
    note: isNewGlobal ? backupNote(tx, task, node) : note || ofFolder,
  });
}

/**
 * A global service has other data on each node, so its task on a new node waits for none. That node
 * may take the place of a lost one, whose backup the task should then get.
 */
function backupNote(view: ReadTx, task: Task, node: Node): string {
  const names = mountedNames(task, node).filter((name) => !reportedVolume(node, name));
  const lost = trackedVolumes
    .all(view)
    .filter(({ name, isRetired, lastBackup }) => names.includes(name) && !isRetired && lastBackup)
    .filter(({ nodeId }) => view.node.get(nodeId)?.status?.state !== NodeStatusState.READY);
  const volume = lost.find(({ hostname }) => hostname === hostnameOf(node)) ?? lost[0];
  if (volume?.lastBackup === undefined) return '';
  const { name, hostname, lastBackup } = volume;
  const command = `shoal backup restore ${name} --id ${shortId(lastBackup.id)} --from ${node.id}`;
  return `${volumeNoteStart} an empty volume "${name}": "${command}" brings the data of node ${hostname}`;
}
