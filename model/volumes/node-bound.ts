/**
 * Node-bound volumes: those whose data exists on one node only. A task with such a volume belongs on
 * the node that has it.
 */
import { MountType, type Task, type TaskSpec } from '#proto/gen/swarm';
import { compareCreation } from '../base/creation-order.ts';
import { isNodeLocal } from './data-mounts.ts';

const none: readonly string[] = [];

/** The names of the volumes that the task mounts and that are node-bound. May be templates. */
export function nodeBoundSources(spec: TaskSpec | undefined): readonly string[] {
  const mounts = spec?.container?.mounts;
  if (mounts === undefined || mounts.length === 0) return none;
  return mounts
    .filter(({ type, source, volumeOptions }) => {
      const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
      return type === MountType.VOLUME && source !== '' && isNodeLocal(name, options);
    })
    .map(({ source }) => source);
}

/** The newest task of a slot that had a container, and therefore volumes on its node. */
export function lastWithContainer(slot: readonly Task[]): Task | undefined {
  let last: Task | undefined;
  for (const task of slot) {
    const hadContainer = (task.status?.container?.containerId ?? '') !== '';
    if (hadContainer && (last === undefined || compareCreation(task, last) >= 0)) last = task;
  }
  return last;
}
