/** Tells what has become of a task whose node is down. Pure. */
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { isCanary, isSideBySide } from '#model/release/release';
import { hasLocalData } from '#model/volumes/folders';
import { type Task, TaskState } from '#proto/gen/swarm';

/**
 * - `awaited`: the task runs on if its node returns.
 * - `given up`: it is stopped if its node returns. Until then it may serve its open connections.
 * - `fenced`: its replacement has another copy of its data, so what it writes now is lost.
 */
export type Fate = 'awaited' | 'given up' | 'fenced';

export function fateOf(view: ReadTx, task: Task): Fate {
  if (isActive(task.desiredState)) return 'awaited';
  if (!isReplaced(view, task)) return task.isLost ? 'awaited' : 'given up';
  return hasLocalData(task, view.service.get(task.serviceId)?.spec) ? 'fenced' : 'given up';
}

/** The tasks whose fate may change with this one. */
export function retiredMatesOf(view: ReadTx, task: Task): Task[] {
  return matesOf(view, task).filter(
    (mate) => !isActive(mate.desiredState) && !isTerminal(observedState(mate)),
  );
}

/** Whether a later task of its slot runs on another node. */
export function isReplaced(view: ReadTx, task: Task): boolean {
  const service = view.service.get(task.serviceId);
  const sideOf = (each: Task): boolean =>
    service !== undefined && isSideBySide(service) && isCanary(service, each);
  return matesOf(view, task).some(
    (mate) =>
      isActive(mate.desiredState) &&
      observedState(mate) === TaskState.RUNNING &&
      compareCreation(task, mate) < 0 &&
      sideOf(mate) === sideOf(task),
  );
}

/** The tasks of the same slot on other nodes. Tasks of global services have no slot. */
function matesOf(view: ReadTx, { serviceId, slot, nodeId }: Task): Task[] {
  if (slot === 0) return [];
  return view.task.where('slot', slotKey(serviceId, slot)).filter((it) => it.nodeId !== nodeId);
}
