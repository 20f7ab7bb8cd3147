/** Says whose files an anonymous volume has, so that its node can keep them after the task. */
import type { Origin } from '#machine/volumes/records';
import { coveringMount } from '#model/volumes/anonymous';
import type { Task } from '#proto/gen/swarm';
import { isMeantToEnd } from './surviving-files.ts';

/** Undefined for a job or a one-off task, whose files are not meant to last. */
export function originOf(task: Task, path: string): Origin | undefined {
  if (isMeantToEnd(task)) return undefined;
  const service = task.serviceAnnotations?.name ?? task.serviceId;
  return {
    service,
    serviceId: task.serviceId,
    taskId: task.id,
    specVersion: task.specVersion?.index ?? 0,
    slot: task.slot,
    path,
    isCovered: coveringMount(task.spec, path) !== undefined,
  };
}
