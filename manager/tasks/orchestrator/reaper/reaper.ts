/**
 * The task reaper deletes old tasks, so that the state does not grow with every restart, and
 * completes the removal of services. It checks what a commit changed, and periodically everything.
 */
import type { Planner, RandomLoopDeps } from '#manager/state/loop/leader-loop';
import {
  type Change,
  type Commit,
  slotKey,
  type TableView,
  type WriteTx,
} from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { runsReady } from '#model/probes/ready';
import { serviceModeOf } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import { isUnattended } from '#model/service/one-off';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { causesHolds, plannedStopsOf } from '../holds/planned-stops.ts';
import {
  firstAttempt,
  historyLimit,
  isAbandoned,
  isFinished,
  isRemovable,
  planHistory,
  planOrphans,
} from './plan.ts';

/** The tasks to check: those of one slot or, for global services, of one service on one node. */
interface SlotRef {
  readonly serviceId: string;
  readonly slot: number;
  /** Undefined if the service has numbered slots. */
  readonly nodeId: string | undefined;
}

/** While a task waits for its volumes, its predecessor stays to show where they are. */
function hasFoundVolumes(task: Task, previous: Task | undefined): boolean {
  const wasPending = previous?.status?.state === TaskState.PENDING;
  const isAssigned = task.status?.state === TaskState.ASSIGNED;
  return wasPending && isAssigned && nodeBoundSources(task.spec).length > 0;
}

export class TaskReaper implements Planner {
  readonly #deps: RandomLoopDeps;
  /** By key, so that each is checked only once. */
  readonly #slots = new Map<string, SlotRef>();
  readonly #services = new Set<string>();
  /** Tasks without a service, for example containers that are attached to a network. */
  readonly #withoutService = new Set<string>();

  constructor(deps: RandomLoopDeps) {
    this.#deps = deps;
  }

  /** The tasks of a removed service are told to stop in the same log entry. */
  followProposal({ changes }: Commit): boolean {
    for (const { table, kind, object } of changes) {
      if (table !== 'service') continue;
      if (kind === 'remove' || object.pendingDelete) this.#services.add(object.id);
    }
    return this.#services.size > 0;
  }

  follow(commit: Commit): boolean {
    for (const change of commit.changes) this.#noteChange(change);
    return this.hasWork;
  }

  collect(_nowMs: number, isFull: boolean): void {
    if (isFull) this.#noteAll();
  }

  get hasWork(): boolean {
    return this.#slots.size + this.#services.size + this.#withoutService.size > 0;
  }

