/** Finds out which containers and tasks of this node use a volume. */

import { taskIdLabel } from '#model/base/task-name';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { MountType, type Task } from '#proto/gen/swarm';
import type { ContainerInfo } from '../runtime/types.ts';

export function containersWith(
  containers: readonly ContainerInfo[],
  name: string,
): readonly ContainerInfo[] {
  return containers.filter(({ request }) => request.mounts.some(({ volume }) => volume === name));
}

/**
 * Ids of the containers that mount the volume, and of the tasks that are about to get such a
 * container.
 */
export function usersOf(
  name: string,
  containers: readonly ContainerInfo[],
  tasks: readonly Task[],
): readonly string[] {
  const started = new Set(containers.map(({ labels }) => labels[taskIdLabel]));
  const waiting = tasks.filter(
    (task) => !started.has(task.id) && !isTerminal(observedState(task)) && mayMount(task, name),
  );
  return [...containersWith(containers, name), ...waiting].map(({ id }) => id);
}

/** Ids of the containers that only keep the logs and files of tasks that have ended for good. */
export function endedTaskContainers(
  containers: readonly ContainerInfo[],
  tasks: readonly Task[],
): ReadonlySet<string> {
  const retired = tasks.filter(({ desiredState }) => !isActive(desiredState));
  const byId = new Map(retired.map((task) => [task.id, task]));
  const found = containers.filter(({ state, labels }) => {
    const task = byId.get(labels[taskIdLabel] ?? '');
    return task && (state === 'exited' || (state === 'created' && isTerminal(observedState(task))));
  });
  return new Set(found.map(({ id }) => id));
}

/** A template in the name of a volume stands for any text. */
function mayMount(task: Task, name: string): boolean {
  return (task.spec?.container?.mounts ?? []).some(({ type, source }) => {
    if (type !== MountType.VOLUME) return false;
    const [first = '', ...others] = source.split('{{');
    return others.length === 0 ? source === name : name.startsWith(first);
  });
}
