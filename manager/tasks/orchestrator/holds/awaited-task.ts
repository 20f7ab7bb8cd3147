/**
 * An update spares the task that requests wait for, until it has answered them. Otherwise no task would
 * ever serve while updates come faster than a task starts.
 */

import { observedState } from '#model/base/task-state';
import { runsReady } from '#model/probes/ready';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { firstAnswersMs } from '../limits.ts';
import { activeTasks, enteredAtMs, type SlotKey } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { isRollback, stopsFirst } from '../update/config.ts';
import { longestWaitMsOf } from './holds.ts';
import { causesHolds, stopAwaitingSuccessor } from './planned-stops.ts';

/** The slot's outdated task, if the update must leave it alone for now. A rollback spares none. */
export function awaitedTask(draft: Draft, key: SlotKey): Task | undefined {
  const { service, info } = draft;
  if (!causesHolds(service) || isRollback(service) || !stopsFirst(service)) return undefined;
  const slot = draft.slotAt(key);
  const [task, other] = activeTasks(slot);
  // A task that is not prepared yet has no lead over a new one, and may never start.
  if (!task || other || observedState(task) < TaskState.READY || hasEnded(task)) return undefined;
  const servesSinceMs = info.runTimes.runningSinceMs(task);
  if (servesSinceMs === undefined && !stopAwaitingSuccessor(service, slot)) return undefined;
  const serves = (one: Task): boolean => one !== task && runsReady(one);
  if (draft.slots().flatMap(activeTasks).some(serves)) return undefined;
  const waitMs = longestWaitMsOf(info.others.all(), service);
  const untilMs =
    servesSinceMs === undefined
      ? enteredAtMs(slot, task, info.nowMs) + waitMs
      : servesSinceMs + Math.min(firstAnswersMs, waitMs);
  if (untilMs <= info.nowMs) return undefined;
  draft.wakeAt(untilMs);
  return task;
}
