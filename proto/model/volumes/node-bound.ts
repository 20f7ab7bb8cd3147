/**
 * Node-bound volumes: those whose data exists on one node only. A task with such a volume belongs on
 * the node that has it.
 */
import { MountType, type Task, type TaskSpec } from '#proto/gen/swarm';
import { compareCreation } from '../clocks/creation-order.ts';
import type { VolumeOptions } from '../validate/volume-options.ts';

/** File systems whose data is on a server, so that every node sees it, or is lost with the mount. */
const unboundTypes: ReadonlySet<string> = new Set([
  'ceph',
  'cifs',
  'nfs',
  'nfs4',
  'ramfs',
  'smb3',
  'tmpfs',
]);

/** `driver` may be empty, which means `local`. The data of other drivers can be anywhere. */
export function isNodeBound(driver: string, { type = '' }: VolumeOptions): boolean {
  return (driver === '' || driver === 'local') && !unboundTypes.has(type);
}

const none: readonly string[] = [];

/** The names of the volumes that the task mounts and that are node-bound. May be templates. */
export function nodeBoundSources(spec: TaskSpec | undefined): readonly string[] {
  const mounts = spec?.container?.mounts;
  if (mounts === undefined || mounts.length === 0) return none;
  return mounts
    .filter(({ type, source, volumeOptions }) => {
      const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
      return type === MountType.VOLUME && source !== '' && isNodeBound(name, options);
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
