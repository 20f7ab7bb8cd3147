/** Finds the `shoal.backup.*` labels in the mounts of a task, without parsing them. */
import type { Mount, TaskSpec } from '#proto/gen/swarm';
import type { Labels } from '../settings/table.ts';

const prefix = 'shoal.backup.';

export function isBackupLabel(name: string): boolean {
  return name.startsWith(prefix);
}

export function backupLabelsOf({ volumeOptions }: Mount): Labels {
  const all = Object.entries(volumeOptions?.labels ?? {});
  return Object.fromEntries(all.filter(([name]) => isBackupLabel(name)));
}

export function hasBackupLabels({ volumeOptions }: Mount): boolean {
  return volumeOptions !== undefined && Object.keys(volumeOptions.labels).some(isBackupLabel);
}

export function mountsWithBackups(spec: TaskSpec | undefined): readonly Mount[] {
  return spec?.container?.mounts.filter(hasBackupLabels) ?? [];
}

/** Only the leader acts on these labels, so they make no difference to a container. */
export function withoutBackupLabels(mount: Mount): Mount {
  const { volumeOptions } = mount;
  if (volumeOptions === undefined || !hasBackupLabels(mount)) return mount;
  const others = Object.entries(volumeOptions.labels).filter(([name]) => !isBackupLabel(name));
  return { ...mount, volumeOptions: { ...volumeOptions, labels: Object.fromEntries(others) } };
}
