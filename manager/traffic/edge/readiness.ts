/** What the lists of routes and of their problems both need to know about tasks and nodes. */

import { isServing } from '#manager/model/release-transitions';
import type { ReadTx } from '#manager/state/store/types';
import { yieldsToOthers } from '#manager/tasks/orchestrator/serving';
import { servesRoutes } from '#model/edge/edge-settings';
import { isDown } from '#model/node/basics';
import type { Node, Task } from '#proto/gen/swarm';

export function isReady(view: ReadTx, task: Task): boolean {
  if (!isServing(task) || isDown(view.node.get(task.nodeId))) return false;
  return !yieldsToOthers(view, task);
}

export function servingNodes(view: ReadTx): Node[] {
  const [cluster] = view.cluster.all();
  return view.node.all().filter((node) => servesRoutes(node, cluster));
}
