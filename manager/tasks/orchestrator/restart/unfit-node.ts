/** What a node that takes no new tasks, for example because its disk is full, means for a plan. */

import { observedState } from '#model/base/task-state';
import { refusalOf } from '#model/node/conditions';
import { waitsForNode } from '#model/reasons/task';
import { hasLocalData } from '#model/volumes/folders';
import {
  type Node,
  NodeSpecAvailability,
  NodeStatusState,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { placementCheck } from '../placement.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { mustDrain } from '../task.ts';
import { taskToReplace } from '../update/stop-first.ts';

/**
 * Whether the task has reached a node that refuses to start it. Its state does not tell, because the
 * report of a start may be on its way. So the task must be held, or its node must say that it waits.
 */
export function isStranded(draft: Draft, task: Task): boolean {
  const state = observedState(task);
  if (state < TaskState.ASSIGNED || state >= TaskState.RUNNING) return false;
  const node = draft.info.nodeOf(task.nodeId);
  if (refusalOf(node) === undefined) return false;
  // The last report of a node without a session may be outdated.
  const isWaiting = waitsForNode(task) && node?.status?.state === NodeStatusState.READY;
  return isWaiting || task.desiredState === TaskState.READY;
}

/**
 * Hands the slot's stranded tasks back to the scheduler. They are removed, so that they count neither
 * as restarts nor as attempts of an update. A task of a global service waits on its node.
 */
export function moveStrandedTasks(draft: Draft, key: SlotKey): void {
  if (key.nodeId !== '') return;
  for (const task of activeTasks(draft.slotAt(key))) {
    if (!isStranded(draft, task)) continue;
    // The new task is held until the node has given up the stranded one.
    const old = taskToReplace(draft, key, [task]);
    draft.replace([task], TaskState.REMOVE, key, TaskState.READY, old);
  }
}

function takesTasks(node: Node): boolean {
  const isPaused = node.spec?.availability === NodeSpecAvailability.PAUSE;
  return !isPaused && !mustDrain(node) && refusalOf(node) === undefined;
}

/**
 * Why an update must not stop the slot's running task now: its replacement could start neither on
 * the same node nor on another. Empty if there is no such reason.
 */
export function blockingNode(draft: Draft, key: SlotKey): string {
  const { nodeOf, nodes } = draft.info;
  const spec = draft.service.spec?.task;
  for (const task of activeTasks(draft.slotAt(key))) {
    const node = nodeOf(task.nodeId);
    const refusal = refusalOf(node);
    if (refusal === undefined || observedState(task) !== TaskState.RUNNING) continue;
    const fits = placementCheck(spec?.placement);
    const isBound =
      key.nodeId !== '' || hasLocalData({ spec, status: task.status }, draft.service.spec);
    if (!isBound && nodes().some((other) => takesTasks(other) && fits(other))) continue;
    return `node ${node?.description?.hostname || task.nodeId}, which takes no new tasks (${refusal.summary})`;
  }
  return '';
}
