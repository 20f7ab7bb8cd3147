/** Says how a service stands at one moment, by its tasks. Pure; `watch.ts` adds what takes time. */

import type { ReasonCode } from '#model/reasons/sentences';
import { isDependency } from '#model/reasons/task';
import { lostExitCode } from '#model/service/runtimes';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import {
  awaitsPrimary,
  checkConvergence,
  checkJob,
  endedSlots,
  hadNoPlace,
  hasEnded,
  hasFailed,
  isJob,
  type JobProgress,
  slotOf,
} from './convergence.ts';
import { awaitedByUpdate, type Observation } from './observe.ts';
import { codeOf, updateReasonOf } from './reasons.ts';

/** Why a service does not run. */
export interface Problem {
  readonly what: string;
  /** The error of a task; may be empty. */
  readonly reason: string;
  /** What to do, as a sentence. */
  readonly advice?: string;
  /** The task whose failure is the cause. */
  readonly taskId?: string | undefined;
}

/** Splits a text about the service's failed update after the id of the task, if it has that. */
export function problemIn(service: ServiceJson, text: string): Problem {
  const taskId = updateReasonOf(service, text).FailedTaskID;
  if (!taskId || !text.includes(taskId)) return { what: text, reason: '' };
  const at = text.indexOf(`${taskId}: `);
  const end = at === -1 ? text.length : at + taskId.length;
  return { what: text.slice(0, end), reason: text.slice(end + ': '.length), taskId };
}

/**
 * Says why an update was rolled back. The managers' message names the failed task only until the
 * rollback has completed, which it does at once if the old tasks still run.
 */
export function rollbackProblem(
  { service, tasks, allTasks }: Observation,
  message: string,
): Problem {
  const named = problemIn(service, `service update rolled back: ${message}`);
  const current = new Set(tasks.map(({ ID }) => ID));
  // A Docker Engine names no task, but keeps the start of the update. A user's rollback has no cause.
  const { Reason, StartedAt = '' } = service.UpdateStatus ?? {};
  const isCause = ({ ID, CreatedAt }: TaskJson): boolean =>
    ID === Reason?.FailedTaskID || Date.parse(CreatedAt) >= Date.parse(StartedAt);
  const [newest] = allTasks
    .filter((task) => !current.has(task.ID) && hasFailed(task))
    .filter(isCause)
    .sort((a, b) => (a.CreatedAt < b.CreatedAt ? 1 : -1));
  if (named.taskId !== undefined || newest === undefined) return named;
  return { what: named.what, reason: newest.Status.Err ?? '', taskId: newest.ID };
}

export interface Standing {
  /** One line of progress. */
  readonly line: string;
  /** Tasks that run, or have completed and are not restarted. */
  readonly count: number;
  /** The tasks of the replicas that had no place before. The service is complete without them. */
  readonly passed: readonly TaskJson[];
  readonly isComplete: boolean;
  /** Whether a task is starting or a job is running, which may be what other services need. */
  readonly isBusy: boolean;
  /** What waits for the services that this one depends on. */
  readonly held: 'start' | 'update' | undefined;
  /** The managers will not overcome it without another request. */
  readonly deadEnd: Problem | undefined;
  /** It may go away, for example when a node joins. */
  readonly obstacle: Problem | undefined;
}

const noTasksText = 'waiting for tasks: no node takes any yet';
const startingStates = ['assigned', 'accepted', 'preparing', 'starting'];

/**
 * Whether the task may go on now. One that should be ready is placed and prepared, as in a stop-first
 * update, and then waits for a delay, a service or the old task.
 */
function isReleased({ DesiredState, Status: { State = '' } }: TaskJson): boolean {
  if (DesiredState === 'ready') return ['new', 'pending', 'preparing'].includes(State);
  return DesiredState === 'running' || DesiredState === 'complete';
}

/** Whether the task's error keeps it from starting. A note about its volumes does not. */
function isHindered(task: TaskJson): boolean {
  const code = codeOf(task);
  return code !== undefined && code !== 'without-data';
}

/**
 * Returns the reason of the newest task that should run, does not and gives one. A task that should
 * be ready is held back, and only an error says why.
 */
