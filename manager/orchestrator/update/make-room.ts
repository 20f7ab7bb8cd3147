/** Gives up a start-first order that Shoal has chosen, in the slots where it would wait for ever. */
import { TaskState } from '#proto/gen/swarm';
import { blockedByOldTask } from '#proto/model/replacement';
import type { Draft } from '../draft.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { mayStopFirst } from './config.ts';
import type { Progress } from './progress.ts';
import { stoppedFirst } from './status.ts';

/** Stops the slot's old task if the scheduler has found that the new one needs its room. */
export function makeRoom(draft: Draft, key: SlotKey, progress: Progress): void {
  if (progress.kind !== 'starting' || !progress.replaces) return;
  const { id, status } = progress.task;
  if (!status?.err.endsWith(blockedByOldTask) || !mayStopFirst(draft.service)) return;
  const old = activeTasks(draft.slotAt(key)).filter((task) => task.id !== id);
  draft.setDesired(old, TaskState.SHUTDOWN);
  draft.patchService(stoppedFirst(draft.service));
}
