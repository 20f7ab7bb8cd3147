/** What a task asks of the node's volumes when its container is created, and when it starts. */
import type { MountInput } from '#machine/containers/mounts';
import type { TaskFiles } from '#machine/containers/task-files';
import type { VolumeHeirs } from '#machine/containers/volume-heirs';
import type { ImageInfo } from '#machine/images/types';
import type { MountRequest } from '#machine/runtime/types';
import { containerIdOf } from '#model/base/container-ids';
import { carriedOf } from '#model/files/carried';
import { anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import { type ContainerSpec, MountType, type Task } from '#proto/gen/swarm';
import { originOf } from '../origins.ts';
import { uncoveredVolumes } from './carried-files.ts';

export function mountInputOf(
  task: Task,
  spec: ContainerSpec,
  image: ImageInfo,
  heirs: VolumeHeirs,
): Omit<MountInput, 'mounts' | 'context'> {
  const firstTaskId = firstTaskIdOf(task);
  return {
    imageVolumes: uncoveredVolumes(spec, image),
    carriedVolumes: carriedOf(spec.labels).volumes.map(({ volume }) => volume),
    taskId: task.id,
    inherited: firstTaskId === task.id ? undefined : { firstTaskId, heirs },
    localVolumes: task.localVolumes,
    originOf: (path) => originOf(task, path),
    isIsolated: task.isIsolated,
    copyId: task.copyId,
  };
}

/** Calls `start` once the container's `mounts` are ready, and no other task has its anonymous volumes. */
export function startWithMounts<T>(
  task: Task,
  mounts: readonly MountRequest[],
  taskFiles: TaskFiles,
  start: () => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const firstTaskId = firstTaskIdOf(task);
  const origins = mounts
    .filter(({ volume, target }) => volume && volume === anonymousVolumeName(firstTaskId, target))
    .flatMap(({ target }) => originOf(task, target) ?? []);
  const hasVolumes = task.spec?.container?.mounts.some(({ type }) => type === MountType.VOLUME);
  // A server that does not answer delays only the containers that need it.
  return taskFiles.heirs.claim(firstTaskId, origins, () =>
    hasVolumes ? taskFiles.startWithVolumes(containerIdOf(task.id), start, signal) : start(),
  );
}
