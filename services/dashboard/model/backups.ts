/** Sums up the backups of volumes and of the cluster's state in a word and a colour. */
import type {
  BackupTargetJson,
  OperationJson,
  VolumeBackupJson,
} from '#services/api-types/storage';
import { compareHealth } from './health.ts';
import { type ProblemList, worstHealth } from './problems.ts';
import { capitalized, compareNames } from './text.ts';
import type { Health } from './tone.ts';

/** Its listed problem, or else its state. */
export function volumeBackupHealth(problems: ProblemList, volume: VolumeBackupJson): Health {
  const listed = worstHealth(problems.ofVolume(volume.NodeID, volume.Name));
  if (listed !== undefined) return listed;
  if (volume.Retired) return { label: 'Removed', tone: 'idle' };
  if (volume.NodeState === 'removed') return { label: 'Node removed', tone: 'idle' };
  if (volume.Error !== undefined) return { label: 'Last try failed', tone: 'idle' };
  if (volume.Schedule === undefined) return { label: 'Not scheduled', tone: 'idle' };
  if (volume.LastBackup === undefined || volume.Warning !== undefined)
    return { label: 'Scheduled', tone: 'idle' };
  return problems.sound('Backed up');
}

export function targetHealth(problems: ProblemList, target: BackupTargetJson): Health {
  const listed = worstHealth(problems.ofTarget(target.Name));
  if (listed !== undefined) return listed;
  if (target.LastStateBackup === undefined) return { label: 'No backup yet', tone: 'idle' };
  return target.Warning === undefined
    ? problems.sound('In use')
    : { label: 'In use', tone: 'idle' };
}

/** The outcome of one operation, like the state of a task. */
export function operationHealth({ Phase }: OperationJson): Health {
  const label = capitalized(Phase);
  if (Phase === 'failed') return { label, tone: 'bad' };
  if (Phase === 'aborting') return { label, tone: 'warn' };
  return { label, tone: Phase === 'succeeded' ? 'good' : 'busy' };
}

/** The worst first. */
export function sortedVolumes(
  problems: ProblemList,
  volumes: readonly VolumeBackupJson[],
): VolumeBackupJson[] {
  const health = (volume: VolumeBackupJson): Health => volumeBackupHealth(problems, volume);
  return volumes.toSorted(
    (a, b) => compareHealth(health(a), health(b)) || compareNames(a.Name, b.Name),
  );
}
