/** Sums up the backups of volumes and of the cluster's state in a word and a colour. */
import type {
  BackupStatusJson,
  BackupTargetJson,
  OperationJson,
  VolumeBackupJson,
} from '#services/api-types/storage';
import { compareHealth, type Health } from './health.ts';
import { compareNames } from './text.ts';

export function volumeBackupHealth(volume: VolumeBackupJson): Health {
  if (volume.Retired) return { label: 'Removed', tone: 'idle' };
  if (volume.NodeState === 'removed') return { label: 'Node removed', tone: 'idle' };
  if (volume.NodeState === 'down') return { label: 'Node down', tone: 'bad' };
  if (volume.Error !== undefined) return { label: 'Failed', tone: 'bad' };
  if (volume.Warning !== undefined) return { label: 'Needs attention', tone: 'warn' };
  if (volume.LastBackup === undefined) return { label: 'No backup yet', tone: 'idle' };
  if (volume.Schedule === undefined) return { label: 'Not scheduled', tone: 'idle' };
  return { label: 'Backed up', tone: 'good' };
}

export function targetHealth({ Warning, LastStateBackup }: BackupTargetJson): Health {
  if (Warning !== undefined) return { label: 'Needs attention', tone: 'bad' };
  if (LastStateBackup === undefined) return { label: 'No backup yet', tone: 'idle' };
  return { label: 'Backed up', tone: 'good' };
}

export function operationHealth({ Phase }: OperationJson): Health {
  const label = Phase.charAt(0).toUpperCase() + Phase.slice(1);
  if (Phase === 'failed') return { label, tone: 'bad' };
  if (Phase === 'aborting') return { label, tone: 'warn' };
  return { label, tone: Phase === 'succeeded' ? 'good' : 'busy' };
}

/** The worst first. */
export function sortedVolumes(volumes: readonly VolumeBackupJson[]): VolumeBackupJson[] {
  return [...volumes].sort(
    (a, b) =>
      compareHealth(volumeBackupHealth(a), volumeBackupHealth(b)) || compareNames(a.Name, b.Name),
  );
}

/** The time of the least recent of the volumes' last backups; undefined if none has a backup. */
export function oldestBackupMs(volumes: readonly VolumeBackupJson[]): number | undefined {
  const times = volumes.flatMap(({ LastBackup, Retired, Schedule }) =>
    LastBackup === undefined || Retired || !Schedule ? [] : Date.parse(LastBackup.Time),
  );
  return times.length === 0 ? undefined : Math.min(...times);
}

export interface BackupProblem extends Health {
  readonly name: string;
  readonly text: string;
}

export function backupProblems({
  Targets,
  Volumes,
}: Pick<BackupStatusJson, 'Targets' | 'Volumes'>): readonly BackupProblem[] {
  const all = [
    ...Targets.map((target) => ({
      ...targetHealth(target),
      name: target.Name,
      text: target.Warning ?? '',
    })),
    ...Volumes.map((volume) => ({
      ...volumeBackupHealth(volume),
      name: `${volume.Name} on ${volume.Hostname}`,
      text:
        volume.Warning ??
        volume.Error ??
        `if the node is lost: shoal volume recover ${volume.Name}`,
    })),
  ];
  return all.filter(({ tone }) => tone === 'bad' || tone === 'warn').sort(compareHealth);
}
