/**
 * Decides when a task that is held at READY may start: after the restart delay, and once its
 * predecessors have stopped. Both follow from the slot's tasks, so a new leader decides alike.
 */

import { observedState } from '#model/base/task-state';
import { restartPolicyOf, stopGraceMs } from '#model/service/defaults';
import { type Task, TaskState } from '#proto/gen/swarm';
import { stopWaitMs } from '../limits.ts';
import type { PlanInput } from '../plan.ts';
import { compareAge, enteredAtMs, type Slot } from '../slot.ts';
import {
  createdAtMs,
  drainMsOf,
  hasEnded,
  isActive,
  isDrivenOut,
  mayStillRun,
  type NodeLookup,
  reportedAtMs,
  shutdownDeadlineMs,
  specVersionOf,
} from '../task.ts';
import { isRollback } from '../update/config.ts';
import { mayComplete } from './policy.ts';

type DelayInput = Pick<PlanInput, 'service' | 'nodeOf' | 'nowMs'>;

/** The tasks of the slot that were told to stop and may still be running. */
export function stoppingTasks(slot: Slot, nodeOf: NodeLookup, nowMs: number): Task[] {
  return slot.tasks.filter((task) => !isActive(task) && mayStillRun(task, nodeOf, nowMs));
}

/**
 * The first desired state of a new task: READY if it must wait for a restart delay or for a
 * predecessor that is still stopping, otherwise RUNNING.
 */
export function firstDesiredState(
  slot: Slot,
  { nodeOf, nowMs }: Pick<PlanInput, 'nodeOf' | 'nowMs'>,
  delayMs: number,
): TaskState {
  const mayStart = delayMs === 0 && stoppingTasks(slot, nodeOf, nowMs).length === 0;
  return mayStart ? TaskState.RUNNING : TaskState.READY;
}

/**
 * The end of a prepared task's restart delay, which slows down crash loops. It applies only if the
 * predecessor ended by itself, not if it was stopped (as by an update) or lost its node.
 */
export function delayEndMs(task: Task, slot: Slot, info: DelayInput): number {
  const { nowMs } = info;
  const createdMs = createdAtMs(task, nowMs);
  const predecessor = predecessorOf(task, slot.tasks);
  if (predecessor === undefined || !hasEnded(predecessor)) return createdMs;
  if (observedState(predecessor) === TaskState.SHUTDOWN) return createdMs;
  // No replacement, rollback or next run of a migration waits for the end of another revision.
  const replaces =
    task.replacement !== undefined || isRollback(info.service) || mayComplete(predecessor);
  if (replaces && specVersionOf(predecessor) !== specVersionOf(task)) return createdMs;
  if (endedAfterCreation(predecessor, task, nowMs)) return createdMs;
  return createdMs + delayAfter(predecessor, task, info);
}

/** The newest retired task before this one. `tasks` are those of its slot, oldest first. */
export function predecessorOf(task: Task, tasks: readonly Task[]): Task | undefined {
  return tasks.findLast(
    (other) => !isActive(other) && other !== task && compareAge(other, task) < 0,
  );
}

/** Whether `ended` was still running when `next` was created, so that it had been told to stop. */
function endedAfterCreation(ended: Task, next: Task, nowMs: number): boolean {
  const createdVersion = next.meta?.createdVersion ?? 0;
  if (createdVersion === 0) return reportedAtMs(ended) > createdAtMs(next, nowMs);
  return (ended.meta?.version?.index ?? 0) > createdVersion;
}

/** How long `next` waits after `ended`, which ended by itself. */
export function delayAfter(ended: Task, next: Task, { service, nodeOf }: DelayInput): number {
  const neverPlaced = ended.nodeId === '';
  const moved = !neverPlaced && isDrivenOut(ended, service, nodeOf(ended.nodeId));
  const orphaned = observedState(ended) === TaskState.ORPHANED;
  return moved || orphaned ? 0 : restartPolicyOf(next.spec).delayMs;
}

/**
 * Until when a prepared task waits for its predecessors to stop. A new leader waits the whole time
 * again: its clock may be ahead, and without a leader the node may not have learned of the stop.
 */
export function stopDeadlineMs(
  task: Task,
  slot: Slot,
  info: Pick<PlanInput, 'service' | 'nodeOf' | 'nowMs' | 'leadsSinceMs'>,
): number {
  const { service, nodeOf, nowMs, leadsSinceMs } = info;
  const stopping = stoppingTasks(slot, nodeOf, nowMs);
  const drainMs = Math.max(0, ...stopping.map((other) => drainMsOf(other, service)));
  const graces = slot.tasks.map(({ spec }) => stopGraceMs(spec));
  const sinceMs = Math.max(enteredAtMs(slot, task, nowMs), leadsSinceMs);
  const limitMs = sinceMs + drainMs + Math.max(stopWaitMs, ...graces);
  // A container's end is not reported if its machine shuts down.
  const ends = stopping.map((other) => shutdownDeadlineMs(other, nodeOf));
  return Math.min(limitMs, Math.max(0, ...ends.map((endMs) => endMs ?? limitMs)));
}
