/**
 * The scheduler's copy of the cluster state, updated from transactions: the node set, the pending
 * tasks, and whether anything has changed that could let one of them be placed.
 */

import { replicaFolders } from '#manager/state/places/folders';
import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { hasFailed } from '#model/base/task-state';
import { settings } from '#model/settings/table';
import { volumeOperations } from '#model/volumes/operations';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { trackedVolumes } from '#model/volumes/tracked';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { NodeSet } from './node-set.ts';
import { revisionOf } from './plan.ts';

/** True from the end of the task's allocation until it is assigned. */
export function isPending(task: Task): boolean {
  return task.status?.state === TaskState.PENDING && task.desiredState <= TaskState.COMPLETE;
}

/** A task that should stop but was never assigned. No agent has it, so the scheduler ends it. */
export function isAbandoned(task: Task): boolean {
  return (
    task.status?.state === TaskState.PENDING &&
    task.desiredState > TaskState.COMPLETE &&
    task.desiredState < TaskState.REMOVE
  );
}

/** The service's labels for tasks that wait for the node with their volumes. */
function movesOf(service: Service | undefined): string {
  const labels = service?.spec?.annotations?.labels;
  const { volumesAway, volumesDrain, volumesTogether, volumesShared, volumesNear } = settings;
  return [volumesAway, volumesDrain, volumesTogether, volumesShared, volumesNear]
    .map(({ name }) => labels?.[name])
    .join(' ');
}

/** The resources that decide whether and where a task may start with a volume. */
const holdKinds: readonly string[] = [
  volumeOperations.kind,
  trackedVolumes.kind,
  replicaVolumes.kind,
  replicaFolders.kind,
];

export class Mirror {
  readonly nodes = new NodeSet();
  readonly pending = new Map<string, Task>();
  readonly abandoned = new Map<string, Task>();
  /** Set when a task was added or resources may have become free. The scheduler clears it. */
  hasWork = true;
  readonly #removedServices = new Set<string>();

  constructor(view: ReadTx) {
    this.nodes.swarm.setCluster(view.cluster.all()[0]);
    for (const node of view.node.all()) this.nodes.setNode(node);
    for (const task of view.task.all()) {
      this.#setTask(task);
      if (task.serviceId !== '' && !view.service.get(task.serviceId))
        this.#removedServices.add(task.serviceId);
    }
  }

  /** The ids of the removed services that still have tasks. */
  removedServices(view: ReadTx): ReadonlySet<string> {
    for (const id of this.#removedServices) {
      // A takeover can bring a service back under its id.
      const isOver = view.service.get(id) || view.task.where('service', id).length === 0;
      if (isOver) this.#removedServices.delete(id);
    }
    return this.#removedServices;
  }

  follow(commit: Commit, now: number): void {
    for (const change of commit.changes) this.#apply(change, now);
  }

  #apply(change: Change, now: number): void {
    if (change.table === 'node') {
      this.hasWork = true;
      if (change.kind === 'remove') this.nodes.deleteNode(change.object.id);
      else this.nodes.setNode(change.object);
    } else if (change.table === 'task') {
      if (change.kind === 'remove') this.#dropTask(change.object);
      else this.#setTask(change.object);
      const { object, previous } = change;
      // The reservations of a running task may have shrunk.
      if (previous !== undefined && previous.spec !== object.spec) this.hasWork = true;
      if (hasFailed(object) && previous !== undefined && !hasFailed(previous)) {
        this.nodes.get(object.nodeId)?.recordFailure(revisionOf(object), now);
      }
    } else if (change.table === 'resource') {
      this.hasWork ||= holdKinds.includes(change.object.kind);
    } else if (change.table === 'cluster') {
      this.nodes.swarm.setCluster(change.object);
      // The policy may allow more now, or clear text.
      this.hasWork = true;
    } else if (change.table === 'service' && change.kind === 'remove') {
      this.#removedServices.add(change.object.id);
    } else if (change.table === 'service' && movesOf(change.previous) !== movesOf(change.object)) {
      this.hasWork = true;
    }
  }

  #setTask(task: Task): void {
    const known = this.pending.get(task.id);
    if (isPending(task)) {
      this.pending.set(task.id, task);
      // If only the explanation changed, the scheduler wrote it, and there is nothing new to do.
      if (known === undefined || known.desiredState !== task.desiredState) this.hasWork = true;
      if (known?.localVolumes?.mayLeave !== task.localVolumes?.mayLeave) this.hasWork = true;
    } else {
      this.pending.delete(task.id);
    }
    if (isAbandoned(task)) this.abandoned.set(task.id, task);
    else this.abandoned.delete(task.id);
    const running = (task.status?.state ?? TaskState.NEW) <= TaskState.RUNNING;
    if (!running || task.desiredState > TaskState.COMPLETE) this.hasWork = true;
    this.nodes.setTask(task);
  }

  #dropTask(task: Task): void {
    this.pending.delete(task.id);
    this.abandoned.delete(task.id);
    this.nodes.deleteTask(task.id);
    this.hasWork = true;
  }
}
