/** The mounts of named volumes in the spec of a task. */
import { type Mount, MountType, type TaskSpec } from '#proto/gen/swarm';
import type { VolumeOptions } from '../validate/volume-options.ts';
import { optionsText } from './report.ts';

export function namedVolumeMounts(spec: TaskSpec | undefined): readonly Mount[] {
  const mounts = spec?.container?.mounts ?? [];
  return mounts.filter(({ type, source }) => type === MountType.VOLUME && source !== '');
}

export function driverOptionsOf({ volumeOptions }: Mount): VolumeOptions {
  return volumeOptions?.driverConfig?.options ?? {};
}

/** The mounts of volumes that the task did not have `before`, or had with other driver options. */
export function changedMounts(
  spec: TaskSpec | undefined,
  before: TaskSpec | undefined,
): readonly Mount[] {
  const keyOf = (mount: Mount): string => `${optionsText(driverOptionsOf(mount))}${mount.source}`;
  const kept = new Set(namedVolumeMounts(before).map(keyOf));
  return namedVolumeMounts(spec).filter((mount) => !kept.has(keyOf(mount)));
}