function reasonOf(tasks: readonly TaskJson[]): string {
  const waiting = tasks
    .filter((task) => !hadNoPlace(task))
    .filter((task) => isReleased(task) || task.DesiredState === 'ready')
    .filter(({ Status, Unready }) => Unready || !['running', 'complete'].includes(Status.State))
    .sort((a, b) => (a.CreatedAt < b.CreatedAt ? 1 : -1))
    .map((task) => task.Status.Err || (isReleased(task) ? task.Status.Message : '') || '');
  return waiting.find((reason) => reason !== '') ?? '';
}

/** Returns the error of the newest failed task whose successor waits for the restart delay. */
function restartReasonOf({ service, tasks }: Observation): string {
  const delayed = tasks.filter(({ DesiredState }) => DesiredState === 'ready');
  const slots = new Set(delayed.map((task) => slotOf(service, task)));
  const [newest] = tasks
    .filter((task) => hasFailed(task) && slots.has(slotOf(service, task)))
    .sort((a, b) => (a.CreatedAt < b.CreatedAt ? 1 : -1));
  return newest?.Status.Err ?? '';
}

/** A wait for other services, with the managers' text. */
interface Hold {
  readonly held: Standing['held'];
  readonly code: ReasonCode | undefined;
  readonly text: string;
}

function holdOf({ service, tasks }: Observation): Hold | undefined {
  const task = tasks.find((one) => one.DesiredState === 'ready' && isDependency(codeOf(one)));
  if (task !== undefined) return { held: 'start', code: codeOf(task), text: task.Status.Err ?? '' };
  const { WaitCode: code, Wait: text = '' } = updateReasonOf(service);
  return isDependency(code) ? { held: 'update', code, text } : undefined;
}

function nodesThat(
  { nodes }: Observation,
  applies: (node: Observation['nodes'][number]) => boolean,
): Set<string> {
  return new Set(nodes.filter(applies).map(({ ID }) => ID));
}

function obstacleOf(seen: Observation, hasNoTasks: boolean, hold?: Hold): Problem | undefined {
  const what = 'tasks cannot start';
  const isInVain = hold?.code === 'service-missing' || hold?.code === 'service-result-unknown';
  if (hold !== undefined) return isInVain ? { what, reason: hold.text } : undefined;
  if (hasNoTasks) return { what, reason: 'no node takes any' };
  const open = seen.tasks.filter((task) => !hasEnded(task) && !hadNoPlace(task));
  const blocked = open.find(
    (task) => isReleased(task) && task.Status.State !== 'running' && isHindered(task),
  );
  if (blocked !== undefined) return { what, reason: blocked.Status.Err ?? '' };
  const down = nodesThat(seen, ({ Status }) => Status.State === 'down');
  const lost = open.find(({ NodeID = '' }) => down.has(NodeID));
  const node = seen.nodes.find(({ ID }) => ID === lost?.NodeID);
  return node && { what, reason: `node ${node.Description.Hostname} is down` };
}

function notRestarted(
  failed: readonly TaskJson[],
  total: number | undefined,
  advice: string,
): Problem | undefined {
  const [first] = failed;
  if (first === undefined) return undefined;
  const what = `${failed.length} of ${total} tasks failed and are not restarted`;
  return { what, reason: first.Status.Err || first.Status.State, advice, taskId: first.ID };
}

type Counts = Pick<Standing, 'line' | 'count' | 'passed' | 'isComplete' | 'deadEnd'> & {
  readonly total: number | undefined;
};

function jobCounts({ service }: Observation, job: JobProgress, reason: string): Counts {
  const { running, completed, total, failed } = job;
  const text = `${completed} of ${total} tasks completed, ${running} running`;
  const line = running > 0 || reason === '' ? text : `${text} (${reason})`;
  const advice = `"shoal service run-now ${service.Spec.Name}" runs the job again`;
  return {
    line: total === undefined ? noTasksText : line,
    count: completed,
    passed: [],
    total,
    isComplete: job.isOver && failed.length === 0,
    deadEnd: notRestarted(failed, total, advice),
  };
}

