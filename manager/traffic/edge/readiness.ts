/** What the lists of routes and of their problems both need to know about tasks and nodes. */
import type { ReadTx } from '#manager/state/store/types';
import { yieldsToOthers } from '#manager/tasks/orchestrator/serving';
import type { Node, Task } from '#proto/gen/swarm';
import { servesRoutes } from '#proto/model/edge/edge-settings';
import { isDown } from '#proto/model/node/basics';
import { isServing } from '#proto/model/release/transitions';

export function isReady(view: ReadTx, task: Task): boolean {
  if (!isServing(task) || isDown(view.node.get(task.nodeId))) return false;
  return !yieldsToOthers(view, task);
}

export function servingNodes(view: ReadTx): Node[] {
  const [cluster] = view.cluster.all();
  return view.node.all().filter((node) => servesRoutes(node, cluster));
}
