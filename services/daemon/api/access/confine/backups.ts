/** What a viewer or operator sees of backups and moves, and which backups an operator may start. */
import { withoutStorageDetail } from '#lib/restic/problems';
import type { CallOptions } from '#lib/rpc/types';
import { coversStack } from '#model/access/roles';
import {
  type Backup,
  type BackupOmission,
  BackupOmissionKind,
  type BackupStatus,
  BackupTarget,
  BackupTargetSpec,
  type BackupTargetStatus,
  type ListBackupsResponse,
  type ListVolumeOperationsResponse,
  type RunBackupRequest,
  type UserSpec,
  type VolumeBackupStatus,
  type VolumeOperationStatus,
} from '#proto/gen/swarm';
import { refusal } from '../refusal.ts';
import { notFound, type Scope } from './scope.ts';
import { seesVolume } from './volumes.ts';

/** Only admins see the URL and the secrets of a target. Its errors may name both. */
function withoutAccess({ target, warning }: BackupTargetStatus): BackupTargetStatus {
  const { name = '', schedule = '', keep = '' } = target?.spec ?? {};
  return {
    target: BackupTarget.create({
      spec: BackupTargetSpec.create({ name, schedule, keep }),
      createdAt: target?.createdAt,
      lastStateBackup: target?.lastStateBackup,
      checkedAt: target?.checkedAt,
    }),
    warning: warning && `the backups to target ${name} need attention: ask an admin`,
  };
}

/** An admin may give a service a volume of any name. Its backups concern the service's users, too. */
function ownVolumes(user: UserSpec, all: readonly VolumeBackupStatus[]): VolumeBackupStatus[] {
  const own = all
    .map((one) => ({ ...one, users: one.users.filter(({ stack }) => coversStack(user, stack)) }))
    .filter(({ volume, users }) => users.length > 0 || seesVolume(user, volume?.name ?? ''));
  const names = new Set(own.map(({ volume }) => volume?.name));
  return own.map(({ volume, warning, together, ...status }) => ({
    ...status,
    volume: volume && { ...volume, backupError: withoutStorageDetail(volume.backupError) },
    warning: withoutStorageDetail(warning),
    together: together.filter((name) => names.has(name)),
  }));
}

/** An omitted image names no service, so only users of all stacks see it. */
function ownBackups(scope: Scope, status: BackupStatus): BackupStatus {
  const { targets, volumes, omissions } = status;
  const own = ownVolumes(scope.user, volumes);
  const drills = status.drills.filter(({ stack }) => coversStack(scope.user, stack));
  if (scope.isWholeSwarm)
    return { ...status, targets: targets.map(withoutAccess), volumes: own, drills };
  const names = new Set(own.map(({ volume }) => volume?.name));
  const isOwn = ({ kind, name, place }: BackupOmission): boolean =>
    kind === BackupOmissionKind.VOLUME
      ? names.has(name) || seesVolume(scope.user, name)
      : scope.view.service.where('name', place.toLowerCase()).some(scope.owns);
  return { omissions: omissions.filter(isOwn), conditions: [], targets: [], volumes: own, drills };
}

export function shownOperation(status: VolumeOperationStatus): VolumeOperationStatus {
  const { operation, message } = status;
  return {
    ...status,
    operation: operation && { ...operation, error: withoutStorageDetail(operation.error) },
    message: withoutStorageDetail(message),
  };
}

/** The cluster's state has no volume, so users of some stacks do not see it. */
function seesBackup(user: UserSpec, { volumeName }: Backup): boolean {
  return seesVolume(user, volumeName);
}

/** The messages of an operation may name any of its volumes. */
function seesOperation(user: UserSpec, { operation }: VolumeOperationStatus): boolean {
  return operation?.volumes.every(({ name }) => seesVolume(user, name)) === true;
}

export function storageFilters(scope: Scope) {
  const { user } = scope;
  return {
    getBackupStatus: (status: BackupStatus): BackupStatus => ownBackups(scope, status),
    listBackups: ({ backups, warnings }: ListBackupsResponse): ListBackupsResponse => ({
      backups: backups.filter((backup) => seesBackup(user, backup)),
      warnings: warnings.length === 0 ? [] : ['not all targets can be read: ask an admin'],
    }),
    listVolumeOperations: (
      response: ListVolumeOperationsResponse,
    ): ListVolumeOperationsResponse => ({
      operations: response.operations
        .filter((status) => seesOperation(user, status))
        .map(shownOperation),
    }),
    getVolumeOperation: (status: VolumeOperationStatus): VolumeOperationStatus => {
      if (seesOperation(user, status)) return shownOperation(status);
      throw notFound('volume operation', status.operation?.id ?? '');
    },
  };
}

/** An operator may start early what the settings of their own services would start anyway. */
export async function checkRunBackup(
  scope: Scope,
  { volumeName, target }: RunBackupRequest,
  options?: CallOptions,
): Promise<void> {
  const { user } = scope;
  if (volumeName === '') throw refusal(user, "back up the cluster's state", 'ask an admin');
  const action = `back up volume ${volumeName}`;
  if (target !== '') throw refusal(user, `${action} to a chosen target`, 'leave out --target');
  const [{ volumes }, { services }] = await Promise.all([
    scope.control.getBackupStatus({ all: false }, options),
    scope.control.listServices({ filters: undefined }, options),
  ]);
  const own = new Set(services.filter(scope.owns).map(({ spec }) => spec?.annotations?.name));
  const named = volumes.filter(
    ({ volume, serviceName }) => volume?.name === volumeName && serviceName !== '',
  );
  const isOwn = named.length > 0 && named.every(({ serviceName }) => own.has(serviceName));
  if (isOwn && seesVolume(user, volumeName)) return;
  throw refusal(user, action, "no service of the user's stacks has backup settings for it");
}
