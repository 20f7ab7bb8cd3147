/**
 * The parts of a plan that both kinds of jobs share. Within an iteration, a slot is tried until one
 * of its tasks completes or its restart policy gives up.
 */

import { observedState } from '#model/base/task-state';
import { isLost } from '#model/node/basics';
import { finishedJobStatus, isScheduled } from '#model/schedule/status';
import { isOfIteration } from '#model/service/iteration';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { restartTasks } from '../restart/restart.ts';
import type { Slot, SlotKey } from '../slot.ts';
import { isActive } from '../task.ts';

export function isCompleted(task: Task): boolean {
  return observedState(task) === TaskState.COMPLETE;
}

/** The tasks of the slot that belong to the current iteration, oldest first. */
export function attemptsOf({ service }: Draft, slot: Slot): Task[] {
  return slot.tasks.filter((task) => isOfIteration(service, task));
}

/** Retires the tasks of earlier iterations. They remain as history. */
export function stopEarlierIterations(draft: Draft): void {
  for (const slot of draft.slots()) {
    const earlier = slot.tasks.filter((task) => !isOfIteration(draft.service, task));
    draft.setDesired(earlier.filter(isActive), TaskState.SHUTDOWN);
  }
}

/** Replaces tasks that failed or must leave their node, unless the slot has completed. */
export function restartSlot(draft: Draft, key: SlotKey, mayReplace: boolean): void {
  const attempts = attemptsOf(draft, draft.slotAt(key));
  if (!attempts.some(isCompleted)) {
    restartTasks(draft, key, mayReplace);
    return;
  }
  // A lost node can report late that its task completed. The replacement is then not needed.
  const surplus = attempts.filter((task) => isActive(task) && !isCompleted(task));
  draft.setDesired(surplus, TaskState.SHUTDOWN);
}

/**
 * Records the end of a scheduled job's run, after which nothing starts until the next one. `isTried`
 * says whether each of `slots` has a task. A task on a lost node does not hold up the schedule.
 */
export function finishRun(draft: Draft, isTried: boolean, slots: Slot[] = draft.slots()): void {
  const { service, info } = draft;
  if (!isTried || !isScheduled(service) || service.jobStatus === undefined) return;
  const attempts = slots.map((slot) => attemptsOf(draft, slot));
  const tried = attempts.filter((tasks) => tasks.length > 0);
  const open = tried.filter((tasks) => !tasks.some(isCompleted));
  const mayComplete = (task: Task): boolean =>
    isActive(task) && (task.nodeId === '' || !isLost(info.nodeOf(task.nodeId)));
  if (open.some((tasks) => tasks.some(mayComplete))) return;
  const counts = { completedTasks: tried.length - open.length, failedTasks: open.length };
  draft.patchService({ jobStatus: finishedJobStatus(service.jobStatus, counts, info.nowMs) });
}
