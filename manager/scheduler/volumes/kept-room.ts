/**
 * Keeps the reservations and host ports of tasks that an operation on volumes has stopped. Otherwise
 * a waiting task would take them, and the replica could not start again beside its data.
 */
import { type Task, TaskState } from '#proto/gen/swarm';
import { hostPortsOf, reservationsOf } from '../node-info.ts';
import type { NodeSet } from '../node-set.ts';
import type { Homes } from './homes.ts';

export function keepsRoom(task: Task, homes: Homes): boolean {
  const needsRoom = reservationsOf(task) !== undefined || hostPortsOf(task).length > 0;
  return needsRoom && homes.isInterrupted(task);
}

/** Runs `plan` while each of the tasks that an operation holds counts on both of its nodes. */
export function withKeptRoom<T>(
  tasks: readonly Task[],
  nodes: NodeSet,
  homes: Homes,
  plan: () => T,
): T {
  const kept = tasks.flatMap((task) => {
    // As a task that is being stopped, it takes room but does not count for spreading.
    const standIn = { ...task, id: `${task.id}/kept`, desiredState: TaskState.SHUTDOWN };
    return homes
      .recordOf(task)
      .places.flatMap(({ nodeId, name }) => homes.holds?.resting(nodeId, name) ?? [])
      .flatMap(({ fromNodeId, toNodeId }) => [fromNodeId, toNodeId])
      .map((id) => ({ info: nodes.get(id), standIn }));
  });
  for (const { info, standIn } of kept) info?.set(standIn);
  try {
    return plan();
  } finally {
    for (const { info, standIn } of kept) info?.delete(standIn.id);
  }
}
