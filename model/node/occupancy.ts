/** Says which tasks count for the node to which they are assigned. */
import { type Task, TaskState } from '#proto/gen/swarm';

/**
 * A task occupies its node from its assignment until its end is observed. A pending task that was
 * created for a node (global services) does not: it must not keep other tasks out while it does not
 * fit.
 */
export function occupies(task: Task): boolean {
  const state = task.status?.state ?? TaskState.NEW;
  return task.nodeId !== '' && state >= TaskState.ASSIGNED && state <= TaskState.RUNNING;
}

/** Only active tasks count for spreading: those that should run, not those that are stopping. */
export function isActive(task: Task): boolean {
  return occupies(task) && task.desiredState <= TaskState.COMPLETE;
}
