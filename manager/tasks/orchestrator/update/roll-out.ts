/** The part of a plan that replaces tasks because of a change, of this service or of another one. */

import { isRunning } from '#model/base/task-state';
import { TaskState } from '#proto/gen/swarm';
import { prepareNextRun, replacePreparedTasks } from '../depends-on/plan.ts';
import { restartAfterUpdates } from '../depends-on/restart.ts';
import type { Draft } from '../draft.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { isDirty } from './dirty.ts';
import { advanceUpdate } from './update.ts';

export function rollOut(draft: Draft, keys: readonly SlotKey[]): void {
  for (const key of keys) retireSuperseded(draft, key);
  replacePreparedTasks(draft, keys);
  prepareNextRun(draft, keys);
  if (draft.waitReason !== undefined) return;
  advanceUpdate(draft, keys);
  restartAfterUpdates(draft, keys);
}

/**
 * Keeps only the oldest running task with an old spec. The attempt of a start-first update may come
 * to run after another update has taken over, which may not reach the slot for a long time.
 */
function retireSuperseded(draft: Draft, key: SlotKey): void {
  const active = activeTasks(draft.slotAt(key));
  if (active.length < 2) return;
  const old = active.filter((task) => isRunning(task) && isDirty(draft, task));
  draft.setDesired(old.slice(1), TaskState.SHUTDOWN);
}
