/** Finds the tasks whose planned stop has left their service without a task that serves. Pure. */

import { isServing } from '#manager/model/release-transitions';
import { versionOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { hasRoutes, holdsRoutes } from '#model/edge/routes';
import { isPassedOver } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { isStandby } from '#model/release/release';
import { isGlobal } from '#model/service/defaults';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { groupSlots, type Slot } from '../slot.ts';
import { endedByItself, isActive, reportedAtMs, specVersionOf } from '../task.ts';
import { isRollback } from '../update/config.ts';
import { isUnderWay } from '../update/status.ts';

/** Whether a planned stop of the service may make requests wait. */
export function causesHolds(service: Service | undefined): boolean {
  return service !== undefined && (hasRoutes(service.spec) || holdsRoutes(service));
}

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
  return !(isUnready(task) && isAttempt(service, task));
}

/** Whether an open update has started the task, or one that a change has overtaken during the hold. */
function isAttempt(service: Service, task: Task): boolean {
  if (specVersionOf(task) === specVersionOf(service)) return isUnderWay(service);
  // A new spec has no status until the orchestrator finds a task to replace.
  if (service.updateStatus !== undefined && !isUnderWay(service)) return false;
  const heldSinceMs = msOfTimestamp(task.replacement?.handedOverAt);
  const latestMs = Math.max(reportedAtMs(task), msOfTimestamp(service.meta?.updatedAt));
  return latestMs < heldSinceMs + readStored(service.spec?.annotations?.labels, settings.routeWait);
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
export function stopAwaitingSuccessor(service: Service, { tasks }: Slot): Task | undefined {
  if (!tasks.some(isActive)) return undefined;
  const left = tasks.filter((task) => {
    if (endedByItself(task)) return !isRollback(service) && !isAttempt(service, task);
    // A task that is retired without a node is shut down, too, but has never served.
    if (task.nodeId === '') return false;
    return !isActive(task) && (task.isLost || observedState(task) >= TaskState.STARTING);
  });
  const last = left.sort((a, b) => versionOf(a) - versionOf(b)).at(-1);
  return last !== undefined && isStoppedByPlan(last) ? last : undefined;
}
