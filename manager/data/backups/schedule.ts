/**
 * Decides which volumes are backed up now. The record of a volume has the time up to which its
 * schedule is done, so a new leader continues there, and times that were missed give one backup.
 */
import { isReady } from '#manager/data/volumes/nodes';
import type { ReadTx } from '#manager/state/store/types';
import { aheadMsMax } from '#manager/tasks/cron/decide';
import { msOfTimestamp } from '#model/base/time';
import { isOpen, openOperations, volumeOperations } from '#model/volumes/operations';
import { type VolumeOperation, VolumeOperationKind, VolumeOperationPhase } from '#proto/gen/swarm';
import { type ConfiguredVolume, groupKey, placeKey } from './configured.ts';

export const never = Number.POSITIVE_INFINITY;

/** Retries come about 1, 5, 20 and 80 minutes after the first failure, and then more slowly. */
const retry = { firstMs: 60_000, factor: 3, capMs: 6 * 3_600_000 } as const;

/** By the id of a volume: its newest backup operation that has ended. */
export type Attempts = ReadonlyMap<string, VolumeOperation>;

/** The store keeps only so many ended operations, so `known` has those that were seen earlier. */
export function attemptsIn(view: ReadTx, known: Attempts = new Map()): Attempts {
  const attempts = new Map(known);
  for (const operation of volumeOperations.all(view)) {
    if (operation.kind !== VolumeOperationKind.BACKUP || isOpen(operation)) continue;
    for (const { id } of operation.volumes) {
      const newestMs = msOfTimestamp(attempts.get(id)?.createdAt);
      if (msOfTimestamp(operation.createdAt) >= newestMs) attempts.set(id, operation);
    }
  }
  return attempts;
}

/** The next time of the schedule, which may have passed. */
export function scheduledMs({ policy, tracked }: ConfiguredVolume, nowMs: number): number {
  const doneMs = tracked?.backupDueAt === undefined ? nowMs : msOfTimestamp(tracked.backupDueAt);
  return policy?.times?.next(doneMs) ?? never;
}

/** When the backup of the last scheduled time is tried again, if it has failed. */
export function retryMs({ policy, tracked }: ConfiguredVolume, attempts: Attempts): number {
  const attempt = attempts.get(tracked?.id ?? '');
  if (policy?.times === undefined || attempt === undefined || !tracked?.backupError) return never;
  const dueMs = msOfTimestamp(tracked.backupDueAt);
  const lateMs = msOfTimestamp(attempt.createdAt) - dueMs;
  const isOwed = lateMs >= 0 && msOfTimestamp(tracked.lastBackup?.time) < dueMs;
  if (!isOwed || attempt.isCancelled) return never;
  // The user has agreed to a stop at the times of the schedule, and not all day long.
  if (policy.quiesce === 'stop' && lateMs >= retry.firstMs) return never;
  const delayMs = Math.min(Math.max(lateMs * retry.factor, retry.firstMs), retry.capMs);
  return msOfTimestamp(attempt.endedAt) + delayMs;
}

/** By `placeKey`: the operation that has the volume. */
export function busyPlaces(view: ReadTx): ReadonlyMap<string, VolumeOperation> {
  const places = new Map<string, VolumeOperation>();
  for (const operation of openOperations(view)) {
    for (const nodeId of [operation.fromNodeId, operation.toNodeId]) {
      for (const { name } of operation.volumes) places.set(placeKey({ nodeId, name }), operation);
    }
  }
  return places;
}

export interface DueGroup {
  readonly volumes: readonly ConfiguredVolume[];
  /** Those whose scheduled time has come. The others are tried again, or go along. */
  readonly scheduled: readonly ConfiguredVolume[];
}

export interface SchedulePlan {
  /** Their schedules count from now: they are new, or were done by a clock that was ahead. */
  readonly starting: readonly ConfiguredVolume[];
  readonly due: readonly DueGroup[];
  readonly wakeAtMs: number;
}

export function planBackups(
  view: ReadTx,
  configured: readonly ConfiguredVolume[],
  attempts: Attempts,
  nowMs: number,
): SchedulePlan {
  const busy = busyPlaces(view);
  const timed = configured.filter(
    ({ policy, nodeId, service }) =>
      policy?.times !== undefined && !service.runsInDocker && view.node.get(nodeId) !== undefined,
  );
  const isStarting = ({ tracked }: ConfiguredVolume): boolean =>
    tracked?.backupDueAt === undefined || msOfTimestamp(tracked.backupDueAt) > nowMs + aheadMsMax;
  const dueMs = (volume: ConfiguredVolume): number =>
    isStarting(volume) ? never : Math.min(scheduledMs(volume, nowMs), retryMs(volume, attempts));
  // One operation at a time freezes or stops a task. An upload does neither.
  const taken = new Set(
    configured
      .filter((volume) => {
        const phase = busy.get(placeKey(volume))?.phase;
        return phase !== undefined && phase !== VolumeOperationPhase.UPLOADING;
      })
      .map(({ taskKey }) => taskKey),
  );
  const due: DueGroup[] = [];
  for (const group of Map.groupBy(timed, groupKey).values()) {
    // Volumes with one schedule stay together, also if only one of them has failed.
    const volumes = [...Map.groupBy(group, ({ policy }) => policy?.schedule).values()]
      .filter((alike) => alike.some((volume) => dueMs(volume) <= nowMs))
      .filter((alike) => !alike.some((volume) => busy.has(placeKey(volume))))
      .flat();
    const [first] = volumes;
    if (first === undefined || taken.has(first.taskKey)) continue;
    if (!isReady(view.node.get(first.nodeId))) continue;
    taken.add(first.taskKey);
    due.push({ volumes, scheduled: volumes.filter((one) => scheduledMs(one, nowMs) <= nowMs) });
  }
  return {
    starting: timed.filter((volume) => isStarting(volume) && !busy.has(placeKey(volume))),
    due,
    wakeAtMs: timed.map(dueMs).reduce((min, ms) => (ms > nowMs ? Math.min(min, ms) : min), never),
  };
}
