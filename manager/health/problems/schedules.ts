/** Judges whether a scheduled job runs at its due times. Pure. */
import { hint, type Scope, serviceName, updateHint } from '#manager/health/explain/finding';
import { problemRecords } from '#model/problems/open';
import { scheduleOf } from '#model/schedule/schedule';
import { isBetweenRuns, nextDueMs } from '#model/schedule/status';
import { ProblemSeverity } from '#proto/gen/swarm';
import { ofService, returnsMin, type Symptom, symptom, undecided } from './symptom.ts';

/** The due times that have passed while the next run waits in the queue, up to `returnsMin`. */
function queuedOf({ service, nowMs }: Scope): number {
  let [count, dueMs] = [0, nextDueMs(service)];
  while (count < returnsMin && dueMs !== undefined && dueMs <= nowMs) {
    count += 1;
    dueMs = scheduleOf(service.spec)?.times.next(dueMs);
  }
  return count;
}

/** Whether more runs have followed the last skip than lay between any two skips, and at least two. */
function isCalm(skips: readonly boolean[]): boolean {
  const at = skips.flatMap((isSkipped, index) => (isSkipped ? index : []));
  const pauses = at.slice(1).map((index, later) => index - (at[later] ?? 0) - 1);
  return (at[0] ?? Number.POSITIVE_INFINITY) > Math.max(1, ...pauses);
}

export function judgeSchedule(scope: Scope): Symptom[] {
  const { view, service } = scope;
  const schedule = scheduleOf(service.spec);
  if (schedule === undefined) return [];
  const id = `schedule/${service.id}`;
  const { recentSkips = [], skipReason = '' } = service.jobStatus?.schedule ?? {};
  const skipped = recentSkips.filter(Boolean).length;
  const isListed = problemRecords.get(view, id) !== undefined;
  const isUnderWay = !isBetweenRuns(service);
  const mayQueue = isUnderWay && schedule.overlap === 'queue';
  let cause: string;
  if (mayQueue && queuedOf(scope) === returnsMin) {
    cause = `its run has lasted for ${returnsMin} due times or more, and the next one waits`;
  } else if ((isListed || skipped >= returnsMin) && !isCalm(recentSkips)) {
    cause = `has skipped ${skipped} of its last runs: ${skipReason}`;
  } else return mayQueue ? [undecided(id)] : [];
  const help = isUnderWay
    ? updateHint(scope, 'If the run hangs, end it and begin another', '--force')
    : hint('See its runs', 'service', 'ps', serviceName(scope));
  const severity = ProblemSeverity.WARNING;
  return [
    symptom(id, ofService(service), {
      kind: 'runs-skipped',
      severity,
      cause,
      hints: [help],
      patienceMs: 0,
    }),
  ];
}
