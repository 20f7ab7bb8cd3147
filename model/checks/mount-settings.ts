/** Validates the `shoal.*` labels of the volumes in a service's mounts. */
import { isShoalError, orError, type ShoalError } from '#lib/errors';
import type { Mount, ServiceSpec } from '#proto/gen/swarm';
import { backupLabelsOf, hasBackupLabels, mountsWithBackups } from '../backups/labels.ts';
import { backupPolicyOf, parseBackupPolicy } from '../backups/policy.ts';
import { deepEqual } from '../base/equal.ts';
import { invalid } from '../base/validate.ts';
import { refuseUnknownLabels } from '../settings/validate.ts';
import { isNodeLocal } from '../volumes/data-mounts.ts';
import { driverOptionsOf } from '../volumes/mounts.ts';

function mountsOf(spec: ServiceSpec | undefined): readonly Mount[] {
  return spec?.task?.container?.mounts ?? [];
}

/** Older managers store any label, so a mount that an `earlier` spec had is not refused. */
export function validateMountSettings(
  spec: ServiceSpec,
  earlier: readonly (ServiceSpec | undefined)[],
): void {
  const stored = earlier.flatMap(mountsOf);
  const storedLabels = stored.map(({ volumeOptions }) => volumeOptions?.labels);
  for (const [at, mount] of mountsOf(spec).entries()) {
    const path = `TaskTemplate.ContainerSpec.Mounts[${at}]`;
    const labelsPath = `${path}.VolumeOptions.Labels`;
    refuseUnknownLabels('mount', mount.volumeOptions?.labels, storedLabels, labelsPath);
    if (!hasBackupLabels(mount) || stored.some((one) => deepEqual(one, mount))) continue;
    const reason = placeRefusal(mount) ?? conflictIn(spec, mount);
    if (reason !== undefined) throw invalid(labelsPath, `${subjectOf(mount)}: ${reason}`);
    const policy = orError(() => parseBackupPolicy(mount));
    if (isShoalError(policy)) throw inMount(policy, mount, path);
  }
}

function subjectOf({ source, target }: Mount): string {
  return `cannot back up ${source === '' ? `the volume at ${target}` : `volume ${source}`}`;
}

/** Puts the volume into the message of an error about a label, and the mount into its path. */
function inMount({ message, details }: ShoalError, mount: Mount, path: string): ShoalError {
  const field = String(details?.field);
  return invalid(`${path}.${field}`, `${subjectOf(mount)}: ${message.replace(` (${field})`, '')}`);
}

function placeRefusal(mount: Mount): string | undefined {
  if (
    mount.source === '' ||
    (mount.source.includes('{{') && /\.Task\.(ID|Name)\b/.test(mount.source))
  ) {
    return 'each task gets a new volume; give it a name that stays the same';
  }
  const driver = mount.volumeOptions?.driverConfig?.name ?? '';
  const options = driverOptionsOf(mount);
  if (isNodeLocal(driver, options)) return undefined;
  const kind = isNodeLocal(driver, {}) ? `type ${options.type}` : `driver ${driver}`;
  return `Shoal backs up only volumes on the disk of a node, and this one has the ${kind}`;
}

function conflictIn(spec: ServiceSpec, mount: Mount): string | undefined {
  const other = mountsWithBackups(spec.task).find(
    (one) => one.source === mount.source && !deepEqual(backupLabelsOf(one), backupLabelsOf(mount)),
  );
  return other && `its mounts at ${mount.target} and ${other.target} have different settings`;
}

/** `spec` must have passed `validateServiceSpec`. */
export function backupWarnings(spec: ServiceSpec): string[] {
  const unscheduled = mountsOf(spec).filter((mount) => backupPolicyOf(mount)?.schedule === '');
  return [...new Set(unscheduled.map(({ source }) => source))].map(
    (name) =>
      `volume ${name} has no label shoal.backup.schedule: only "shoal backup run" backs it up`,
  );
}
