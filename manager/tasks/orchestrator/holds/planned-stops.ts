/** Finds the tasks whose planned stop has left their service without a task that serves. Pure. */
import { versionOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { isPassedOver } from '#proto/model/primary';
import { isUnready } from '#proto/model/ready';
import { isStandby } from '#proto/model/release/release';
import { isServing } from '#proto/model/release/transitions';
import { isGlobal } from '#proto/model/spec-defaults';
import { observedState } from '#proto/model/task-state';
import { groupSlots, type Slot } from '../slot.ts';
import { endedByItself, isActive, specVersionOf } from '../task.ts';
import { isRollback } from '../update/config.ts';
import { isUnderWay } from '../update/status.ts';

/** In the order of their slots. Empty if a task serves, after a crash, and when scaled to zero. */
export function plannedStopsOf(view: ReadTx, service: Service): Task[] {
  const tasks = view.task.where('service', service.id);
  if (tasks.some((task) => serves(service, task))) return [];
  if (service.primary !== undefined) {
    return tasks.filter((task) => task.id === service.primary?.taskId && isStoppedByPlan(task));
  }
  const slots = groupSlots(tasks, isGlobal(service) ? 'by-node' : 'by-number');
  return [...slots.values()]
    .flatMap((slot) => stopAwaitingSuccessor(service, slot) ?? [])
    .sort((a, b) => a.slot - b.slot || (a.nodeId < b.nodeId ? -1 : 1));
}

/** Outside of an update, a task that is not ready may have been ready since its start. */
function serves(service: Service, task: Task): boolean {
  if (!isServing(task) || isStandby(service, task) || isPassedOver(service, task)) return false;
  return !(
    isUnready(task) &&
    isUnderWay(service) &&
    specVersionOf(task) === specVersionOf(service)
  );
}

function isStoppedByPlan(task: Task): boolean {
  if (task.desiredState !== TaskState.SHUTDOWN || task.isLost) return false;
  const state = observedState(task);
  return (
    state === TaskState.STARTING || state === TaskState.RUNNING || state === TaskState.SHUTDOWN
  );
}

/**
 * The task that has left the slot last, if that was planned and another is to follow. The failed
 * attempts of an update do not count, because its rollback may come at once.
 */
function stopAwaitingSuccessor(service: Service, { tasks }: Slot): Task | undefined {
  if (!tasks.some(isActive)) return undefined;
  const isAttempt = (task: Task): boolean =>
    isRollback(service) || (isUnderWay(service) && specVersionOf(task) === specVersionOf(service));
  const left = tasks.filter((task) => {
    if (endedByItself(task)) return !isAttempt(task);
    return !isActive(task) && (task.isLost || observedState(task) >= TaskState.STARTING);
  });
  const last = left.sort((a, b) => versionOf(a) - versionOf(b)).at(-1);
  return last !== undefined && isStoppedByPlan(last) ? last : undefined;
}
