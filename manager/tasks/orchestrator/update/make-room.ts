/** Gives up a start-first order that Shoal has chosen, in the slots where it would wait for ever. */

import { isBlockedByOldTask } from '#model/reasons/task';
import { TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { mayStopFirst } from './config.ts';
import { isDirty } from './dirty.ts';
import { tasksAtRisk } from './probation.ts';
import { isPaused, stoppedFirst } from './status.ts';
import { mustStay } from './unready.ts';

/**
 * Stops the slot's old task if the scheduler has found that the new one needs its room. This may
 * happen after the update, if that has tolerated a failure in the slot. A paused update removes the
 * new task instead, because it must not stop a working task for a spec that has failed.
 */
export function makeRoom(draft: Draft, key: SlotKey): void {
  const active = activeTasks(draft.slotAt(key));
  const next = active.find(isBlockedByOldTask);
  if (next === undefined || isDirty(draft, next) || !mayStopFirst(draft.service)) return;
  const old = active.filter((task) => isDirty(draft, task));
  if (old.length === 0) return;
  if (isPaused(draft.service)) {
    draft.setDesired([next], TaskState.REMOVE);
    return;
  }
  if (mustStay(draft, draft.slotAt(key))) return;
  draft.setDesired(old, TaskState.SHUTDOWN);
  const isLast = tasksAtRisk(draft).length <= old.length;
  if (isLast && next.probation !== undefined) draft.adopt(next, { probation: undefined });
  const { updateStatus } = draft.service;
  if (updateStatus !== undefined) draft.patchService(stoppedFirst(updateStatus));
}
