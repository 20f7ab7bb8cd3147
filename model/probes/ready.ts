/**
 * The check that tells whether a running task can be relied on. Its node reports the task as RUNNING
 * with an error until the check passes, so the result is stored with the task.
 */
import type { ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { isRunning } from '../base/task-state.ts';
import { stopGraceMs } from '../service/defaults.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { checkOf, validateCheck } from './common.ts';

/** Leaves a health check 90 of the 120 seconds in which a member that hangs should restart. */
const unhealthyGraceMsMax = 30_000;

export function hasReadyCheck(spec: TaskSpec | undefined): boolean {
  return checkOf('ready', spec) !== undefined;
}

/** Whether the task runs, but fails its ready check or has not passed it since its start. */
export function isUnready(task: Task): boolean {
  return isRunning(task) && task.status?.err !== '' && hasReadyCheck(task.spec);
}

/** Whether the task runs, and passes its ready check if it has one. */
export function runsReady(task: Task): boolean {
  return isRunning(task) && !isUnready(task);
}

export function readyTimeoutMsOf(spec: ServiceSpec | undefined): number {
  return readStored(spec?.annotations?.labels, settings.readyTimeout);
}

/**
 * The stop grace period after a failed health check. Beside a ready check, that failure means that
 * the program hangs, so it would use up a period of any length.
 */
export function unhealthyGraceMs(spec: TaskSpec | undefined): number {
  return Math.min(stopGraceMs(spec), hasReadyCheck(spec) ? unhealthyGraceMsMax : Infinity);
}

/** Throws `invalid_argument`. */
export function validateReadyCheck(spec: ServiceSpec): void {
  validateCheck('ready', spec);
}
