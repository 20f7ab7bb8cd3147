/**
 * The restart policy: decides whether an ended task is replaced. The decision depends only on the
 * stored tasks, so a new leader reaches the same one.
 */

import { observedState } from '#model/base/task-state';
import { restartPolicyOf } from '#model/service/defaults';
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import type { Slot } from '../slot.ts';
import { createdAtMs, endedByItself, hasEnded, reportedAtMs, specVersionOf } from '../task.ts';

/** Whether a successful exit completes the task. */
export function mayComplete(task: Task): boolean {
  return restartPolicyOf(task.spec).condition !== RestartPolicyRestartCondition.ANY;
}

/** Whether another task must follow `task`, which is the slot's newest or a failed one. */
export function shouldRestart(task: Task, slot: Slot, nowMs: number): boolean {
  const { condition, maxAttempts } = restartPolicyOf(task.spec);
  if (condition === RestartPolicyRestartCondition.NONE) return false;
  if (
    condition === RestartPolicyRestartCondition.ON_FAILURE &&
    observedState(task) === TaskState.COMPLETE
  ) {
    return false;
  }
  // Attempts limit crash loops. A task that was stopped or lost its node does not count.
  if (maxAttempts === 0 || !endedByItself(task)) return true;
  return countRestarts(task, slot, nowMs) < maxAttempts;
}

/**
 * Counts the restarts of the task's revision within the policy's window, for a job those of its
 * iteration. A task is a restart if its predecessor is one of them and ended by itself. The reaper
 * keeps enough tasks for this.
 */
function countRestarts(task: Task, slot: Slot, nowMs: number): number {
  const version = specVersionOf(task);
  const iteration = task.jobIteration?.index;
  const tasks = slot.tasks.filter(
    (other) => specVersionOf(other) === version && other.jobIteration?.index === iteration,
  );
  const restarts = tasks
    .filter((_, index) => {
      const before = tasks[index - 1];
      return before !== undefined && endedByItself(before);
    })
    .map((other) => createdAtMs(other, nowMs));
  const { windowMs } = restartPolicyOf(task.spec);
  if (windowMs === 0) return restarts.length;
  const endMs = hasEnded(task) ? reportedAtMs(task) : nowMs;
  return restarts.filter((at) => at >= endMs - windowMs && at <= endMs).length;
}
