/** Limits how many tasks one transaction writes. */

import { timestampOfMs } from '#model/base/time';
import { Task, TaskState, TaskStatus } from '#proto/gen/swarm';

/** Two thirds of a log entry, because stored tasks are slightly larger and not alone in it. */
const taskBytesPerEntryMax = 1024 * 1024;

/** Returns the first tasks that fit into one log entry together, but at least one. */
export function tasksThatFit(tasks: readonly Task[]): readonly Task[] {
  let bytes = 0;
  const end = tasks.findIndex((task, index) => {
    bytes += Task.encode(task).length;
    return index > 0 && bytes > taskBytesPerEntryMax;
  });
  return end === -1 ? tasks : tasks.slice(0, end);
}

/** Orphans as many of the tasks as fit into one transaction. Returns whether some are left. */
export function orphan(
  tx: { update(table: 'task', task: Task): Task },
  tasks: readonly Task[],
  message: string,
  nowMs: number,
): boolean {
  const fitting = tasksThatFit(tasks);
  for (const task of fitting) {
    const status = {
      ...(task.status ?? TaskStatus.create()),
      state: TaskState.ORPHANED,
      timestamp: timestampOfMs(nowMs),
      message,
    };
    tx.update('task', { ...task, status });
  }
  return tasks.length > fitting.length;
}
