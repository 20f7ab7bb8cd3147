/** Keeps a held task from the volumes of a predecessor that does not stop. */
import type { Task } from '#proto/gen/swarm';
import { namesOn } from '#proto/model/volumes/names';
import { nodeBoundSources } from '#proto/model/volumes/node-bound';
import type { PlanInput } from '../plan.ts';
import type { Slot } from '../slot.ts';
import { stopDeadlineMs, stoppingTasks } from './delay.ts';

/**
 * Why the held task must wait beyond the deadline for its predecessors; empty if it need not. Two
 * databases on the same files destroy them. The scheduler holds a task that has no node yet.
 */
export function volumeInUse(task: Task, slot: Slot, info: PlanInput): string {
  const sources = nodeBoundSources(task.spec);
  if (sources.length === 0 || info.nowMs < stopDeadlineMs(task, slot, info)) return '';
  const node = info.nodeOf(task.nodeId);
  const names = namesOn(task, sources, node);
  for (const old of stoppingTasks(slot, info.nodeOf, info.nowMs)) {
    if (old.nodeId !== task.nodeId || (onlyReads(old) && onlyReads(task))) continue;
    const shared = namesOn(old, nodeBoundSources(old.spec), node).find((it) => names.includes(it));
    if (shared === undefined) continue;
    const host = node?.description?.hostname || task.nodeId;
    const remedy = `end its container or restart node ${host}`;
    return `task ${old.id} has not stopped and still uses volume "${shared}": ${remedy}`;
  }
  return '';
}

function onlyReads({ spec }: Task): boolean {
  const sources = nodeBoundSources(spec);
  const mounts = spec?.container?.mounts ?? [];
  return mounts.every(({ source, readonly }) => readonly || !sources.includes(source));
}
