/** Recognizes an update that is stuck because it starts new tasks first, on a full network. */
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { isRunning, isWanted } from '#model/base/task-state';
import type { Task } from '#proto/gen/swarm';

/** Whether the task would get an address if the running task of its slot stopped first. */
export function lacksAddressOfOldTask(view: ReadTx, task: Task, fullNetworkId: string): boolean {
  // The new task of a stop-first update has a replacement, and its old task stops by itself.
  if (fullNetworkId === '' || task.serviceId === '' || task.replacement !== undefined) return false;
  const { serviceId, slot, nodeId } = task;
  const near =
    slot === 0
      ? view.task.where('node', nodeId)
      : view.task.where('slot', slotKey(serviceId, slot));
  return near
    .filter((old) => old.serviceId === serviceId && isWanted(old) && isRunning(old))
    .some(({ networks }) => networks.some(({ network }) => network?.id === fullNetworkId));
}
