/**
 * Checks the invariants of a service's tasks after every commit: desired states only move forward,
 * there are no more tasks than requested, a slot has one active task except during an update, a
 * release or a move, and a task does not start while its predecessor may still run.
 */

import { assert, must } from '#lib/assert';
import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { isCanary, isDiscarded, isSideBySide } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { isBetweenRuns } from '#model/schedule/status';
import { serviceModeOf } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import { rollbackConfigOf, updateConfigOf } from '#model/updates/defaults';
import { type Service, type Task, TaskState, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { stopWaitMs } from '../limits.ts';
import { activeTasks, groupSlots, isPreparing, type Slot } from '../slot.ts';
import { createdAtMs, isActive, mayStillRun } from '../task.ts';

export function checkCommit(view: ReadTx, commit: Commit, nowMs: number): void {
  const touched = new Set<string>();
  for (const change of commit.changes) {
    if (change.table !== 'task') continue;
    if (change.kind === 'update') checkOrder(change);
    if (change.kind !== 'remove') checkStart(view, change, nowMs);
    touched.add(change.object.serviceId);
  }
  for (const serviceId of touched) {
    const service = view.service.get(serviceId);
    if (service !== undefined) checkCounts(view, service, commit);
  }
}

function checkOrder({ object: task, previous }: Change & { table: 'task' }): void {
  // The node of a lost task has not been told to stop it.
  if (previous === undefined || previous.isLost) return;
  assert(task.desiredState >= previous.desiredState, 'desired states only go forward');
}

function checkCounts(view: ReadTx, service: Service, commit: Commit): void {
  const tasks = view.task.where('service', service.id);
  if (isJob(service.spec)) {
    checkJob(service, tasks, commit);
    return;
  }
  const isReplicated = serviceModeOf(service.spec) === 'replicated';
  const slots = [...groupSlots(tasks, isReplicated ? 'by-number' : 'by-node').values()];
  const orders = [updateConfigOf, rollbackConfigOf].map(
    (of) => of(service.spec, service.upstream).order,
  );
  const startsFirst =
    orders.includes(UpdateConfigUpdateOrder.START_FIRST) || service.release !== undefined;
  const moving = service.rebalance?.moves.map(({ slot }) => slot) ?? [];
  for (const slot of slots) checkSlot(slot, startsFirst || moving.includes(slot.key.slot));
  if (!isReplicated) return;
  const wanted = slots.filter(({ tasks: members }) => members.some(isActive)).length;
  const hasNew = commit.changes.some(
    ({ table, kind, object }) =>
      table === 'task' && kind === 'create' && object.serviceId === service.id,
  );
  const isAllowed = wanted <= desiredReplicas(service) || !hasNew;
  assert(isAllowed, 'no task is created beyond the replicas');
}

/** `MaxConcurrent` and `TotalCompletions` are never exceeded, and no completed slot runs again. */
function checkJob(service: Service, tasks: readonly Task[], commit: Commit): void {
  const { replicatedJob } = must(service.spec, 'a service has a spec');
  const grouping = replicatedJob === undefined ? 'by-node' : 'by-number';
  const current = tasks.filter((task) => isOfIteration(service, task));
  const slots = [...groupSlots(current, grouping).values()];
  const isCompleted = (task: Task): boolean => observedState(task) === TaskState.COMPLETE;
  const mayRun = slots.filter((slot) => slot.tasks.some((t) => isActive(t) && !isCompleted(t)));
  for (const slot of slots) checkSlot(slot, false);
  for (const { table, kind, object } of commit.changes) {
    if (table !== 'task' || kind !== 'create' || object.serviceId !== service.id) continue;
    assert(!isBetweenRuns(service), 'a scheduled job starts no tasks between its runs');
    const slot = slots.find((other) => other.tasks.some(({ id }) => id === object.id));
    assert(!slot?.tasks.some(isCompleted), 'a completed slot does not run again');
  }
  if (replicatedJob === undefined) return;
  assert(mayRun.length <= replicatedJob.maxConcurrent, 'a job keeps MaxConcurrent');
  const isWanted = ({ key }: Slot): boolean => key.slot < replicatedJob.totalCompletions;
  assert(mayRun.every(isWanted), 'a job keeps TotalCompletions');
}

function isHeldBeside(slot: Slot, task: Task): boolean {
  return task.desiredState === TaskState.READY && isPreparing(slot, task);
}

function checkSlot(slot: Slot, startsFirst: boolean): void {
  const wanted = activeTasks(slot).filter((task) => !isHeldBeside(slot, task)).length;
  assert(wanted <= (startsFirst ? 2 : 1), 'a slot has one active task');
}

/** When a prepared task may run, its slot must be empty, or it must have waited long enough. */
function checkStart(view: ReadTx, change: Change & { table: 'task' }, nowMs: number): void {
  const { object: task, previous } = change;
  // A lost task that is resumed has never stopped.
  if (previous?.isLost === true) return;
  if (!mayRunNow(task) || (previous !== undefined && mayRunNow(previous))) return;
  const others = slotMates(view, task).filter(
    (other) => !isActive(other) && mayStillRun(other, (id) => view.node.get(id), nowMs),
  );
  const waitedMs = nowMs - createdAtMs(task, nowMs);
  assert(others.length === 0 || waitedMs >= stopWaitMs, 'a task starts after its predecessor');
}

function mayRunNow({ desiredState }: Task): boolean {
  return desiredState === TaskState.RUNNING || desiredState === TaskState.COMPLETE;
}

function slotMates(view: ReadTx, task: Task): Task[] {
  const service = view.service.get(task.serviceId);
  const mode = serviceModeOf(service?.spec);
  const isByNode = mode === 'global' || mode === 'global-job';
  return view.task.where('service', task.serviceId).filter((other) => {
    if (other.id === task.id || other.slot !== task.slot) return false;
    if (service !== undefined && isSideBySide(service)) {
      return !isDiscarded(service, other) && isCanary(service, other) === isCanary(service, task);
    }
    return !isByNode || other.nodeId === task.nodeId;
  });
}
