/** Tells a service that has done its work, such as a migration, from one that lacks tasks. */
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import { observedState } from '../base/task-state.ts';
import { restartPolicyOf } from './defaults.ts';

/** Whether the task has exited with 0, and its restart policy asks for no other. */
export function hasFinishedWork(task: Task): boolean {
  if (observedState(task) !== TaskState.COMPLETE) return false;
  return restartPolicyOf(task.spec).condition !== RestartPolicyRestartCondition.ANY;
}
