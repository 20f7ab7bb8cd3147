/** Decides which backups are removed, and when a repository is pruned. Pure. */
import { isAfter } from '#lib/restic/order';
import type { Snapshot } from '#lib/restic/types';
import { mayBeLost } from '#manager/data/volumes/guard';
import type { ReadTx } from '#manager/state/store/types';
import { aheadMsMax } from '#manager/tasks/cron/decide';
import { targetName } from '#model/backups/targets';
import { msOfTimestamp } from '#model/base/time';
import {
  type Retention,
  type RetentionRule,
  retentionRules,
} from '#model/settings/types/retention';
import type { BackupTarget } from '#proto/gen/swarm';
import { belongTogether, configuredVolumes } from './configured.ts';
import { never } from './schedule.ts';
import { dayMs } from './state.ts';
import { statePolicyOf } from './target-spec.ts';

type Keep = Exclude<Retention, 'all'>;

/** Long enough to notice that a migration has gone wrong. */
export const manualKeptMs = 7 * dayMs;

export interface KeptSeries {
  /** Empty for the state of the cluster. */
  readonly volumeId: string;
  readonly newestId: string;
  readonly keep: Keep;
}

/**
 * The series that may lose old backups. All backups stay if a volume is lost, removed or without
 * settings, if its newest attempt has failed, if services disagree about it, or if the target is
 * damaged.
 */
export function seriesToThin(view: ReadTx, target: BackupTarget): KeptSeries[] {
  if (target.damage !== undefined) return [];
  const name = targetName(target);
  const configured = configuredVolumes(view);
  const failed = configured.filter(({ tracked }) => tracked?.backupError);
  const ofVolumes = configured.flatMap((volume) => {
    const { tracked, policy, rival } = volume;
    // A recovery needs the last backup that has all volumes of the task.
    if (failed.some((one) => belongTogether(one, volume))) return [];
    const newest = tracked?.lastBackup;
    if (newest?.target !== name || volume.target !== name || rival !== undefined) return [];
    if (newest.volumeId !== tracked?.id || mayBeLost(view, tracked)) return [];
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
export function pruneDueMs(
  { garbageSince, prunedAt, damage }: BackupTarget,
  nowMs: number,
): number {
  if (garbageSince === undefined || damage !== undefined) return never;
  const lastMs = msOfTimestamp(prunedAt);
  return prunedAt === undefined || lastMs > nowMs + aheadMsMax ? nowMs : lastMs + dayMs;
}

const periods: Readonly<Record<RetentionRule, (snapshot: Snapshot) => string | number>> = {
  last: ({ id }) => id,
  hourly: ({ timeMs }) => Math.floor(timeMs / 3_600_000),
  daily: ({ timeMs }) => Math.floor(timeMs / dayMs),
  // 1970 began on a Thursday, and weeks begin on Monday.
  weekly: ({ timeMs }) => Math.floor((timeMs / dayMs + 3) / 7),
  monthly: ({ timeMs }) => new Date(timeMs).toISOString().slice(0, 7),
  yearly: ({ timeMs }) => new Date(timeMs).getUTCFullYear(),
};

/** Each rule keeps the newest backup of each of its newest periods that have one. */
function keptBy(keep: Keep, oldestFirst: readonly Snapshot[]): Snapshot[] {
  return retentionRules.flatMap((rule) => {
    const groups = [...Map.groupBy(oldestFirst.toReversed(), periods[rule]).values()];
    return groups.slice(0, keep[rule] ?? 0).flatMap(([newest]) => newest ?? []);
  });
}

export interface Member extends Snapshot {
  /** Its upload has failed. */
  readonly isUnfinished: boolean;
}

/** `isYoung` tells whether a backup by hand is still young. */
function keptOf(
  keep: Keep,
  oldestFirst: readonly Snapshot[],
  isYoung: (snapshot: Snapshot) => boolean,
): Snapshot[] {
  const manual = oldestFirst.filter((one) => one.isManual === true && isYoung(one));
  const scheduled = oldestFirst.filter(({ isManual }) => isManual !== true);
  // Who sets nothing but `last` has asked for a number of backups, and not for a time.
  const isCount = Object.keys(keep).join() === 'last';
  return [
    ...keptBy(keep, oldestFirst),
    ...keptBy(keep, scheduled),
    ...oldestFirst.filter(({ sizeBytes }) => sizeBytes > 0).slice(-1),
    ...(isCount ? keptBy(keep, manual) : manual),
  ];
}

/**
 * The backups of a series that go. A backup by hand never displaces a scheduled one, and an
 * unfinished one displaces none. Both are held for a time, counted from the newest backup. The
 * last one with data stays, because a volume also looks empty if its disk is not mounted. Undefined
 * if the repository lacks the newest.
 */
export function surplusOf(
  oldestFirst: readonly Member[],
  { newestId, keep }: KeptSeries,
): Snapshot[] | undefined {
  const newest = oldestFirst.find(({ id }) => id === newestId);
  if (newest === undefined) return undefined;
  const earlier = oldestFirst.filter((one) => isAfter(newest, one));
  const finished = earlier.filter(({ isUnfinished }) => !isUnfinished);
  const confirmed = finished.filter(({ lacksReceipt }) => lacksReceipt !== true);
  const isYoung = ({ timeMs }: Snapshot): boolean => newest.timeMs - timeMs < manualKeptMs;
  const kept = new Set([
    ...keptOf(keep, [...confirmed, newest], isYoung),
    // A backup without a receipt displaces none. But it may be whole: a user can remove receipts.
    ...keptOf(keep, [...finished, newest], isYoung),
    ...earlier.filter((one) => one.isUnfinished && isYoung(one)),
  ]);
  return earlier.filter((one) => !kept.has(one));
}
