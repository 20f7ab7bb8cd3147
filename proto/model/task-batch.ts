/** Limits how many tasks one transaction writes. */
import { Task } from '#proto/gen/swarm';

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
