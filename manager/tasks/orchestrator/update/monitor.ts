/**
 * Decides when the monitor period of an update is over. That the leader has heard of no failure
 * proves nothing, because reports may be late. So the node of each new task must also have reported
 * that the task ran for the whole period.
 */

import { msOfDuration } from '#model/base/time';
import { NodeStatusState, type Task } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { lateReportMs, reportWaitMs, updateProgressDeadlineMs } from '../limits.ts';
import type { SlotKey } from '../slot.ts';
import { hasEnded, isActive, reportedAtMs } from '../task.ts';
import { attemptsOf } from './progress.ts';
import { measuredMs } from './run-times.ts';

export type Monitoring =
  | { readonly kind: 'over' }
  /** `awaited` names a report that is late, and is otherwise empty. */
  | { readonly kind: 'open'; readonly lookAgainMs: number; readonly awaited: string };

/** Call this once the update has reached all of these slots. */
export function monitoringOf(
  draft: Draft,
  keys: readonly SlotKey[],
  monitorMs: number,
): Monitoring {
  const { nowMs, leadsSinceMs, nodeOf } = draft.info;
  const slots = keys.map((key) => attemptsOf(draft, draft.slotAt(key)));
  const endMs = Math.max(0, ...slots.map((attempts) => reachedAtMs(draft, attempts))) + monitorMs;
  if (endMs > nowMs) return { kind: 'open', lookAgainMs: endMs, awaited: '' };
  if (monitorMs === 0) return { kind: 'over' };
  // A slot whose attempt has ended is judged already.
  const monitored = slots.filter((attempts) => !attempts.some(hasEnded)).flat();
  for (const task of monitored.filter(isActive)) {
    const untilMs = Math.max(endMs, leadsSinceMs) + reportPatienceMs(draft, task);
    if (untilMs <= nowMs) continue;
    const lateMs = endMs + lateReportMs;
    if (nowMs < lateMs) return { kind: 'open', lookAgainMs: lateMs, awaited: '' };
    const node = nodeOf(task.nodeId)?.description?.hostname || task.nodeId;
    const awaited = `node ${node} to report that task ${task.id} still runs`;
    return { kind: 'open', lookAgainMs: untilMs, awaited };
  }
  return { kind: 'over' };
}

/** Whether the monitor period of this running attempt is over, and its node has confirmed that. */
export function hasPassedMonitor(draft: Draft, task: Task, monitorMs: number): boolean {
  if (reachedAtMs(draft, [task]) + monitorMs > draft.info.nowMs) return false;
  return monitorMs === 0 || reportPatienceMs(draft, task) === -Infinity;
}

/** How long to wait for the node's report on the monitor period; -Infinity if none is missing. */
function reportPatienceMs({ info }: Draft, task: Task): number {
  if (info.runTimes.runningSinceMs(task) === undefined) return -Infinity;
  const ranMs = measuredMs(task.status);
  if (ranMs !== undefined && task.monitor !== undefined) {
    return ranMs >= msOfDuration(task.monitor) ? -Infinity : updateProgressDeadlineMs;
  }
  // Docker Engines report only changes. Their silence counts if they have a session.
  const isConnected = info.nodeOf(task.nodeId)?.status?.state === NodeStatusState.READY;
  return isConnected ? -Infinity : reportWaitMs;
}

/** When the slot's first attempt ran or failed; 0 if the update did not touch the slot. */
function reachedAtMs({ info }: Draft, attempts: readonly Task[]): number {
  const times = attempts.map((task) =>
    hasEnded(task) ? reportedAtMs(task) : info.runTimes.runningSinceMs(task),
  );
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? 0 : Math.min(...known);
}
