/** What the lists of routes and of their problems both need to know about tasks and nodes. */
import type { ReadTx } from '#manager/store/types';
import { type Node, NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import { observedState } from '#proto/model/task-state';

export function hostnameOf({ id, description }: Node): string {
  return description?.hostname || id;
}

export function isDown(node: Node | undefined): boolean {
  return node?.status?.state === NodeStatusState.DOWN;
}

export function isReady(view: ReadTx, task: Task): boolean {
  const runs = observedState(task) === TaskState.RUNNING && task.desiredState === TaskState.RUNNING;
  return runs && !isDown(view.node.get(task.nodeId));
}
