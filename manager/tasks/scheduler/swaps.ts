/**
 * Finds stop-first updates that wait for each other, as when two services exchange their host ports. Each
 * new task needs the room of another one's old task, so none is prepared until an old task stops.
 */
import type { Homes } from '#manager/state/places/homes';
import { isActive } from '#model/node/occupancy';
import type { Reason } from '#model/reasons/sentences';
import { NodeStatusState, type Task } from '#proto/gen/swarm';
import { assignGenericResources } from './generic-resources.ts';
import { NodeInfo } from './node-info.ts';
import type { NodeSet } from './node-set.ts';
import { Pipeline } from './pipeline.ts';
import { volumesAllow } from './volumes/volume-plan.ts';

interface Waiter {
  readonly task: Task;
  readonly old: Task;
  readonly fits: (info: NodeInfo) => boolean;
}

/** The task that this one replaces, unless that has been told to stop. */
export function activeOldTask({ replacement }: Task, nodes: NodeSet): Task | undefined {
  const old = replacement && nodes.task(replacement.oldTaskId);
  return old && isActive(old) ? old : undefined;
}

/** Returns those of the tasks without a node that all fit once their old tasks have stopped. */
export function findSwaps(
  unplaced: readonly { readonly task: Task; readonly reason: Reason }[],
  nodes: NodeSet,
  { blocked }: Homes,
  holderOfSlot: (task: Task) => Task | undefined,
): ReadonlySet<Task> {
  let waiters = unplaced.flatMap(({ task, reason }): Waiter[] => {
    // A start-first task has no `replacement`, so its slot identifies the old task.
    const old = activeOldTask(task, nodes) ?? (reason.volume ? holderOfSlot(task) : undefined);
    if (old === undefined) return [];
    const pipeline = new Pipeline(task, { blocked });
    const fits = (info: NodeInfo): boolean =>
      (task.nodeId === '' || task.nodeId === info.id) &&
      volumesAllow(reason, info) &&
      pipeline.allows(info);
    // If the task fits without its own old one, it waits for something other than room.
    return nodesWithout([old], nodes).some(fits) ? [] : [{ task, old, fits }];
  });
  // An old task whose replacement fits nowhere will not stop, so the others cannot count on its room.
  for (;;) {
    const olds = waiters.map(({ old }) => old);
    const freed = nodesWithout(olds, nodes);
    const placed = waiters.filter((waiter) => takeRoom(waiter, freed));
    if (placed.length === waiters.length) return new Set(placed.map(({ task }) => task));
    waiters = placed;
  }
}

/** Copies of the ready nodes of these tasks, without them. */
function nodesWithout(tasks: readonly Task[], nodes: NodeSet): NodeInfo[] {
  const gone = new Set(tasks);
  return [...new Set(tasks.map(({ nodeId }) => nodes.get(nodeId)))].flatMap((info) => {
    if (info?.node.status?.state !== NodeStatusState.READY) return [];
    const copy = new NodeInfo(info.node, info.swarm);
    for (const task of info.tasks()) if (!gone.has(task)) copy.set(task);
    return [copy];
  });
}

function takeRoom({ task, fits }: Waiter, freed: readonly NodeInfo[]): boolean {
  const info = freed.find(fits);
  if (info === undefined) return false;
  const assignedGenericResources = assignGenericResources(info, task);
  info.set({ ...task, nodeId: info.id, assignedGenericResources });
  return true;
}
