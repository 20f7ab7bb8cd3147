/** Keeps a prepared task from the files of a predecessor that does not stop. */

import type { Reason } from '#model/reasons/sentences';
import { storageOf } from '#model/volumes/users';
import { MountType, type Task } from '#proto/gen/swarm';
import type { PlanInput } from '../plan.ts';
import type { Slot } from '../slot.ts';
import { stopDeadlineMs, stoppingTasks } from './delay.ts';

/**
 * Why the prepared task must wait beyond the deadline for its predecessors, if it must. Two
 * databases on the same files destroy them. The scheduler holds a task that has no node yet.
 */
export function volumeInUse(task: Task, slot: Slot, info: PlanInput): Reason | undefined {
  const node = info.nodeOf(task.nodeId);
  const wanted = storageOf(task, node);
  if (wanted.length === 0 || info.nowMs < stopDeadlineMs(task, slot, info)) return undefined;
  for (const old of stoppingTasks(slot, info.nodeOf, info.nowMs)) {
    if (old.nodeId !== task.nodeId) continue;
    const shared = storageOf(old, node).find((held) =>
      wanted.some(
        ({ name, mount }) => name === held.name && !(mount.readonly && held.mount.readonly),
      ),
    );
    if (shared === undefined) continue;
    const host = node?.description?.hostname || task.nodeId;
    const remedy = `end its container or restart node ${host}`;
    const text = `${shared.mount.type === MountType.BIND ? 'path' : 'volume'} "${shared.name}"`;
    const detail = `task ${old.id} has not stopped and still uses ${text}: ${remedy}`;
    return { code: 'old-task-hangs', detail };
  }
  return undefined;
}
