/** Finds the volumes that have backup settings in the mounts of services. Pure. */

import { joinCommands } from '#manager/model/backup-command';
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import { tasksOf } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { backupLabelsOf, mountsWithBackups } from '#model/backups/labels';
import { type BackupPolicy, backupPolicyOf, type Quiesce } from '#model/backups/policy';
import { defaultTarget, targetName } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { reportedRemoval, reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import { type Mount, type Service, TaskState, type TrackedVolume } from '#proto/gen/swarm';
import type { BackupRequest } from './begin.ts';

export interface ConfiguredVolume extends ServiceVolume {
  /** Undefined if the labels are invalid, which only an older manager accepts. */
  readonly policy: BackupPolicy | undefined;
  /** With the default filled in; empty if the swarm has no target. */
  readonly target: string;
  /** Absent until the leader has seen the volume with a schedule, or has backed it up. */
  readonly tracked: TrackedVolume | undefined;
  /** A service that has other settings for the volume, which do not count. */
  readonly rival: Service | undefined;
}

export function placeKey({ nodeId, name }: { nodeId: string; name: string }): string {
  return `${nodeId}/${name}`;
}

export function serviceName({ spec }: Service): string {
  return spec?.annotations?.name ?? '';
}

/** A copy of a stack keeps the labels, and gets no backups. */
export function hasBackupSettings({ spec, copyId }: Service): boolean {
  return copyId === '' && mountsWithBackups(spec?.task).length > 0;
}

/** A service may mount a volume twice, and have the settings in only one of the mounts. */
function settingsMount({ service, mount }: ServiceVolume): Mount | undefined {
  if (!hasBackupSettings(service)) return undefined;
  return mountsWithBackups(service.spec?.task).find(({ source }) => source === mount.source);
}

/** Whether the settings of the mount name its own service, as a stack file or the swarm calls it. */
export function isChosen({ service, mount }: ServiceVolume): boolean {
  const wanted = backupPolicyOf(mount)?.service ?? '';
  return [wanted, `${stackOf(service.spec?.annotations)}_${wanted}`].includes(serviceName(service));
}

/**
 * Services that share a volume cannot be made to agree, because a deployment updates one after the
 * other. Settings with a schedule count first, then those of the chosen service, then those of one
 * that writes to the volume.
 */
function compareClaims(a: ServiceVolume, b: ServiceVolume): number {
  const rank = (claim: ServiceVolume): number =>
    (backupPolicyOf(claim.mount)?.times === undefined ? 4 : 0) +
    (isChosen(claim) ? 0 : 2) +
    Number(claim.mount.readonly);
  return rank(a) - rank(b) || (a.taskKey < b.taskKey ? -1 : 1);
}

export function isRemovedByUser(view: ReadTx, { nodeId, name }: ServiceVolume): boolean {
  const node = view.node.get(nodeId);
  return reportedVolume(node, name) === undefined && reportedRemoval(node, name) !== undefined;
}

/** One entry for each volume of each node. The node may be down or removed. */
export function configuredVolumes(view: ReadTx): ConfiguredVolume[] {
  if (!view.service.all().some(hasBackupSettings)) return [];
  const claims = serviceVolumes(view).flatMap((volume) => {
    const mount = settingsMount(volume);
    return mount === undefined || isRemovedByUser(view, volume) ? [] : [{ ...volume, mount }];
  });
  const owned = trackedVolumes.all(view).filter(({ isRetired }) => !isRetired);
  const records = new Map(owned.map((record) => [placeKey(record), record]));
  const fallback = defaultTarget(view);
  return [...Map.groupBy(claims, placeKey)].flatMap(([key, ofVolume]) => {
    const [first, ...others] = [...ofVolume].sort(compareClaims);
    if (first === undefined) return [];
    const policy = backupPolicyOf(first.mount);
    const labels = backupLabelsOf(first.mount);
    const rival = others.find(({ mount }) => !deepEqual(backupLabelsOf(mount), labels))?.service;
    const target = policy?.target || (fallback === undefined ? '' : targetName(fallback));
    return [{ ...first, policy, target, tracked: records.get(key), rival }];
  });
}

/** The same for volumes that are backed up in one operation if their time has come. */
export function groupKey({ nodeId, taskKey, target }: ConfiguredVolume): string {
  return `${nodeId} ${taskKey} ${target}`;
}

/** Whether the schedule backs up both volumes in one operation each time. */
export function belongTogether(a: ConfiguredVolume, b: ConfiguredVolume): boolean {
  return groupKey(a) === groupKey(b) && a.policy?.schedule === b.policy?.schedule;
}

/** The data of a replica that is scaled to 0 is at rest, and has no task for a command. */
function shouldRun(view: ReadTx, { record, service }: ConfiguredVolume): boolean {
  const tasks = tasksOf(view, record, service.id);
  return tasks.some(({ desiredState }) => desiredState <= TaskState.RUNNING);
}

const strictestFirst: readonly Quiesce[] = ['stop', 'pause', 'none'];

/** How to back up volumes of one replica together. */
export function methodOf(
  view: ReadTx,
  volumes: readonly ConfiguredVolume[],
): Pick<BackupRequest, 'quiesce' | 'before' | 'beforeService'> {
  const wanted = volumes.map(({ policy }) => policy?.quiesce ?? 'pause');
  const running = volumes.filter((volume) => shouldRun(view, volume));
  const [first] = running.filter(({ policy }) => policy?.before);
  // If the chosen service lacks the volume, the backup fails: no other may run its command.
  const chosen = first && !isChosen(first) ? first.policy?.service : '';
  return {
    beforeService: chosen || (first ? serviceName(first.service) : ''),
    quiesce: strictestFirst.find((quiesce) => wanted.includes(quiesce)) ?? 'pause',
    before: joinCommands(running.map(({ policy }) => policy?.before ?? '')),
  };
}
