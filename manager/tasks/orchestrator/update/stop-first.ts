/**
 * A stop-first update prepares the new task while the old one runs, and stops the old one only when
 * the new one has its image and its container. So a new task that cannot be prepared harms nothing.
 */

import { isRunning, observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { refusalOf } from '#model/node/conditions';
import { hasLocalData } from '#model/volumes/folders';
import { NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { drainPollMs } from '../limits.ts';
import { delayEndMs } from '../restart/delay.ts';
import { activeTasks, isPreparing, type Slot, type SlotKey } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { stopsFirst } from './config.ts';
import { isDirty } from './dirty.ts';
import { isPaused } from './status.ts';
import { mustStay } from './unready.ts';

/** The outdated task that runs on while the slot's next one is prepared, if the order is stop-first. */
export function taskToReplace(
  draft: Draft,
  key: SlotKey,
  retired: readonly Task[],
): Task | undefined {
  if (!stopsFirst(draft.service)) return undefined;
  return activeTasks(draft.slotAt(key)).find(
    (task) => !retired.includes(task) && isRunning(task) && isDirty(draft, task),
  );
}

/**
 * A paused update gives up the tasks that it holds beside old ones. Their spec has failed, so they must
 * not take over.
 */
export function dropPausedReplacements(draft: Draft, key: SlotKey): void {
  if (!isPaused(draft.service)) return;
  const active = activeTasks(draft.slotAt(key));
  for (const task of active) {
    if (!active.some((old) => old.id === task.replacement?.oldTaskId && !hasEnded(old))) continue;
    // A rejected task stays in the history, with its error.
    draft.setDesired([task], hasEnded(task) ? TaskState.SHUTDOWN : TaskState.REMOVE);
  }
}

/** The tasks that must stop before `next` runs. `dirty` are the slot's outdated tasks. */
export function stopsBefore(
  draft: Draft,
  slot: Slot,
  next: Task,
  dirty: readonly Task[],
): readonly Task[] {
  const isStopFirst = stopsFirst(draft.service);
  const old = dirty.find(isRunning);
  if (old === undefined) return isStopFirst ? dirty : [];
  // If the user has changed the order and the task cannot have started, the slot begins again.
  const waits = next.desiredState === TaskState.READY || observedState(next) < TaskState.ASSIGNED;
  if (waits && isStopFirst !== (next.replacement?.oldTaskId === old.id)) return [next];
  if (!isStopFirst) return [];
  const node = draft.info.nodeOf(old.nodeId);
  // A node that is too old would not learn of the stop, so both tasks would run.
  if (node?.status?.isRefused === true) return [];
  // A replica must not leave its data because its node has begun to refuse tasks.
  if (hasLocalData(old, draft.service.spec) && refusalOf(node) !== undefined) return [];
  if (mustStay(draft, slot)) return [];
  const mayStop = isPrepared(draft, slot, next) || needsAddressOf(next, old);
  return mayStop ? dirty : dirty.filter((task) => task !== old);
}

/** Whether the task can start as soon as its predecessor has stopped. */
function isPrepared(draft: Draft, slot: Slot, next: Task): boolean {
  const { nodeOf, nowMs } = draft.info;
  if (observedState(next) < TaskState.READY || hasEnded(next)) return false;
  const node = nodeOf(next.nodeId);
  // The last report of a node without a session may be outdated.
  const isFit = node?.status?.state === NodeStatusState.READY && refusalOf(node) === undefined;
  const dueMs = isFit ? delayEndMs(next, slot, draft.info) : nowMs + drainPollMs;
  if (dueMs > nowMs) draft.wakeAt(dueMs);
  return dueMs <= nowMs;
}

/** In a full network, the new task gets an address only after the old one has released its own. */
function needsAddressOf(next: Task, old: Task): boolean {
  return old.networks.some(({ network }) => network && network.id === next.status?.fullNetworkId);
}

/** Notes when the old task was retired, for whatever reason. The wait for its end counts from then. */
export function noteHandOver(draft: Draft, key: SlotKey): void {
  const slot = draft.slotAt(key);
  for (const task of activeTasks(slot)) {
    const { replacement } = task;
    if (replacement === undefined || replacement.handedOverAt !== undefined) continue;
    if (isPreparing(slot, task) || hasEnded(task)) continue;
    const handedOverAt = timestampOfMs(draft.info.nowMs);
    draft.adopt(task, { replacement: { ...replacement, handedOverAt } });
  }
}
