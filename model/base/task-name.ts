/**
 * The name of a task, which is also the name of its container: service, slot and task id, joined by
 * dots. A task without a slot has its node's id instead.
 */
import type { Task } from '#proto/gen/swarm';

/** The label with the task's id on every task container. */
export const taskIdLabel = 'com.docker.swarm.task.id';

export function taskName(task: Task): string {
  const own = task.annotations?.name ?? '';
  if (own !== '') return own;
  const service = task.serviceAnnotations?.name ?? '';
  const place = task.slot !== 0 ? String(task.slot) : task.nodeId;
  return `${service}.${place}.${task.id}`;
}
