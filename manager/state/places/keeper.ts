/**
 * Keeps the records of replicas' volumes up to date. Runs on the leader. It also learns the places
 * of tasks that a leader of an older version has assigned, follows machines that have joined again,
 * and removes records that are of no use.
 */

import type { Planner } from '#manager/state/loop/leader-loop';
import { checkCost } from '#manager/state/loop/leader-loop';
import type { Change, Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { observedState } from '#model/base/task-state';
import { isActive } from '#model/node/occupancy';
import { settings } from '#model/settings/table';
import { hasSameTopic } from '#model/settings/validate';
import { newestFirst, type StoredKind } from '#model/stored/stored-kind';
import { acceptedDiscards, consentsOf } from '#model/updates/discard-consent';
import { type ReplicaKey, replicaVolumes, replicaVolumesKey } from '#model/volumes/replica-volumes';
import {
  NodeStatusState,
  type ReplicaVolumes,
  type Resource,
  type Service,
  type Task,
  TaskState,
  type VolumePlace,
} from '#proto/gen/swarm';
import { unapprovedVolumes } from './approval.ts';
import { claim, lateReset } from './claim.ts';
import { folderKeyOf, recordFolders, renewFolders, replicaFolders } from './folders.ts';
import { Heirs, inherit } from './heirs.ts';
import { surplusRestingIds } from './inheritance.ts';
import { mayHaveData, type NodeLookup } from './places.ts';
import {
  allRecords,
  currentRecord,
  isSlot,
  putRecord,
  replicaOf,
  storedRecord,
  tasksOf,
} from './records.ts';

/** Limits the records of removed services that still have volumes. Each takes about 150 bytes. */
const orphansMax = 10_000;
/** Limits those whose data is gone. They only tell a service of the same name about that. */
const emptyOrphansMax = 1_000;

interface Check {
  readonly key: ReplicaKey;
  /** The service of the task that has changed. It may be removed by now. */
  readonly serviceId: string;
}

export class VolumeKeeper implements Planner {
  readonly #store: Store;
  /** By the id of the record. */
  readonly #checks = new Map<string, Check>();
  /** By the key of a record of folders: a task of its replica that has changed. */
  readonly #withFolders = new Map<string, Task>();
  /** Nodes that are gone or back, or whose volumes have changed. */
  readonly #nodeIds = new Set<string>();
  /** The ids of changed services that have consents to discard files. */
  readonly #withConsents = new Set<string>();
  /** Ids of resources to remove. */
  #surplus: string[] = [];

  constructor({ store }: { readonly store: Store }) {
    this.#store = store;
  }

  follow({ changes }: Commit): boolean {
    for (const change of changes) {
      if (change.table === 'task') this.#noteTask(change.object);
      else if (change.table === 'service' && change.kind === 'remove')
        this.#noteRemoval(change.object);
      else if (change.table === 'service') this.#noteService(change.object, change.previous);
      else if (change.table === 'node' && changesVolumes(change))
        this.#nodeIds.add(change.object.id);
    }
    return this.hasWork || this.#nodeIds.size > 0;
  }

  #noteService({ id, spec }: Service, previous: Service | undefined): void {
    if (acceptedDiscards.get(this.#store.view, id)) this.#withConsents.add(id);
    // The labels decide which records of folders a service has.
    const [labels, before] = [spec?.annotations?.labels, previous?.spec?.annotations?.labels];
    if (hasSameTopic(settings.volumesTogether, labels, before)) return;
    for (const task of this.#store.view.task.where('service', id)) this.#noteTask(task);
  }

  #noteRemoval({ id, spec }: Service): void {
    const { view } = this.#store;
    for (const task of view.task.where('service', id)) {
      const key = folderKeyOf(view, task, spec);
      if (key !== undefined) this.#withFolders.set(replicaVolumesKey(key), task);
    }
  }

  #noteTask(task: Task): void {
    const ofFolders = task.nodeId === '' ? undefined : folderKeyOf(this.#store.view, task);
    if (ofFolders !== undefined) this.#withFolders.set(replicaVolumesKey(ofFolders), task);
    const key = task.nodeId === '' ? undefined : replicaOf(this.#store.view, task);
    if (key !== undefined)
      this.#checks.set(replicaVolumesKey(key), { key, serviceId: task.serviceId });
  }

  collect(_nowMs: number, isFull: boolean): void {
    if (!isFull && this.#nodeIds.size === 0) return;
    const { view } = this.#store;
    for (const record of allRecords(view)) {
      const isDue =
        isFull ||
        record.places.some((place) => this.#nodeIds.has(place.nodeId) || isStranded(view, place));
      const id = replicaVolumesKey(record);
      const key = { serviceName: record.serviceName, replica: record.replica };
      if (isDue && !this.#checks.has(id)) this.#checks.set(id, { key, serviceId: '' });
    }
    this.#nodeIds.clear();
    if (!isFull) return;
    for (const task of view.task.all()) this.#noteTask(task);
    for (const { id } of view.service.all())
      if (acceptedDiscards.get(view, id)) this.#withConsents.add(id);
    this.#surplus = [...surplusResources(view), ...surplusRestingIds(view)];
  }

  get hasWork(): boolean {
    const open = this.#checks.size + this.#withFolders.size + this.#withConsents.size;
    return open + this.#surplus.length > 0;
  }

  fill(tx: WriteTx, changesMax: number): void {
    if (this.#surplus.length > 0) {
      const ids = this.#surplus.splice(0, changesMax);
      for (const id of ids) if (tx.resource.get(id) !== undefined) tx.remove('resource', id);
      return;
    }
    let left = changesMax;
    // Stored, the end of a consent outlasts later changes of the spec.
    for (const id of this.#withConsents) {
      this.#withConsents.delete(id);
      const service = tx.service.get(id);
      if (service) acceptedDiscards.put(tx, id, { consents: consentsOf(tx, service) });
      if (--left <= 0) return;
    }
    for (const [id, task] of this.#withFolders) {
      this.#withFolders.delete(id);
      if (tx.service.get(task.serviceId) === undefined) renewFolders(tx, id);
      else recordFolders(tx, task);
      left -= checkCost;
      if (left <= 0) return;
    }
    const heirs = new Heirs(tx);
    for (const [id, check] of this.#checks) {
      this.#checks.delete(id);
      update(tx, check);
      for (const place of storedRecord(tx, check.key).places) {
        if (isStranded(tx, place)) inherit(tx, place, heirs.of(place));
      }
      left -= checkCost;
      if (left <= 0) return;
    }
  }
}

/** Whether the place may have data, and its node was removed. */
function isStranded(view: ReadTx, place: VolumePlace): boolean {
  return view.node.get(place.nodeId) === undefined && mayHaveData(place, () => undefined);
}

function changesVolumes({ kind, object, previous }: Change & { table: 'node' }): boolean {
  const [now, before] = [object.description, previous?.description];
  if (kind === 'remove' || previous?.status?.state === NodeStatusState.DOWN) return true;
  if (now === before) return false;
  return !deepEqual([now?.volumes, now?.removedVolumes], [before?.volumes, before?.removedVolumes]);
}

function update(tx: WriteTx, { key, serviceId }: Check): void {
  const [service] = tx.service.where('name', key.serviceName);
  const own = service === undefined ? [] : tasksOf(tx, key, service.id);
  const tasks = own.length > 0 ? own : tasksOf(tx, key, serviceId);
  let record = currentRecord(tx, key, tasks);
  for (const task of tasks.filter(isActive)) record = catchUp(tx, record, task);
  const isOver = !isSlot(key) && tasks.length === 0 && tx.node.get(key.replica) === undefined;
  putRecord(tx, isOver ? { ...record, places: [] } : record);
}

/**
 * Corrects a task that was assigned before its node had reported the removal of a volume. The task
 * gets its note, and no longer waits on the node for that volume. Returns the new record.
 */
function catchUp(tx: WriteTx, record: ReplicaVolumes, task: Task): ReplicaVolumes {
  const { localVolumes } = task;
  const nodeOf: NodeLookup = (id) => tx.node.get(id);
  const node = nodeOf(task.nodeId);
  if (localVolumes === undefined || node === undefined) return record;
  if (observedState(task) < TaskState.READY) {
    const again = claim(record, task, node, nodeOf);
    const expected = localVolumes.expected.filter((source) => again.expected.includes(source));
    if (expected.length < localVolumes.expected.length) {
      tx.update('task', { ...task, localVolumes: { ...localVolumes, expected, note: again.note } });
      return again.record;
    }
  }
  if (localVolumes.note !== '') return record;
  const lastReset = lateReset(storedRecord(tx, record), task, node, nodeOf);
  if (lastReset === undefined) return record;
  tx.update('task', { ...task, localVolumes: { ...localVolumes, note: lastReset.message } });
  return { ...record, lastReset };
}

/** The approvals of removed services, and the oldest records of such services beyond the limit. */
function surplusResources(view: ReadTx): string[] {
  const approvals = [unapprovedVolumes, acceptedDiscards].flatMap((kind) =>
    kind.resources(view).filter(({ id }) => {
      const serviceId = id.slice(kind.idOf('').length);
      return !view.service.get(serviceId) && view.task.where('service', serviceId).length === 0;
    }),
  );
  const orphansOf = (kind: StoredKind<ReplicaVolumes>): Resource[] =>
    newestFirst(kind.resources(view)).filter(
      (one) => view.service.where('name', kind.of(one).serviceName).length === 0,
    );
  const orphans = orphansOf(replicaVolumes);
  const hasData = (resource: Resource): boolean =>
    replicaVolumes
      .of(resource)
      .places.some((place) => mayHaveData(place, (id) => view.node.get(id)));
  return [
    ...approvals,
    ...orphansOf(replicaFolders).slice(orphansMax),
    ...orphans.filter(hasData).slice(orphansMax),
    ...orphans.filter((resource) => !hasData(resource)).slice(emptyOrphansMax),
  ].map(({ id }) => id);
}
