/**
 * Finds the changes of tasks and nodes that need a plan. This only saves work: most changes report
 * progress of tasks, which does not influence orchestrators.
 */
import { type Change, type Commit, type ReadTx, slotKey } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import { isUnready } from '#model/probes/ready';
import { isBlockedByOldTask, waitsForNode } from '#model/reasons/task';
import { hasNoPlace } from '#model/updates/vacancy';
import { type Node, NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import { isActive } from './task.ts';

/** Returns the nodes with a change that may affect their tasks. */
export function* changedNodes(commit: Commit): Generator<Node> {
  for (const change of commit.changes) {
    if (change.table !== 'node') continue;
    if (nodeChangeOf(change) === 'fitness') yield change.object;
  }
}

/**
 * `fitness`: the node may have become suitable or unsuitable for tasks. `session`: it only has lost
 * or regained its session without being down, as all nodes do after a change of the leader.
 */
export function nodeChangeOf(change: Change & { table: 'node' }): 'fitness' | 'session' | 'none' {
  const { kind, object: node, previous } = change;
  if (kind !== 'update' || previous === undefined || differsInFacts(node, previous))
    return 'fitness';
  const states = [node.status?.state, previous.status?.state];
  if (states[0] === states[1]) return 'none';
  return states.includes(NodeStatusState.DOWN) ? 'fitness' : 'session';
}

export function taskMatters(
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
  if (task.status?.fullNetworkId !== previous.status?.fullNetworkId) return true;
  if (isUnready(task) !== isUnready(previous)) return true;
  if (hasNoPlace(task) !== hasNoPlace(previous) && isUpdating()) return true;
  const state = observedState(task);
  // A prepared task that is held back must say what it waits for.
  const isPrepared = task.desiredState === TaskState.READY && state === TaskState.READY;
  if (isPrepared && (observedState(previous) !== state || errOf(task) !== errOf(previous)))
    return true;
  // The successor in a drain may have found no node.
  if (errOf(task) !== errOf(previous) && task.slot > 0 && sharesSlot(view, task)) return true;
  if (state !== observedState(previous)) {
    if (isTerminal(state)) return true;
    return state === TaskState.RUNNING && (isUpdating() || sharesSlot(view, task));
  }
  if (errOf(task) !== errOf(previous)) return isUpdating() || isBlockedByOldTask(task);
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

/** Whether constraints or reservations may have another result on the node. */
function differsInFacts(node: Node, previous: Node): boolean {
  return (
    node.status?.addr !== previous.status?.addr ||
    node.role !== previous.role ||
    !deepEqual(node.spec, previous.spec) ||
    !deepEqual(node.description, previous.description)
  );
}
