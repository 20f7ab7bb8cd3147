/**
 * The check that tells whether a running task can be relied on. Its node reports the task as RUNNING
 * with an error until the check passes, so the result is stored with the task.
 */
import type { ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { checkOf, validateCheck } from './checks.ts';
import { readStored } from './settings/read.ts';
import { settings } from './settings/table.ts';
import { isRunning } from './task-state.ts';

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

/** Throws `invalid_argument`. */
export function validateReadyCheck(spec: ServiceSpec): void {
  validateCheck('ready', spec);
}
