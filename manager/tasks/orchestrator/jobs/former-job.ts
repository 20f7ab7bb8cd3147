/** The part of a plan for an ordinary service that has been a job: a migration may change its form. */

import { stopGraceMs } from '#model/service/defaults';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { stopWaitMs } from '../limits.ts';
import { createdAtMs, mayStillRun, specVersionOf } from '../task.ts';
import { waitFor } from '../update/status.ts';

function isOfJob({ jobIteration }: Task): boolean {
  return jobIteration !== undefined;
}

/** Removes the tasks of the job and all older ones, so that the service starts like a new one. */
export function removeTasksOfJob(draft: Draft): void {
  const { service, info } = draft;
  if (!info.tasks.some((task) => isOfJob(task) && task.desiredState < TaskState.REMOVE)) return;
  draft.spanSlots();
  for (const { tasks } of draft.slots()) {
    draft.remove(tasks.filter((task) => specVersionOf(task) !== specVersionOf(service)));
  }
}

/** A job numbers its slots from 0, so a new task would not wait for the one that it follows. */
export function awaitEndOfJob(draft: Draft): void {
  const { tasks, nodeOf, nowMs, leadsSinceMs } = draft.info;
  const stopping = tasks.filter((task) => isOfJob(task) && mayStillRun(task, nodeOf, nowMs));
  if (stopping.length === 0 || draft.waitReason !== undefined) return;
  draft.spanSlots();
  const next = tasks.find((task) => !isOfJob(task) && task.desiredState < TaskState.SHUTDOWN);
  const sinceMs = Math.max(leadsSinceMs, next === undefined ? nowMs : createdAtMs(next, nowMs));
  const untilMs = sinceMs + Math.max(stopWaitMs, ...stopping.map(({ spec }) => stopGraceMs(spec)));
  if (untilMs <= nowMs) return;
  draft.wakeAt(untilMs);
  draft.deferStarts(waitFor('the tasks of the job to stop'));
}
