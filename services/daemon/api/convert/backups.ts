/** Backups and their targets as the API shows them. */

import { must } from '#lib/assert';
import type { StoredFile } from '#lib/restic/files';
import { damageNames } from '#model/backups/damage';
import { rfc3339 } from '#model/base/time';
import { nodeStateText } from '#model/events/state-texts';
import type { DrillStatus } from '#proto/gen/swarm';
import {
  type Backup,
  type BackupOmission,
  type BackupStatus,
  BackupTargetSpec,
  type BackupTargetStatus,
  type Node,
  VolumeBackupStatusState as State,
  type TargetDamage,
  TrackedVolume,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';
import { ifSet, timeIfSet } from './meta.ts';

/** A backup of the cluster's state has no volume. */
export function backupJson(backup: Backup) {
  return {
    ID: backup.id,
    Target: backup.target,
    Time: rfc3339(backup.time),
    ...ifSet('VolumeID', backup.volumeId),
    ...ifSet('VolumeName', backup.volumeName),
    ...ifSet('Hostname', backup.hostname),
    ...ifSet('OperationID', backup.operationId),
    ...ifSet('Size', backup.sizeBytes),
    // Why it may not restore in full.
    ...ifSet('Flaw', backup.flaw),
    // The replicas that mount the volume's name have their data on other nodes.
    ...ifSet('Unused', backup.isOfUnusedVolume),
  };
}

export function storedFileJson({ path, kind, sizeBytes, mode, uid, gid, modifiedMs }: StoredFile) {
  const ModifiedAt = new Date(modifiedMs).toISOString();
  return { Path: path, Type: kind, Size: sizeBytes, Mode: mode, UID: uid, GID: gid, ModifiedAt };
}

function damageJson({ kind, detail, files, backupIds }: TargetDamage) {
  return { Kind: damageNames[kind], Detail: detail, Files: files, BackupIDs: backupIds };
}

export function targetJson({ target, warning }: BackupTargetStatus) {
  const stored = must(target, 'control returns the target');
  const { spec = BackupTargetSpec.create(), lastStateBackup, damage, wantedCheck } = stored;
  return {
    Name: spec.name,
    URL: spec.url,
    PasswordSecret: spec.passwordSecret,
    Secret: spec.secret,
    /** Of the cluster's state; empty for the defaults. */
    Schedule: spec.schedule,
    Keep: spec.keep,
    CheckSchedule: spec.checkSchedule,
    RepositoryID: stored.repositoryId,
    CreatedAt: rfc3339(stored.createdAt),
    ...ifSet('LastStateBackup', lastStateBackup && backupJson(lastStateBackup)),
    ...ifSet('StateError', stored.stateError),
    ...timeIfSet('PrunedAt', stored.prunedAt),
    ...ifSet('PruneError', stored.pruneError),
    ...timeIfSet('CheckedAt', stored.checkedAt),
    ...ifSet('CheckError', stored.checkError),
    ...(stored.missingVolumes.length > 0 && { MissingVolumes: stored.missingVolumes }),
    // What has been asked for, and has not ended.
    ...ifSet('Pending', wantedCheck && (wantedCheck.repairs ? 'repair' : 'check')),
    ...ifSet('Damage', damage && damageJson(damage)),
    ...ifSet('Warning', warning),
  };
}

/** Like the state of a node, or `removed`. */
export function ownerStateText(node: Node | undefined): string {
  return node === undefined ? 'removed' : nodeStateText(node.status);
}

const stateTexts = {
  [State.NOT_JUDGED]: undefined,
  [State.MISSING]: 'missing',
  [State.FAULTY]: 'faulty',
  [State.UNSCHEDULED]: 'unscheduled',
  [State.SAVED]: 'saved',
  [State.UNNEEDED]: 'unneeded',
  [State.UNUSED]: 'unused',
} as const;

export function backupStateText({ state }: VolumeBackupStatus) {
  return stateTexts[state];
}

function volumeBackupJson(status: VolumeBackupStatus, nodes: ReadonlyMap<string, Node>) {
  const { volume = TrackedVolume.create(), users, together } = status;
  const node = nodes.get(volume.nodeId);
  return {
    ...ifSet('ID', volume.id),
    Name: volume.name,
    NodeID: volume.nodeId,
    Hostname: node?.description?.hostname ?? volume.hostname,
    NodeState: ownerStateText(node),
    // The volume was removed or replaced. Its backups remain.
    ...ifSet('Retired', volume.isRetired),
    ...ifSet('ServiceName', status.serviceName),
    ...ifSet('Target', status.target),
    ...ifSet('Schedule', status.schedule),
    ...timeIfSet('NextAt', status.nextAt),
    ...ifSet('LastBackup', volume.lastBackup && backupJson(volume.lastBackup)),
    ...ifSet('Error', volume.backupError),
    ...ifSet('Warning', status.warning),
    ...ifSet('Recovery', status.recovery),
    ...ifSet('RecoveryCondition', status.recoveryCondition),
    ...ifSet('State', backupStateText(status)),
    // All services whose replicas have data in it.
    ...(users.length > 0 && { Services: users.map(({ serviceName }) => serviceName) }),
    // The other volumes that a backup of this one includes.
    ...(together.length > 0 && { Together: together }),
  };
}

/** Docker Engines have no `Programs`. */
function nodeSupportJson(node: Node) {
  const support = node.description?.volumeSupport;
  return {
    ID: node.id,
    Hostname: node.description?.hostname ?? '',
    State: nodeStateText(node.status),
    IsManager: node.managerStatus !== undefined,
    ...ifSet('PackageManager', node.description?.packageManager || undefined),
    ...ifSet('Programs', support && { restic: support.resticVersion, rsync: support.rsyncVersion }),
  };
}

/** By the number of `BackupOmission.Kind`. */
const omissionKinds = [
  'volume',
  'image',
  'unpinned-image',
  'bind',
  'plugin-volume',
  'anonymous-volume',
  'private-image',
] as const;

/** `Place` is the node of a `volume`, or the service that has a mount. */
function omissionJson({ kind, name, place }: BackupOmission) {
  return { Kind: omissionKinds[kind] ?? 'volume', Name: name, ...ifSet('Place', place) };
}

function drillJson(drill: DrillStatus) {
  const { nextAt, passedAt } = drill;
  return {
    Service: drill.serviceName,
    Stack: drill.stack,
    Schedule: drill.schedule,
    // Absent while a drill is under way.
    ...ifSet('NextAt', nextAt && rfc3339(nextAt)),
    ...(passedAt && {
      PassedAt: rfc3339(passedAt),
      // Until all services of its copy ran.
      RestoreSeconds: drill.restoreMs / 1_000,
      DataAgeSeconds: drill.dataAgeMs / 1_000,
    }),
    // The name of its copy, unless it waits for another drill.
    ...ifSet('Copy', drill.copy),
    ...ifSet('Warning', drill.warning),
    // The last lines of what has failed.
    ...(drill.output.length > 0 && { Output: drill.output }),
  };
}

export function backupStatusJson(status: BackupStatus, nodes: readonly Node[]) {
  const { targets, volumes, omissions, conditions, drills } = status;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return {
    Targets: targets.map(targetJson),
    Volumes: volumes.map((volume) => volumeBackupJson(volume, byId)),
    // What the services need, and no target would bring back.
    ...(omissions.length > 0 && { Omissions: omissions.map(omissionJson) }),
    // Each text completes "A restore would need".
    ...(conditions.length > 0 && { Conditions: conditions }),
    ...(drills.length > 0 && { Drills: drills.map(drillJson) }),
    Nodes: nodes.map(nodeSupportJson),
  };
}
