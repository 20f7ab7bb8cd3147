/**
 * Keeps the room of a replica that will return to its data. Otherwise a waiting task would take the
 * reservations, the host ports or the place in a limit of replicas, and the replica could not start.
 */
import type { Homes } from '#manager/state/places/homes';
import { isActive } from '#model/node/occupancy';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Decision } from '../decision.ts';
import { hostPortsOf, reservationsOf } from '../node-info.ts';
import type { NodeSet } from '../node-set.ts';

function needsRoom(task: Task): boolean {
  return reservationsOf(task) !== undefined || hostPortsOf(task).length > 0;
}

export function keepsRoom(task: Task, homes: Homes): boolean {
  return needsRoom(task) && homes.isInterrupted(task);
}

/**
 * Returns a copy of `task` for each other replica that holds no room beside its data: one of the
 * `group` that waits, and one that still runs a version without volumes. The copies are READY, so
 * they do not wait for a stopping task.
 */
export function standInsBeside(
  task: Task,
  group: readonly Task[],
  decisions: readonly Decision[],
  nodes: NodeSet,
): Task[] {
  if (!needsRoom(task) && !task.spec?.placement?.maxReplicas) return [];
  const placed = [...nodes.all()]
    .filter((info) => info.replicasOf(task.serviceId) > 0)
    .flatMap((info) => [...info.tasks()])
    .filter((other) => other.serviceId === task.serviceId && isActive(other));
  const slots = new Set(placed.map(({ slot }) => slot));
  for (const other of placed) if (nodeBoundSources(other.spec).length > 0) slots.delete(other.slot);
  for (const { slot } of group) slots.delete(slot);
  for (const made of decisions) if (made.kind === 'explain') slots.add(made.task.slot);
  const desiredState = TaskState.READY;
  return [...slots].map((slot) => ({ ...task, id: `${task.id}/${slot}`, slot, desiredState }));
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
      .places.flatMap(({ nodeId, name }) => homes.blocked?.resting(nodeId, name) ?? [])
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
