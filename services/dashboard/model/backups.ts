/** Sums up the backups of volumes and of the cluster's state in a word and a colour. */
import type {
  BackupTargetJson,
  DrillJson,
  VolumeBackupJson,
} from '#services/shared/api-types/backups';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import type { OmissionJson } from '#services/shared/service-spec/omission-text';
import type { ServiceRow } from '../overview.ts';
import { type ProblemList, worstHealth } from './problems.ts';
import { capitalized } from './text.ts';
import type { Health } from './tone.ts';

/** Its listed problem, or else the state that the leader has given it. */
export function volumeBackupHealth(problems: ProblemList, volume: VolumeBackupJson): Health {
  const listed = worstHealth(problems.ofVolume(volume.NodeID, volume.Name));
  if (listed !== undefined) return listed;
  if (volume.Retired) return { label: 'Removed', tone: 'idle' };
  if (volume.NodeState === 'removed') return { label: 'Node removed', tone: 'idle' };
  if (volume.State === 'missing') return { label: 'No backup', tone: 'warn' };
  if (volume.State === 'faulty') return { label: 'Backup problem', tone: 'warn' };
  if (volume.State === 'saved') return problems.sound('Backed up');
  if (volume.State === 'unneeded') return { label: 'Needs no backup', tone: 'idle' };
  return { label: volume.Schedule === undefined ? 'Not scheduled' : 'Scheduled', tone: 'idle' };
}

export function targetHealth(problems: ProblemList, target: BackupTargetJson): Health {
  const listed = worstHealth(problems.ofTarget(target.Name));
  if (listed !== undefined) return listed;
  if (target.LastStateBackup === undefined) return { label: 'No backup yet', tone: 'idle' };
  return target.Warning === undefined
    ? problems.sound('In use')
    : { label: 'In use', tone: 'idle' };
}

export function drillHealth({ Warning, NextAt, PassedAt }: DrillJson): Health {
  if (Warning !== undefined) return { label: 'Drill problem', tone: 'warn' };
  if (NextAt === undefined) return { label: 'Under way', tone: 'busy' };
  return PassedAt ? { label: 'Passed', tone: 'good' } : { label: 'Scheduled', tone: 'idle' };
}

/** The outcome of one operation, like the state of a task. */
export function operationHealth({ Phase }: OperationJson): Health {
  const label = capitalized(Phase);
  if (Phase === 'failed') return { label, tone: 'bad' };
  if (Phase === 'aborting') return { label, tone: 'warn' };
  return { label, tone: Phase === 'succeeded' ? 'good' : 'busy' };
}

/** Puts red and amber first. Otherwise it keeps the order, in which the leader has put the worst first. */
export function compareAlarm(a: Health, b: Health): number {
  const rank = ({ tone }: Health): number => ['warn', 'bad'].indexOf(tone);
  return rank(b) - rank(a);
}

/** Leaves out the volumes that have no data of a replica, unless their backups have a warning. */
export function sortedVolumes(
  problems: ProblemList,
  volumes: readonly VolumeBackupJson[],
): VolumeBackupJson[] {
  const health = (volume: VolumeBackupJson): Health => volumeBackupHealth(problems, volume);
  return volumes
    .filter(({ Retired, State }) => !Retired && State !== 'unused')
    .sort((a, b) => compareAlarm(health(a), health(b)));
}

export function volumesOfServices(
  volumes: readonly VolumeBackupJson[],
  services: readonly Pick<ServiceRow, 'Name'>[],
): VolumeBackupJson[] {
  const names = new Set(services.map(({ Name }) => Name));
  return volumes.filter(({ ServiceName = '', Services = [ServiceName] }) =>
    Services.some((name) => names.has(name)),
  );
}

/** What the services keep outside their named volumes. No backup has it. */
export function omittedMounts(
  omissions: readonly OmissionJson[],
  services: readonly Pick<ServiceRow, 'Name'>[],
): OmissionJson[] {
  const names = new Set(services.map(({ Name }) => Name));
  return omissions.filter(({ Kind, Place = '' }) => Kind !== 'volume' && names.has(Place));
}

/**
 * Replaces the state of the worst volume unless that is amber or red. Users back up bind mounts and
 * the volumes of plugins in their own way.
 */
export function omissionHealth(
  worst: Health | undefined,
  mounts: readonly OmissionJson[],
  hasBackups: boolean,
): Health | undefined {
  if (mounts.length === 0 || worst?.tone === 'warn' || worst?.tone === 'bad') return undefined;
  const tone = mounts.some(({ Kind }) => Kind === 'anonymous-volume') ? 'warn' : 'idle';
  return { label: hasBackups ? 'Partly backed up' : 'Not backed up', tone };
}

/** The other volumes of its services on its node that need backups, and that its backup lacks. */
export function leftOutOf(
  volume: VolumeBackupJson,
  all: readonly VolumeBackupJson[],
): VolumeBackupJson[] {
  const { Name, NodeID, Services = [], Together = [] } = volume;
  return all
    .filter((one) => one.NodeID === NodeID && ![Name, ...Together].includes(one.Name))
    .filter((one) => one.State !== 'unneeded' && one.Services?.some((it) => Services.includes(it)));
}