  #noteChange(change: Change): void {
    const { view } = this.#deps.store;
    if (change.table === 'task' && change.kind !== 'remove') {
      const { object: task, previous } = change;
      // A task that is no longer held does not need its predecessor any more.
      const isReleased =
        previous?.desiredState === TaskState.READY && task.desiredState !== TaskState.READY;
      const endsHold =
        runsReady(task) &&
        !(previous && runsReady(previous)) &&
        causesHolds(view.service.get(task.serviceId));
      this.#noteTask(task, view.service, isReleased || endsHold || hasFoundVolumes(task, previous));
    }
    if (change.table === 'node' && change.kind === 'remove') {
      for (const task of view.task.where('node', change.object.id))
        this.#noteTask(task, view.service);
    }
    if (change.table === 'service' && (change.kind === 'remove' || change.object.pendingDelete)) {
      for (const { id } of view.task.where('oneOff', change.object.id))
        this.#withoutService.add(id);
    }
    if (change.table === 'cluster' && change.kind === 'update') this.#noteAll();
  }

  #noteTask(task: Task, services: Pick<TableView<'service'>, 'get'>, isReleased = false): void {
    const { serviceId, slot } = task;
    if (serviceId === '') {
      this.#withoutService.add(task.id);
      return;
    }
    // An active task is not part of the history, unless its service was deleted.
    const service = services.get(serviceId);
    if (task.desiredState <= TaskState.COMPLETE && service !== undefined && !isReleased) return;
    // Numbers start at 0 in replicated jobs, so the number alone does not tell them from nodes.
    const isNumbered = slot !== 0 || serviceModeOf(service?.spec) === 'replicated-job';
    const nodeId = isNumbered ? undefined : task.nodeId;
    this.#slots.set(`${serviceId}/${slot}/${nodeId ?? ''}`, { serviceId, slot, nodeId });
  }

  /** Reads the proposed state, because `followProposal` does not see a removal a second time. */
  #noteAll(): void {
    const { view } = this.#deps.store.proposals;
    const services = new Map(view.service.all().map((service) => [service.id, service]));
    for (const task of view.task.all()) this.#noteTask(task, services);
    for (const service of services.values()) {
      if (service.pendingDelete) this.#services.add(service.id);
    }
  }

  fill(tx: WriteTx, changesMax: number): void {
    let room = changesMax;
    for (const serviceId of this.#services) {
      if (room <= 0) return;
      const { written, isDone } = this.#reapService(tx, serviceId, room);
      room -= written;
      if (isDone) this.#services.delete(serviceId);
    }
    for (const [key, slot] of this.#slots) {
      if (room <= 0) return;
      this.#slots.delete(key);
      room -= Math.max(1, this.#reapSlot(tx, slot, room));
    }
    for (const taskId of this.#withoutService) {
      if (room <= 0) return;
      this.#withoutService.delete(taskId);
      const task = tx.task.get(taskId);
      if (task !== undefined) room -= this.#reapWithoutService(tx, task);
    }
  }

  /** Returns the number of changes. */
  #reapWithoutService(tx: WriteTx, task: Task): number {
    if (isUnattended(task) && task.desiredState < TaskState.REMOVE) return 0;
    const isOver =
      isFinished(task, (id) => tx.node.get(id)) || isAbandoned(tx, task, this.#deps.clock.now());
    return isOver ? reapOrphans(tx, [task], 1).written : 0;
  }

  /** Removes the tasks of a deleted service, and then the service if it was marked for deletion. */
  #reapService(tx: WriteTx, serviceId: string, room: number): { written: number; isDone: boolean } {
    const service = tx.service.get(serviceId);
    if (service !== undefined && !service.pendingDelete) return { written: 0, isDone: true };
    const tasks = tx.task.where('service', serviceId);
    const { removed, written, isDone } = reapOrphans(tx, tasks, room);
    if (service === undefined || removed < tasks.length) return { written, isDone };
    tx.remove('service', serviceId);
    return { written: written + 1, isDone };
  }

  /** Returns the number of changes, which is at most the length of one slot's history. */
  #reapSlot(tx: WriteTx, slot: SlotRef, room: number): number {
    const service = tx.service.get(slot.serviceId);
    if (service === undefined || service.pendingDelete) {
      const { written, isDone } = reapOrphans(tx, tasksOfSlot(tx, slot), room);
      if (service !== undefined || !isDone) this.#services.add(slot.serviceId);
      return written;
    }
    const nodeOf = (id: string): ReturnType<typeof tx.node.get> => tx.node.get(id);
    const tasks = tasksOfSlot(tx, slot);
    const removed = tasks.filter((task) => isRemovable(task, nodeOf));
    // A task that is about to be removed must not displace one that the restart policy counts.
    const history = tasks.filter(
      (task) => task.desiredState !== TaskState.REMOVE && !isResult(service, task),
    );
    const surplus = planHistory(history, historyLimit(service, tx.cluster.all()[0]), nodeOf);
    // While requests wait, the task whose stop they wait for stays.
    const stops = surplus.length > 0 && causesHolds(service) ? plannedStopsOf(tx, service) : [];
    const kept = [firstAttempt(service, history), ...stops];
    removed.push(...surplus.filter((task) => !kept.includes(task)));
    for (const task of removed) tx.remove('task', task.id);
    return removed.length;
  }
}

/** Removes or retires up to `room` of these tasks of a deleted service. */
function reapOrphans(
  tx: WriteTx,
  tasks: readonly Task[],
  room: number,
): { removed: number; written: number; isDone: boolean } {
  const { remove, retire } = planOrphans(tasks, (id) => tx.node.get(id));
  const removed = remove.slice(0, room);
  for (const task of removed) tx.remove('task', task.id);
  const retired = retire.slice(0, room - removed.length);
  for (const task of retired) tx.update('task', { ...task, desiredState: TaskState.REMOVE });
  const written = removed.length + retired.length;
  return { removed: removed.length, written, isDone: written === remove.length + retire.length };
}

/** A completed task of a job's current iteration shows that its slot must not run again. */
function isResult(service: Service, task: Task): boolean {
  const isCompleted = observedState(task) === TaskState.COMPLETE;
  return isCompleted && isJob(service.spec) && isOfIteration(service, task);
}

function tasksOfSlot(tx: WriteTx, { serviceId, slot, nodeId }: SlotRef): readonly Task[] {
  if (nodeId === undefined) return tx.task.where('slot', slotKey(serviceId, slot));
  const tasks = nodeId === '' ? tx.task.where('service', serviceId) : tx.task.where('node', nodeId);
  return tasks.filter((task) => {
    return task.serviceId === serviceId && task.slot === 0 && task.nodeId === nodeId;
  });
}
