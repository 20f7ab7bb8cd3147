/** Keeps a held task from the files of a predecessor that does not stop. */
import { MountType, type Node, type Task } from '#proto/gen/swarm';
import type { Reason } from '#proto/model/reasons/sentences';
import { isDataPath } from '#proto/model/volumes/data-mounts';
import { namesOn } from '#proto/model/volumes/names';
import type { PlanInput } from '../plan.ts';
import type { Slot } from '../slot.ts';
import { stopDeadlineMs, stoppingTasks } from './delay.ts';

/**
 * Why the held task must wait beyond the deadline for its predecessors, if it must. Two
 * databases on the same files destroy them. The scheduler holds a task that has no node yet.
 */
export function volumeInUse(task: Task, slot: Slot, info: PlanInput): Reason | undefined {
  const node = info.nodeOf(task.nodeId);
  const wanted = storageOf(task, node);
  if (wanted.length === 0 || info.nowMs < stopDeadlineMs(task, slot, info)) return undefined;
  for (const old of stoppingTasks(slot, info.nodeOf, info.nowMs)) {
    if (old.nodeId !== task.nodeId) continue;
    const shared = storageOf(old, node).find((held) =>
      wanted.some(({ text, readonly }) => text === held.text && !(readonly && held.readonly)),
    );
    if (shared === undefined) continue;
    const host = node?.description?.hostname || task.nodeId;
    const remedy = `end its container or restart node ${host}`;
    const detail = `task ${old.id} has not stopped and still uses ${shared.text}: ${remedy}`;
    return { code: 'old-task-hangs', detail };
  }
  return undefined;
}

interface Storage {
  readonly text: string;
  readonly readonly: boolean;
}

/** The named volumes of any driver, and the paths of the node, that the task mounts. */
function storageOf(task: Task, node: Node | undefined): Storage[] {
  const mounts = (task.spec?.container?.mounts ?? []).filter(({ type, source }) =>
    type === MountType.BIND ? isDataPath(source) : type === MountType.VOLUME && source !== '',
  );
  const sources = mounts.map(({ source }) => source);
  return namesOn(task, sources, node).map((name, at) => ({
    text: `${mounts[at]?.type === MountType.BIND ? 'path' : 'volume'} "${name}"`,
    readonly: mounts[at]?.readonly === true,
  }));
}
