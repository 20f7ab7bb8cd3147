/** What the tasks of a service say about it. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { TaskJson } from '#services/shared/api-types/cluster';
import { hasEnded, hasFailed, isJob, slotOf } from '#services/workflows/deploy/wait/convergence';
import { isParked, replicasOf } from './parking.ts';
import type { Member } from './view.ts';

/** A replica whose tasks have ended this often may be broken, even if one runs right now. */
export const flappingEndsMin = 2;
/** Both systems replace a failed task at once. This allows for the clocks of two nodes. */
const replacementMs = 10_000;
const unassignedStates = ['new', 'allocated', 'pending'];

export function isWanted({ DesiredState }: TaskJson): boolean {
  return DesiredState !== 'shutdown' && DesiredState !== 'remove';
}

export function isAssigned({ Status }: TaskJson): boolean {
  return !unassignedStates.includes(Status.State);
}

/** Whether the task has a container that runs, or could still get one. */
export function isLive(task: TaskJson): boolean {
  if (hasEnded(task)) return false;
  return isAssigned(task) || (isWanted(task) && !isParked(task.Spec));
}

/** A task with a health check reaches this state only when it is healthy. */
export function runs(task: TaskJson): boolean {
  return task.Status.State === 'running' && isWanted(task);
}

export function isCompleted({ Status }: TaskJson): boolean {
  return Status.State === 'complete';
}

/** For a job, only the tasks of its current run. */
function currentTasks({ service, tasks }: Member): readonly TaskJson[] {
  const run = service.JobStatus?.JobIteration.Index ?? 0;
  return tasks.filter(({ JobIteration }) => !isJob(service) || (JobIteration?.Index ?? 0) === run);
}

/** The tasks of each replica, the newest first. */
export function slotsOf(member: Member): TaskJson[][] {
  const newestFirst = currentTasks(member).toSorted(
    (a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt),
  );
  return [...Map.groupBy(newestFirst, (task) => slotOf(member.service, task)).values()];
}

function mayComplete({ service }: Member): boolean {
  return (service.Spec.TaskTemplate.RestartPolicy?.Condition ?? 'any') !== 'any';
}

/** Whether the service has done its work, so that Docker starts no task unless it is updated. */
export function isFinished(member: Member): boolean {
  if (member.tasks.some(isLive)) return false;
  if (isJob(member.service)) return true;
  const slots = slotsOf(member);
  const isWhole = slots.length >= Math.max(1, replicasOf(member.service.Spec) ?? 0);
  return mayComplete(member) && isWhole && slots.every(([last]) => last && isCompleted(last));
}

/** The tasks of a replica that have the spec of this one. Failures of other specs say nothing. */
export function attemptsOf(task: TaskJson, slot: readonly TaskJson[]): TaskJson[] {
  return slot.filter(({ Spec }) => isDeepStrictEqual(Spec, task.Spec));
}

/** The number of replicas that run. */
export function runningCount(member: Member): number {
  return isJob(member.service) ? 0 : slotsOf(member).filter((slot) => slot.some(runs)).length;
}

/** The number of replicas that run, or have completed and are not restarted. */
export function arrivedCount(member: Member): number {
  const isDone = ([last]: readonly TaskJson[]): boolean =>
    mayComplete(member) && last !== undefined && isCompleted(last);
  return slotsOf(member).filter((slot) => slot.some(runs) || isDone(slot)).length;
}

/** Whether a replica that has not failed with its present spec is on its way. */
export function isStarting(member: Member): boolean {
  const starts = (task: TaskJson): boolean =>
    isLive(task) && isWanted(task) && !runs(task) && !task.Status.Err;
  return slotsOf(member).some((slot) =>
    slot.some((task) => starts(task) && !attemptsOf(task, slot).some(hasFailed)),
  );
}

/** Whether a job is making progress. One that only fails, or fits on no node, is not. */
export function isWorking(member: Member): boolean {
  if (!isJob(member.service)) return false;
  const works = (slot: readonly TaskJson[]): boolean =>
    slot.some(runs) && slot.filter(hasFailed).length < flappingEndsMin;
  return isStarting(member) || slotsOf(member).some(works);
}

function errorOf([newest, previous]: readonly TaskJson[]): string {
  if (newest?.Status.Err) return newest.Status.Err;
  if (newest === undefined || previous === undefined) return '';
  // What kept a task from getting a container is over once its successor has one.
  if (newest.Status.State === 'starting' && previous.Status.State === 'rejected') return '';
  const gapMs = Date.parse(newest.CreatedAt) - Date.parse(previous.Status.Timestamp);
  return gapMs < replacementMs ? (previous.Status.Err ?? '') : '';
}

/** Why a replica does not run, by its newest task or the one that this has replaced. May be empty. */
export function lastError(member: Member): string {
  const slots = slotsOf(member).filter((slot) => !slot.some(runs));
  const isUnderWay = slots.some(([newest]) => newest?.Status.State === 'starting');
  const waiting = isUnderWay ? 'a task is starting or awaits its health check' : '';
  return slots.map(errorOf).find(Boolean) ?? waiting;
}
