/** Decides which backup settings need an admin. */

import { isSharedWith } from '#model/access/roles';
import { backupLabelsOf, mountsWithBackups } from '#model/backups/labels';
import { deepEqual } from '#model/base/equal';
import type { ServiceSpec, UserSpec } from '#proto/gen/swarm';
import { seesVolume } from './volumes.ts';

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
