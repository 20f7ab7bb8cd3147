/** What the lists of routes and of their problems both need to know about tasks and nodes. */
import type { ReadTx } from '#manager/store/types';
import { type Task, TaskState } from '#proto/gen/swarm';
import { isDown } from '#proto/model/node/basics';
import { isPassedOver } from '#proto/model/primary';
import { observedState } from '#proto/model/task-state';

export function isReady(view: ReadTx, task: Task): boolean {
  const runs = observedState(task) === TaskState.RUNNING && task.desiredState === TaskState.RUNNING;
  if (!runs || isDown(view.node.get(task.nodeId))) return false;
  return !isPassedOver(view.service.get(task.serviceId), task);
}
