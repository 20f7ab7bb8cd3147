/** Decides whether the data of a replica needs a backup. Pure. */
import type { ServiceVolume } from '#manager/state/places/inventory';
import { hasBackupLabels } from '#model/backups/labels';
import { isDisposable } from '#model/volumes/away';
import { isMarkedShared } from '#model/volumes/local-data';

/** Backup settings overrule the labels of the service: a disposable database may keep its dump there. */
export function needsBackup({ service, mount, isUnwritten }: ServiceVolume): boolean {
  const { spec, copyId } = service;
  if (copyId !== '') return false;
  if (hasBackupLabels(mount)) return true;
  if (isUnwritten) return false;
  return !isDisposable(spec) && !isMarkedShared(mount.target, spec?.annotations?.labels);
}
