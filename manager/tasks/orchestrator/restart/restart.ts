/**
 * The restart part of a plan: replaces tasks that have ended or must leave their node, and starts
 * held replacements when they are due.
 */
import { type Task, TaskState } from '#proto/gen/swarm';
import { explainPreparedTasks } from '../depends-on/plan.ts';
import type { Draft } from '../draft.ts';
import { activeTasks, compareAge, isPreparing, type Slot, type SlotKey } from '../slot.ts';
import { endedByItself, hasEnded, mustLeave, runState } from '../task.ts';
import { isRollback, stopsFirst } from '../update/config.ts';
import { isDirty } from '../update/dirty.ts';
import { isPaused } from '../update/status.ts';
import { dropPausedReplacements, noteHandOver, taskToReplace } from '../update/stop-first.ts';
import {
  delayAfter,
  delayEndMs,
  firstDesiredState,
  stopDeadlineMs,
  stoppingTasks,
} from './delay.ts';
import { shouldRestart } from './policy.ts';
import { volumeInUse } from './shared-volume.ts';
import { moveStrandedTasks } from './unfit-node.ts';

/** Retires tasks of the slot that have ended or must leave. Replaces them if `mayReplace`. */
export function restartTasks(draft: Draft, key: SlotKey, mayReplace: boolean): void {
  dropPausedReplacements(draft, key);
  if (mayReplace) moveStrandedTasks(draft, key);
  const { nodeOf } = draft.info;
  for (const task of activeTasks(draft.slotAt(key))) {
    const leaves = mustLeave(task, draft.service, nodeOf);
    if (!leaves && !hasEnded(task)) continue;
    if (!leaves && awaitsDelay(draft, key, task)) continue;
    retire(draft, key, task, mayReplace);
  }
}

/**
 * A prepared task that fails, for example because its image is missing, is replaced only after its own
 * delay. Otherwise a crash loop would not wait at all.
 */
function awaitsDelay(draft: Draft, key: SlotKey, task: Task): boolean {
  if (task.desiredState !== TaskState.READY) return false;
  const { nowMs } = draft.info;
  const dueMs = delayEndMs(task, draft.slotAt(key), draft.info);
  if (dueMs <= nowMs) return false;
  draft.wakeAt(dueMs);
  return true;
}

function retire(draft: Draft, key: SlotKey, task: Task, mayReplace: boolean): void {
  const { nowMs } = draft.info;
  const slot = draft.slotAt(key);
  const others = activeTasks(slot).filter((other) => other.id !== task.id);
  const hasSuccessor = others.some((other) => compareAge(task, other) < 0);
  // An operation on volumes only interrupts a task, so it is replaced even on a paused node.
  const isInterrupted = task.stoppedFor !== '' && !endedByItself(task);
  const old = taskToReplace(draft, key, [task]);
  // A rollback decides itself when it is the turn of a slot that still serves.
  const isUndone = isRollback(draft.service) && isDirty(draft, task);
  const keepsOld = old !== undefined && (isPaused(draft.service) || isUndone);
  if (
    hasSuccessor ||
    keepsOld ||
    !(isInterrupted || (mayReplace && shouldRestart(task, slot, nowMs)))
  ) {
    for (const other of others) draft.passVacancyTo(other);
    draft.setDesired([task], TaskState.SHUTDOWN);
    return;
  }
  const retired = { ...task, desiredState: TaskState.SHUTDOWN };
  const tasks = slot.tasks.map((other) => (other.id === task.id ? retired : other));
  const next = { ...task, spec: draft.service.spec?.task };
  const delayMs = hasEnded(task) ? delayAfter(task, next, draft.info) : 0;
  const desired = firstDesiredState({ key, tasks }, draft.info, delayMs);
  // A stop-first update has yet to retire the older tasks, so `startPreparedTasks` decides.
  const isPrepared = stopsFirst(draft.service) && others.length > 0;
  draft.replace([task], TaskState.SHUTDOWN, key, isPrepared ? TaskState.READY : desired, old);
}

/** Retires these tasks of the slot and adds one, which starts once they have stopped. */
export function replaceTasks(draft: Draft, key: SlotKey, retired: readonly Task[]): void {
  const tasks = draft
    .slotAt(key)
    .tasks.map((task) =>
      retired.includes(task) ? { ...task, desiredState: TaskState.SHUTDOWN } : task,
    );
  const desired = firstDesiredState({ key, tasks }, draft.info, 0);
  draft.replace(retired, TaskState.SHUTDOWN, key, desired, taskToReplace(draft, key, retired));
}

/**
 * Starts prepared tasks whose delay is over and whose predecessors have stopped, unless the service
 * waits for another one.
 */
export function startPreparedTasks(draft: Draft, key: SlotKey): void {
  noteHandOver(draft, key);
  explainPreparedTasks(draft, key);
  if (draft.waitReason !== undefined) return;
  const slot = draft.slotAt(key);
  for (const task of activeTasks(slot)) startWhenDue(draft, slot, task);
}

export function startWhenDue(draft: Draft, slot: Slot, task: Task): void {
  if (task.desiredState !== TaskState.READY || hasEnded(task) || isPreparing(slot, task)) return;
  const { nodeOf, nowMs } = draft.info;
  const delayMs = delayEndMs(task, slot, draft.info);
  const waits = stoppingTasks(slot, nodeOf, nowMs).length > 0;
  const dueMs = waits ? Math.max(delayMs, stopDeadlineMs(task, slot, draft.info)) : delayMs;
  if (dueMs > nowMs) draft.wakeAt(dueMs);
  else if (volumeInUse(task, slot, draft.info) === undefined) {
    draft.setDesired([task], runState(draft.service));
  }
}
