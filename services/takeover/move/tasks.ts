/** What the tasks of a service say about it. Pure. */
import { groupBy } from '#lib/collections';
import type { TaskJson } from '#services/api-types/cluster';
import { hasEnded, hasFailed, isJob, slotOf } from '#services/cli/output/convergence';
import { isParked, replicasOf } from './parking.ts';
import type { Member } from './view.ts';

/** A replica that ended this often within `flappingMs` is broken, even if it runs right now. */
const flappingEndsMin = 2;
const flappingMs = 5 * 60_000;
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
  return [...groupBy(newestFirst, (task) => slotOf(member.service, task)).values()];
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

function isFlapping(slot: readonly TaskJson[], nowMs: number): boolean {
  const ends = slot.filter((task) => hasFailed(task) || isCompleted(task));
  const recent = ends.filter(({ Status }) => nowMs - Date.parse(Status.Timestamp) < flappingMs);
  return recent.length >= flappingEndsMin;
}

/** The number of replicas that run and do not keep failing. */
export function steadyCount(member: Member, nowMs: number): number {
  if (isJob(member.service)) return 0;
  return slotsOf(member).filter((slot) => slot.some(runs) && !isFlapping(slot, nowMs)).length;
}

/** The number of replicas that run, or have completed and are not restarted. */
export function arrivedCount(member: Member): number {
  const isDone = ([last]: readonly TaskJson[]): boolean =>
    mayComplete(member) && last !== undefined && isCompleted(last);
  return slotsOf(member).filter((slot) => slot.some(runs) || isDone(slot)).length;
}

/** Whether a replica that has not failed before is on its way. */
export function isStarting(member: Member): boolean {
  const starts = (task: TaskJson): boolean =>
    isLive(task) && isWanted(task) && !runs(task) && !task.Status.Err;
  return slotsOf(member).some((slot) => slot.some(starts) && !slot.some(hasFailed));
}

/** Whether a job is making progress. One that only fails, or fits on no node, is not. */
export function isWorking(member: Member): boolean {
  if (!isJob(member.service)) return false;
  const works = (slot: readonly TaskJson[]): boolean =>
    slot.some(runs) && slot.filter(hasFailed).length < flappingEndsMin;
  return isStarting(member) || slotsOf(member).some(works);
}

/** The newest error of a task, or an empty text. */
export function lastError(member: Member): string {
  const errors = slotsOf(member).flatMap((slot) => (slot.some(runs) ? [] : slot));
  return errors.find(({ Status }) => Status.Err)?.Status.Err ?? '';
}
