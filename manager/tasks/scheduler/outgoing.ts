/**
 * Spreads the new tasks of start-first updates as if the old ones had stopped. Otherwise the node of
 * an old task looks as busy as that of another replica, and two replicas can end on one node.
 */
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { isActive } from '#model/node/occupancy';
import type { Task } from '#proto/gen/swarm';
import type { NodeSet } from './node-set.ts';

/** Returns the ids of the tasks that have the slot of this one, and another revision. */
export type Outgoing = (task: Task) => readonly string[];

/** Valid as long as the view. */
export function readOutgoing(view: ReadTx): Outgoing {
  return ({ serviceId, slot, specVersion }) => {
    if (slot === 0 || view.service.get(serviceId)?.updateStatus === undefined) return [];
    return view.task
      .where('slot', slotKey(serviceId, slot))
      .filter((other) => other.specVersion?.index !== specVersion?.index)
      .map(({ id }) => id);
  };
}

/**
 * Runs `plan` while the old tasks do not count for spreading. They keep their resources, their ports
 * and their place in a limit of replicas. They also stay active, because a new task waits for a
 * stopping one that has its volumes, and nothing stops these before the new one runs.
 */
export function withoutOutgoing<T>(
  tasks: readonly Task[],
  nodes: NodeSet,
  outgoing: Outgoing,
  plan: () => T,
): T {
  const olds = tasks
    .flatMap((task) => outgoing(task).flatMap((id) => nodes.task(id) ?? []))
    .filter(isActive);
  for (const old of olds) nodes.setTask(old, true);
  const result = plan();
  for (const old of olds) nodes.setTask(old);
  return result;
}
