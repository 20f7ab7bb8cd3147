/** Tells which replicas have no place, and which of those an update and a command may pass. */
import { type Task, TaskVacancy } from '#proto/gen/swarm';
import { isRunning, isWanted } from '../base/task-state.ts';
import type { ReasonCode } from '../reasons/sentences.ts';
import { reasonOf } from '../reasons/task.ts';

const placeCodes: ReadonlySet<ReasonCode | undefined> = new Set<ReasonCode>([
  'no-address',
  'no-node',
  'node-unfit',
  'volume-away',
  'volume-in-operation',
  'volume-in-use',
]);

/** Whether the task should run, and waits for a node, for its data or for an address. */
export function hasNoPlace(task: Task): boolean {
  return isWanted(task) && !isRunning(task) && placeCodes.has(reasonOf(task)?.code);
}

/** Whether the task has no place, and no update has taken one from its replica. */
export function isPassed(task: Task): boolean {
  return task.vacancy !== TaskVacancy.NONE && hasNoPlace(task);
}

/** Like `isPassed`, but false for a replica that was added and has never had a place. */
export function hadNoPlace(task: Task): boolean {
  return task.vacancy === TaskVacancy.INHERITED && hasNoPlace(task);
}
