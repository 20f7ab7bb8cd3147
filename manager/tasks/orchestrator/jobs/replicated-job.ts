/**
 * Plans a replicated job: as many slots as completions are wanted, of which at most `MaxConcurrent`
 * run at the same time. Slot numbers start at 0, because the docker client counts from there.
 */
import { must } from '#lib/assert';
import { msOfTimestamp } from '#model/base/time';
import { isBetweenRuns } from '#model/schedule/status';
import { stopGraceMs } from '#model/service/defaults';
import { isOfIteration } from '#model/service/iteration';
import { type ReplicatedJob, type Task, TaskState } from '#proto/gen/swarm';
import { checkDependencies, replacePreparedTasks } from '../depends-on/plan.ts';
import { Draft } from '../draft.ts';
import { stopWaitMs } from '../limits.ts';
import type { Plan, PlanInput } from '../plan.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { startPreparedTasks } from '../restart/restart.ts';
import { isActive, mayStillRun } from '../task.ts';
import {
  attemptsOf,
  finishRun,
  isCompleted,
  restartSlot,
  stopEarlierIterations,
} from './iteration.ts';

export function planReplicatedJob(info: PlanInput): Plan {
  const draft = new Draft(info, 'by-number');
  const job = must(info.service.spec?.replicatedJob, 'the service is a replicated job');
  stopEarlierIterations(draft);
  removeSurplusSlots(draft, job);
  if (isBetweenRuns(info.service)) return draft.finish();
  checkDependencies(draft);
  for (const { key } of draft.slots()) restartSlot(draft, key, true);
  fillSlots(draft, job);
  const keys = draft.slots().map(({ key }) => key);
  replacePreparedTasks(draft, keys);
  for (const key of keys) startPreparedTasks(draft, key);
  const wanted = draft.slots().filter(({ key }) => key.slot < job.totalCompletions);
  const tried = wanted.filter((slot) => attemptsOf(draft, slot).length > 0);
  finishRun(draft, job.maxConcurrent === 0 || tried.length >= job.totalCompletions, wanted);
  return draft.finish();
}

/**
 * Removes the slots above the wanted completions. A completed task stays until its run has ended:
 * a scheduled job can be scaled up again within a run, and must not repeat that slot.
 */
function removeSurplusSlots(draft: Draft, { totalCompletions }: ReplicatedJob): void {
  const { service } = draft;
  const mustStay = (task: Task): boolean =>
    isCompleted(task) && isOfIteration(service, task) && !isBetweenRuns(service);
  for (const { key, tasks } of draft.slots()) {
    if (key.slot < totalCompletions) continue;
    draft.remove(tasks.filter((task) => !mustStay(task)));
  }
}

/** Starts slots that this iteration has not tried yet, those with the lowest numbers first. */
function fillSlots(draft: Draft, { maxConcurrent, totalCompletions }: ReplicatedJob): void {
  const busy = new Set<number>();
  const tried = new Set<number>();
  for (const slot of draft.slots()) {
    if (slot.tasks.some((task) => isBusy(draft, task))) busy.add(slot.key.slot);
    if (attemptsOf(draft, slot).length > 0) tried.add(slot.key.slot);
  }
  for (let number = 0; number < totalCompletions; number++) {
    // A task in a busy slot is held until its predecessor has stopped, so it takes no further place.
    const busyAfter = busy.has(number) ? busy.size : busy.size + 1;
    if (tried.has(number) || busyAfter > maxConcurrent) continue;
    busy.add(number);
    const key = { slot: number, nodeId: '' };
    const desired = firstDesiredState(draft.slotAt(key), draft.info, 0);
    draft.replace([], TaskState.REMOVE, key, desired);
  }
}

/** Whether the task counts towards `MaxConcurrent`: it should run, or is still stopping. */
function isBusy(draft: Draft, task: Task): boolean {
  if (isActive(task)) return !isCompleted(task);
  const { nodeOf, nowMs, leadsSinceMs } = draft.info;
  if (!mayStillRun(task, nodeOf, nowMs)) return false;
  if (isOfIteration(draft.service, task)) return true;
  // As in other services, a container that cannot be stopped does not block its successors.
  const startMs = msOfTimestamp(draft.service.jobStatus?.lastExecution);
  const limitMs = Math.max(startMs, leadsSinceMs) + Math.max(stopWaitMs, stopGraceMs(task.spec));
  if (limitMs > nowMs) draft.wakeAt(limitMs);
  return limitMs > nowMs;
}
