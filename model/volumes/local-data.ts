/** The mounts whose data is on one node, and what the labels of a service say about them. */
import { type Mount, MountType, type ServiceSpec, type TaskSpec } from '#proto/gen/swarm';
import { invalidLabel, readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { isDataPath, isNodeLocal } from './data-mounts.ts';
import { normalPath, normalSource } from './normal-path.ts';

/** Whether the replicas run on one node. The label also says that they can share their files. */
export function staysTogether(spec: ServiceSpec | undefined): boolean {
  return spec?.annotations?.labels[settings.volumesTogether.name] === 'true';
}

export function isMarkedShared(target: string, labels: Labels | undefined): boolean {
  const targets = readStored(labels, settings.volumesShared).map(normalPath);
  return targets.includes(normalPath(target));
}

/** True for a named local volume, and for a writable bind mount that may have data. */
export function isLocalData({ type, source, readonly, volumeOptions }: Mount): boolean {
  if (type === MountType.BIND) return !readonly && isDataPath(source);
  const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
  return type === MountType.VOLUME && source !== '' && isNodeLocal(name, options);
}

/** The labels are those of `service`, because they change while its tasks run on. */
export function localDataOf(task: TaskSpec | undefined, service: ServiceSpec | undefined): Mount[] {
  const labels = service?.annotations?.labels;
  const mounts = task?.container?.mounts ?? [];
  return mounts.filter((mount) => isLocalData(mount) && !isMarkedShared(mount.target, labels));
}

/** The sources of the bind mounts among `localDataOf`. They may be templates. */
export function dataPathsOf(
  task: TaskSpec | undefined,
  service: ServiceSpec | undefined,
): string[] {
  return localDataOf(task, service)
    .filter(({ type }) => type === MountType.BIND)
    .map(({ source }) => normalSource(source));
}

export function mountsSource(task: TaskSpec | undefined, { source }: Mount): boolean {
  const mounts = task?.container?.mounts ?? [];
  return mounts.some((mount) => normalSource(mount.source) === normalSource(source));
}

/** False if a template gives each task or node a name of its own. */
export function isCommon({ source }: Mount): boolean {
  return !(source.includes('{{') && /\.(Task|Node)\b/.test(source));
}

export function dataText({ type, source }: Mount): string {
  return `${type === MountType.BIND ? 'folder' : 'volume'} ${source}`;
}

/** Throws `invalid_argument` with the label. */
export function validateTogether(spec: ServiceSpec): void {
  if (!staysTogether(spec)) return;
  const { name } = settings.volumesTogether;
  if ((spec.global ?? spec.globalJob) !== undefined) {
    throw invalidLabel(name, 'a global service runs on every node: make it a replicated one');
  }
  if ((spec.task?.placement?.maxReplicas ?? 0) > 0) {
    throw invalidLabel(name, 'all replicas run on one node: remove the limit of replicas per node');
  }
  const own = localDataOf(spec.task, spec).find((mount) => !isCommon(mount));
  if (own === undefined) return;
  throw invalidLabel(
    name,
    `the replicas cannot share ${dataText(own)}, which is named after the task or the node: ` +
      `remove the template or, for a cache, add ${own.target} to ${settings.volumesShared.name}`,
  );
}
