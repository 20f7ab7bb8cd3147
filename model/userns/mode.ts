/**
 * Decides which containers get their own user namespace: those whose label says so, and without a
 * label all, if that is the swarm's default. Services that could not have one when an admin chose
 * that default keep the node's.
 */
import type { Cluster, Task, TaskSpec } from '#proto/gen/swarm';
import { oneOffOf } from '../service/one-off.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

export function isPrivateByDefault(cluster: Cluster | undefined): boolean {
  return readStored(cluster?.spec?.annotations?.labels, settings.defaultUserns) === 'private';
}

/** `private`, `host`, or empty for the default. */
export function chosenUserns(spec: TaskSpec | undefined): string {
  return readStored(spec?.container?.labels, settings.userns) ?? '';
}

/** For a new container of the service. */
export function isPrivate(
  spec: TaskSpec | undefined,
  serviceId: string,
  cluster: Cluster | undefined,
): boolean {
  const chosen = chosenUserns(spec);
  if (chosen !== '' || spec?.container === undefined) return chosen === 'private';
  return isPrivateByDefault(cluster) && !cluster?.hostUsernsServiceIds.includes(serviceId);
}

/** The container of `service debug` makes none: it joins that of its target. */
export function getsOwnUserns(task: Task, cluster: Cluster | undefined): boolean {
  const oneOff = oneOffOf(task);
  return (
    !oneOff?.targetTaskId && isPrivate(task.spec, oneOff?.serviceId ?? task.serviceId, cluster)
  );
}

/** For the task's node. A leader before 0.7.0 stores the label, but marks no task. */
export function needsOwnUserns(task: Task): boolean {
  return task.hasOwnUserns || getsOwnUserns(task, undefined);
}
