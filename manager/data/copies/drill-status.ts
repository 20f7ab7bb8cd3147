/** Says from a job's status how its drills have gone. Pure. */

import { timeText } from '#manager/data/backups/snapshots';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { isBetweenRuns, nextDueMs, runsInCopies } from '#model/schedule/status';
import { timesIn } from '#model/schedule/times';
import { DrillStatus, type Service } from '#proto/gen/swarm';
import { drillMsMax } from './limits.ts';

/** Covers a change of the leader, and the interval at which it looks at the clock. */
const beginMsMax = 10 * 60_000;

/** Empty if the drill needs no attention. */
export function drillWarning(job: Service, nowMs: number): string {
  const { lastExecution, schedule } = job.jobStatus ?? {};
  if (schedule?.drill?.error) return `the last drill failed: ${schedule.drill.error}`;
  const [dueMs = nowMs, patienceMs] = isBetweenRuns(job)
    ? [nextDueMs(job), beginMsMax]
    : [msOfTimestamp(lastExecution), drillMsMax + beginMsMax];
  return nowMs > dueMs + patienceMs ? `the drill is overdue since ${timeText(dueMs)}` : '';
}

export function drillStatuses(view: ReadTx, nowMs: number): DrillStatus[] {
  return view.service
    .all()
    .filter(runsInCopies)
    .map((job) => {
      const { annotations } = job.spec ?? {};
      const { succeededAt, drill } = job.jobStatus?.schedule ?? {};
      const nextMs = isBetweenRuns(job) ? nextDueMs(job) : undefined;
      return DrillStatus.create({
        serviceName: annotations?.name ?? '',
        stack: stackOf(annotations),
        schedule: timesIn(annotations?.labels) ?? '',
        nextAt: nextMs === undefined ? undefined : timestampOfMs(nextMs),
        passedAt: succeededAt,
        restoreMs: drill?.restoreMs ?? 0,
        dataAgeMs: drill?.dataAgeMs ?? 0,
        copy: drill?.stack ?? '',
        warning: drillWarning(job, nowMs),
        output: drill?.error ? drill.output : [],
      });
    });
}
