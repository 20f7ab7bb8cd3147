/**
 * Finds the services and nodes that a commit affects. This only saves work: most commits report
 * progress of tasks, which does not influence orchestrators.
 */
import { type Change, type Commit, type ReadTx, slotKey } from '#manager/store/types';
import { type Node, type Task, TaskState } from '#proto/gen/swarm';
import { deepEqual } from '#proto/model/equal';
import { waitsForNode } from '#proto/model/node/conditions';
import { isTerminal, observedState } from '#proto/model/task-state';
import { isActive } from './task.ts';

/** Returns the ids of services with a relevant change of the service or its tasks. */
export function* affectedServices(
  commit: Commit,
  view: ReadTx,
  isUpdating: (serviceId: string) => boolean,
): Generator<string> {
  for (const change of commit.changes) {
    if (change.table === 'service') yield change.object.id;
    if (change.table !== 'task' || change.object.serviceId === '') continue;
    const { serviceId } = change.object;
    if (taskMatters(change, view, () => isUpdating(serviceId))) yield serviceId;
  }
}

/** Returns the nodes with a change that may affect their tasks. */
export function* changedNodes(commit: Commit): Generator<Node> {
  for (const change of commit.changes) {
    if (change.table !== 'node') continue;
    const { kind, object: node, previous } = change;
    if (kind !== 'update' || previous === undefined || nodeMatters(node, previous)) yield node;
  }
}

function taskMatters(
  change: Change & { table: 'task' },
  view: ReadTx,
  isUpdating: () => boolean,
): boolean {
  if (change.kind !== 'update' || change.previous === undefined) return true;
  const { object: task, previous } = change;
  if (task.desiredState !== previous.desiredState) return true;
  // A task that cannot start may have to leave its node.
  if (waitsForNode(task)) return true;
  if (task.eviction !== previous.eviction || task.stoppedFor !== previous.stoppedFor) return true;
  const state = observedState(task);
  // A prepared task that is held back must say what it waits for.
  const isHeld = task.desiredState === TaskState.READY && state === TaskState.READY;
  if (isHeld && (observedState(previous) !== state || errOf(task) !== errOf(previous))) return true;
  if (state !== observedState(previous)) {
    if (isTerminal(state)) return true;
    return state === TaskState.RUNNING && (isUpdating() || sharesSlot(view, task));
  }
  if (errOf(task) !== errOf(previous)) return isUpdating();
  return !deepEqual(task.status?.ranFor, previous.status?.ranFor) && isUpdating();
}

/**
 * Whether the slot has another active task. A start-first update that continues after failures may
 * complete before a restart of its attempt runs, and the old task must stop then.
 */
function sharesSlot(view: ReadTx, { id, serviceId, slot, nodeId }: Task): boolean {
  const tasks =
    slot === 0
      ? view.task.where('node', nodeId)
      : view.task.where('slot', slotKey(serviceId, slot));
  return tasks.some((other) => other.serviceId === serviceId && other.id !== id && isActive(other));
}

function errOf(task: Task): string {
  return task.status?.err ?? '';
}

/** Ignores changes that affect neither constraints nor reservations nor liveness. */
function nodeMatters(node: Node, previous: Node): boolean {
  return (
    node.status?.state !== previous.status?.state ||
    node.status?.addr !== previous.status?.addr ||
    node.role !== previous.role ||
    !deepEqual(node.spec, previous.spec) ||
    !deepEqual(node.description, previous.description)
  );
}