/** In an update, the tasks of the former spec run, too, although `running` does not count them. */
function countText(
  running: number,
  desired: number | undefined,
  old: number,
  verb: 'run' | 'updated' | 'rolled back',
): string {
  if (old === 0 && desired === undefined) return noTasksText;
  if (old === 0) return `${running} of ${desired} tasks ${verb}`;
  const serving = old === 1 ? '1 old task runs' : `${old} old tasks run`;
  return `${running} of ${desired ?? old} tasks ${verb}, ${serving}`;
}

function serviceCounts(seen: Observation, reason: string): Counts {
  const { service, tasks, allTasks } = seen;
  const down = nodesThat(seen, ({ Status }) => Status.State === 'down');
  const { running, desired, passed, converged } = checkConvergence(service, tasks, down);
  const current = new Set(tasks.map(({ ID }) => ID));
  const old = allTasks.filter(
    ({ ID, Status, DesiredState, NodeID = '' }) =>
      !current.has(ID) &&
      Status.State === DesiredState &&
      DesiredState === 'running' &&
      !down.has(NodeID),
  );
  const state = service.UpdateStatus?.State;
  const isUpdating = (state === 'updating' || state === 'rollback_started') && !converged;
  const oldCount = awaitedByUpdate(service) === '' ? 0 : old.length;
  const change = state === 'rollback_started' ? 'rolled back' : 'updated';
  const text = countText(running, desired, oldCount, isUpdating || oldCount > 0 ? change : 'run');
  // An update replaces an ended task of an earlier spec, and a rollback any ended task.
  const isRestored = converged || state === 'rollback_started';
  const failed = isRestored ? [] : endedSlots(service, allTasks).filter((t) => current.has(t.ID));
  const advice = `"shoal service update --force ${service.Spec.Name}" starts them again`;
  return {
    line: converged || reason === '' ? text : `${text} (${reason})`,
    count: running,
    passed,
    total: desired,
    isComplete: converged,
    deadEnd: notRestarted(failed, desired, advice) ?? missingMemberOf(service),
  };
}

function missingMemberOf(service: ServiceJson): Problem | undefined {
  const { WaitCode, Wait: reason = '' } = updateReasonOf(service);
  return WaitCode === 'member-missing'
    ? { what: 'no further replica is stopped', reason }
    : undefined;
}

/** Set if the last task of a slot has completed, but may have failed. */
export function unknownResultOf({ service, tasks }: Observation): Problem | undefined {
  const open = new Set(
    tasks.filter((task) => !hasEnded(task)).map((task) => slotOf(service, task)),
  );
  const task = tasks.find(
    (one) => one.Status.ContainerStatus?.ExitCodeUnknown && !open.has(slotOf(service, one)),
  );
  const advice = 'Its output may tell. With --detach, a command does not wait for the result';
  return task && { what: 'it has ended, but may have failed', reason: lostExitCode, advice };
}

export function standingOf(seen: Observation): Standing {
  const { service, tasks } = seen;
  const reason = reasonOf(tasks) || awaitedByUpdate(seen.service) || restartReasonOf(seen);
  const job = isJob(service) ? checkJob(service, tasks) : undefined;
  const { total, deadEnd, ...counts } =
    job === undefined ? serviceCounts(seen, reason) : jobCounts(seen, job, reason);
  const hold = holdOf(seen);
  const isCycle = hold?.code === 'service-cycle';
  const isStarting = (task: TaskJson): boolean =>
    startingStates.includes(task.Status.State) && !isHindered(task);
  const isBusy = (job?.running ?? 0) > 0 || tasks.filter(isReleased).some(isStarting);
  const standing: Standing = {
    ...counts,
    isBusy,
    held: hold?.held,
    deadEnd: deadEnd ?? (isCycle ? { what: 'tasks cannot start', reason: hold.text } : undefined),
    obstacle: counts.isComplete || isBusy ? undefined : obstacleOf(seen, total === undefined, hold),
  };
  if (!counts.isComplete || !awaitsPrimary(service, tasks)) return standing;
  const obstacle = { what: 'it has no primary', reason: 'no task passes the primary check' };
  const line = `${counts.line} (waiting for a primary)`;
  return { ...standing, line, isComplete: false, obstacle };
}
