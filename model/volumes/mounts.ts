/** The mounts of named volumes in the spec of a task. */
import { sha256Hex } from '#lib/sha256';
import { type Mount, MountType, type TaskSpec } from '#proto/gen/swarm';
import type { VolumeOptions } from './driver-options.ts';
import { optionsText } from './report.ts';

export function namedVolumeMounts(spec: TaskSpec | undefined): readonly Mount[] {
  const mounts = spec?.container?.mounts ?? [];
  return mounts.filter(({ type, source }) => type === MountType.VOLUME && source !== '');
}

/** The length of a hash. */
const sourceKeyLengthMax = 64;

/** Stands for the source of a mount in lists, which must stay small however long a template is. */
export function sourceKey(source: string): string {
  return source.length < sourceKeyLengthMax ? source : sha256Hex(source);
}

export function sourceKeysOf(mounts: readonly Mount[]): readonly string[] {
  return mounts.map(({ source }) => sourceKey(source));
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
