/** Decides from successive looks at a service what else a waiting command should read. Pure. */
import { realRunMsMin } from '#model/reasons/advice';
import type { TaskJson } from '#services/shared/api-types/cluster';
import { hasEnded, isGlobal, isJob, slotOf } from './convergence.ts';
import { failureText, isFailure, withoutIds } from './failures.ts';
import type { Observation } from './observe.ts';
import type { Goal } from './verdict.ts';

/** A failure is reported once for each error, but a health check may print a new text each time. */
const errorsMax = 3;
/** A job may have thousands of tasks, or repeat one for ever. */
export const followedTasksMax = 5;
/** A new task may fit on no node for a moment, until the old one has stopped. */
const unplacedMsMin = 2_000;
/** The time that nodes give a program to open its ports. */
const startUpMs = 5_000;

export type Clue =
  /** The task of a job has started. */
  | { readonly kind: 'job'; readonly task: TaskJson }
  /** So has the first one whose output is not shown. */
  | { readonly kind: 'more jobs' }
  | { readonly kind: 'failure'; readonly task: TaskJson }
  | { readonly kind: 'unplaced' }
  /** The tasks should listen on their published ports by now. */
  | { readonly kind: 'ports' };

function isUnplaced({ service, tasks }: Observation): boolean {
  if (tasks.length === 0) return isGlobal(service);
  return tasks.some(
    ({ Status, DesiredState, HadNoPlace }) =>
      !HadNoPlace &&
      ['new', 'pending'].includes(Status.State) &&
      Boolean(Status.Err) &&
      !['shutdown', 'remove'].includes(DesiredState),
  );
}

/** Whether the failure of a task is from before the last update, or its replica has recovered. */
function isPast({ service, tasks }: Observation, task: TaskJson): boolean {
  if (Date.parse(task.CreatedAt) < Date.parse(service.UpdateStatus?.StartedAt ?? '')) return true;
  return tasks.some(
    (other) =>
      other.CreatedAt > task.CreatedAt &&
      slotOf(service, other) === slotOf(service, task) &&
      (other.Status.State === 'running' || hasEnded(other)),
  );
}

export class Clues {
  readonly #goal: Goal;
  /** Whether each task had ended at the last look; undefined before the first. */
  #hadEnded: ReadonlyMap<string, boolean> | undefined;
  readonly #errors = new Set<string>();
  readonly #jobTasks = new Set<string>();
  /** When the condition of a clue began to hold; infinite once the clue was given. */
  readonly #sinceMs = new Map<'unplaced' | 'ports', number>();

  constructor(goal: Goal) {
    this.#goal = goal;
  }

  next(seen: Observation, isDone: boolean, nowMs: number): Clue[] {
    const { service, tasks } = seen;
    // Between two runs of a schedule, the tasks are those of an earlier run.
    if (service.JobStatus?.Schedule !== undefined && this.#goal.startsRun !== true) return [];
    const clues = [
      ...(isJob(service) ? this.#ofJob(tasks) : this.#ofPorts(seen, isDone, nowMs)),
      ...this.#ofFailures(seen),
      ...this.#once('unplaced', !isDone && isUnplaced(seen), unplacedMsMin, nowMs),
    ];
    this.#hadEnded = new Map(tasks.map((task) => [task.ID, hasEnded(task)]));
    return clues;
  }

  #ofJob(tasks: readonly TaskJson[]): Clue[] {
    const isOld = (task: TaskJson): boolean =>
      this.#hadEnded?.get(task.ID) ??
      (this.#hadEnded === undefined && this.#goal.isUnchanged === true && hasEnded(task));
    const clues: Clue[] = [];
    for (const task of tasks) {
      if (this.#jobTasks.size > followedTasksMax) break;
      const hasStarted = ['running', 'complete', 'failed'].includes(task.Status.State);
      if (!hasStarted || this.#jobTasks.has(task.ID) || isOld(task)) continue;
      this.#jobTasks.add(task.ID);
      const isFollowed = this.#jobTasks.size <= followedTasksMax;
      clues.push(isFollowed ? { kind: 'job', task } : { kind: 'more jobs' });
    }
    return clues;
  }

  #ofFailures(seen: Observation): Clue[] {
    const clues: Clue[] = [];
    for (const task of seen.tasks) {
      if (this.#errors.size === errorsMax) break;
      const hadEnded = this.#hadEnded?.get(task.ID);
      if (hadEnded || task.DesiredState === 'remove' || !isFailure(seen.service, task)) continue;
      // A worker with a time limit may end while the command waits for other services.
      if (task.Status.State === 'complete' && (task.Status.RanForMs ?? 0) >= realRunMsMin) continue;
      const error = withoutIds(failureText(task));
      if (this.#errors.has(error) || (hadEnded === undefined && isPast(seen, task))) continue;
      this.#errors.add(error);
      clues.push({ kind: 'failure', task });
    }
    return clues;
  }

  #ofPorts({ service, tasks }: Observation, isDone: boolean, nowMs: number): Clue[] {
    const ports = service.Spec.EndpointSpec?.Ports ?? [];
    if (!ports.some(({ Protocol = 'tcp' }) => Protocol === 'tcp')) return [];
    const isHolding = service.ReleaseStatus?.State === 'holding';
    const runs = tasks.some(
      ({ Status, ReleaseRole }) =>
        Status.State === 'running' && (!isHolding || ReleaseRole === 'canary'),
    );
    return this.#once('ports', runs, isDone ? 0 : startUpMs, nowMs);
  }

  /** Gives the clue once, when its condition has held for `afterMs`. */
  #once(kind: 'unplaced' | 'ports', holds: boolean, afterMs: number, nowMs: number): Clue[] {
    const sinceMs = this.#sinceMs.get(kind) ?? nowMs;
    if (sinceMs === Infinity) return [];
    const isDue = holds && nowMs - sinceMs >= afterMs;
    if (holds) this.#sinceMs.set(kind, isDue ? Infinity : sinceMs);
    else this.#sinceMs.delete(kind);
    return isDue ? [{ kind }] : [];
  }
}
