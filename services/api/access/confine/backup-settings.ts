/** Decides what needs an admin because of backups: the secrets of targets, and shared volumes. */
import type { Annotations, ServiceSpec, UserSpec } from '#proto/gen/swarm';
import { isSharedWith } from '#proto/model/access/roles';
import { backupLabelsOf, mountsWithBackups } from '#proto/model/backups/labels';
import { targetsUsing } from '#proto/model/backups/targets';
import { deepEqual } from '#proto/model/equal';
import { settings } from '#proto/model/settings/table';
import type { ResourceView } from '#proto/model/stored/stored-kind';
import { seesVolume } from './volumes.ts';

/**
 * A target's secrets open the backups of all stacks and the cluster's state with its keys. A
 * replaced version may still open them.
 */
export function targetSecretObjections(
  view: ResourceView,
  secret: Annotations | undefined,
): readonly string[] {
  const name = secret?.labels[settings.versionOf.name] ?? secret?.name ?? '';
  return targetsUsing(view, name).length > 0 ? [`the secret ${name} of a backup target`] : [];
}

/**
 * A backup freezes or stops all tasks with the volume, and its retention removes earlier backups.
 * An operator can keep the settings that an admin has made.
 */
export function sharedVolumeObjections(
  user: UserSpec,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): readonly string[] {
  const kept = mountsWithBackups(before?.task);
  return mountsWithBackups(spec.task).flatMap((mount) => {
    const { source } = mount;
    const isForeign =
      isSharedWith(user, 'volume', source) && !seesVolume({ ...user, shared: [] }, source);
    const isKept = kept.some(
      (one) => one.source === source && deepEqual(backupLabelsOf(one), backupLabelsOf(mount)),
    );
    return isForeign && !isKept ? [`backup settings for the shared volume ${source}`] : [];
  });
}
