/**
 * Decides whether a scheduled job runs now. Every due time is decided once: the service stores the
 * time up to which that has happened, so a new leader continues where the old one stopped.
 */

import { msOfTimestamp } from '#model/base/time';
import { scheduleOf } from '#model/schedule/schedule';
import { decidedUntilMs, isBetweenRuns, nextDueMs } from '#model/schedule/status';
import type { Service } from '#proto/gen/swarm';

/** Nodes need this long after a change of the leader to report which tasks have ended. */
export const settleMs = 15_000;
/** Timers do not follow the wall clock when it is set, so the leader looks at it this often. */
export const lookMs = 60_000;

/**
 * A decision that is further in the future than this comes from a wrong clock. A smaller step, or the
 * difference between the clocks of two managers, must not repeat a run.
 */
export const aheadMsMax = 60_000;

export type Decision =
  /** The due times after `untilMs` were decided by a clock that was ahead, and count again. */
  | { readonly kind: 'rewind'; readonly untilMs: number }
  | { readonly kind: 'run'; readonly dueMs: number }
  | { readonly kind: 'skip'; readonly dueMs: number; readonly reason: string }
  /** Until the service changes or `untilMs`, which may be Infinity. */
  | { readonly kind: 'wait'; readonly untilMs: number };

export const missedReason = 'it could not begin before its deadline';
export const overlapReason = 'the previous run was still under way';

/** `leadsSinceMs` is when this manager became the leader. */
export function decide(service: Service, nowMs: number, leadsSinceMs: number): Decision {
  const schedule = scheduleOf(service.spec);
  const dueMs = nextDueMs(service);
  const never: Decision = { kind: 'wait', untilMs: Number.POSITIVE_INFINITY };
  if (schedule === undefined || service.runsInDocker) return never;
  // The leader notices a step of the clock up to a minute late. Runs of that minute are made up.
  if (decidedUntilMs(service) > nowMs + aheadMsMax) {
    return { kind: 'rewind', untilMs: nowMs - lookMs };
  }
  if (dueMs === undefined) return never;
  if (dueMs > nowMs) return { kind: 'wait', untilMs: dueMs };
  const isUnderWay = !isBetweenRuns(service);
  if (isUnderWay && schedule.overlap === 'queue') return never;
  // Of several due times that were missed, the last one counts.
  const inTimeMs = schedule.times.next(Math.max(dueMs - 1, nowMs - schedule.deadlineMs - 1));
  const isInTime = inTimeMs !== undefined && inTimeMs <= nowMs;
  if (!isInTime && !wasQueued(service, dueMs, nowMs - schedule.deadlineMs)) {
    return { kind: 'skip', dueMs, reason: missedReason };
  }
  if (!isUnderWay || schedule.overlap === 'replace') return { kind: 'run', dueMs };
  const leadsForMs = nowMs - leadsSinceMs;
  if (leadsForMs >= 0 && leadsForMs < settleMs) {
    return { kind: 'wait', untilMs: leadsSinceMs + settleMs };
  }
  return { kind: 'skip', dueMs, reason: overlapReason };
}

/** Whether the run waited for the previous one, which ended after `sinceMs`. */
function wasQueued({ jobStatus }: Service, dueMs: number, sinceMs: number): boolean {
  const finishedMs = msOfTimestamp(jobStatus?.schedule?.finishedAt);
  return finishedMs >= dueMs && finishedMs >= sinceMs;
}
