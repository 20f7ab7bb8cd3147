/** Decides which series of backups are thinned out, and when a repository is pruned. Pure. */
import type { Keep, Snapshot } from '#lib/restic/types';
import { aheadMsMax } from '#manager/cron/decide';
import type { ReadTx } from '#manager/store/types';
import { isReady } from '#manager/volumes/nodes';
import type { BackupTarget } from '#proto/gen/swarm';
import { statePolicyOf } from '#proto/model/backups/target-spec';
import { targetName } from '#proto/model/backups/targets';
import { msOfTimestamp } from '#proto/model/time';
import { belongTogether, configuredVolumes } from './configured.ts';
import { never } from './schedule.ts';
import { dayMs } from './state.ts';

export interface KeptSeries {
  /** Empty for the state of the cluster. */
  readonly volumeId: string;
  readonly newestId: string;
  readonly keep: Keep;
}

/**
 * The series that may lose old backups. All backups stay if a volume is lost, removed or without
 * settings, if its newest attempt has failed, or if services disagree about it.
 */
export function seriesToThin(view: ReadTx, target: BackupTarget): KeptSeries[] {
  const name = targetName(target);
  const configured = configuredVolumes(view);
  const failed = configured.filter(({ tracked }) => tracked?.backupError);
  const ofVolumes = configured.flatMap((volume) => {
    const { tracked, policy, rival, nodeId } = volume;
    // A recovery needs the last backup that has all volumes of the task.
    if (failed.some((one) => belongTogether(one, volume))) return [];
    const newest = tracked?.lastBackup;
    if (newest?.target !== name || volume.target !== name || rival !== undefined) return [];
    if (!isReady(view.node.get(nodeId)) || newest.volumeId !== tracked?.id) return [];
    return [{ volumeId: tracked.id, newestId: newest.id, keep: policy?.keep }];
  });
  const { lastStateBackup, stateError, spec } = target;
  const ofState =
    lastStateBackup === undefined || stateError !== ''
      ? []
      : [{ volumeId: '', newestId: lastStateBackup.id, keep: statePolicyOf(spec)?.keep }];
  return [...ofVolumes, ...ofState].flatMap(({ keep, ...series }) =>
    keep === undefined || keep === 'all' ? [] : [{ ...series, keep }],
  );
}

/** A prune reads the metadata of all backups and may copy much data, so it runs once a day. */
export function pruneDueMs({ garbageSince, prunedAt }: BackupTarget, nowMs: number): number {
  if (garbageSince === undefined) return never;
  const lastMs = msOfTimestamp(prunedAt);
  return prunedAt === undefined || lastMs > nowMs + aheadMsMax ? nowMs : lastMs + dayMs;
}

/**
 * restic counts backups from the latest time. Those that a wrong clock has dated after the newest
 * must not use up the rules. Returns undefined if the repository lacks the newest.
 */
export function keepIn(own: readonly Snapshot[], series: KeptSeries): Keep | undefined {
  const members = own.filter(({ volumeId }) => volumeId === series.volumeId);
  const newest = members.find(({ id }) => id === series.newestId);
  if (newest === undefined) return undefined;
  const later = members.filter((one) => one !== newest && one.timeMs >= newest.timeMs).length;
  const rules = Object.entries({ last: 1, ...series.keep });
  return Object.fromEntries(rules.map(([rule, count]) => [rule, count + later]));
}
