/**
 * The status of a job over its runs. A job without a schedule runs when it is created and at each
 * update. A job with one runs when it is due, or when an update forces it to.
 */
import { JobSchedule, JobStatus, type Service, type ServiceSpec } from '#proto/gen/swarm';
import { msOfTimestamp, timestampOfMs } from '../base/time.ts';
import { isForced } from '../service/force-count.ts';
import { firstIteration, isJob, nextIteration } from '../service/iteration.ts';
import { settings } from '../settings/table.ts';
import { hasSchedule, isDrill, scheduleOf } from './schedule.ts';

/** Enough to tell how often a job skips its runs. */
const dueTimesKept = 10;

export function newJobStatus(spec: ServiceSpec, nowMs: number): JobStatus | undefined {
  if (!isJob(spec)) return undefined;
  const first = firstIteration(nowMs);
  if (!hasSchedule(spec)) return first;
  return { ...first, lastExecution: undefined, schedule: scheduleFrom(nowMs) };
}

/** The status after an update of the service to `spec`. */
export function updatedJobStatus(
  service: Service,
  spec: ServiceSpec,
  nowMs: number,
  isRollback = false,
): JobStatus | undefined {
  if (!isJob(spec)) return undefined;
  const { spec: before, jobStatus } = service;
  const runsNow = isForced(before?.task, spec.task, isRollback);
  // Removing a schedule does not start a run.
  if (!hasSchedule(spec) && (runsNow || !hasSchedule(before))) {
    return nextIteration(jobStatus, nowMs);
  }
  const isSame = [settings.schedule.name, settings.timezone.name, settings.drill.name].every(
    (label) => before?.annotations?.labels[label] === spec.annotations?.labels[label],
  );
  const isDrillCut = runsInCopies(service) && !isDrill(spec) && !isBetweenRuns(service);
  const schedule = {
    ...(jobStatus?.schedule ?? JobSchedule.create()),
    // A forced run replaces `lastExecution`, so note here what only that says.
    decidedUntil: timestampOfMs(isSame ? decidedUntilMs(service) : nowMs),
    ...(!isSame && { recentSkips: [] }),
    // The rest of the drill would run in production.
    ...(isDrillCut && { finishedAt: timestampOfMs(nowMs) }),
  };
  if (runsNow) return { ...nextRun(jobStatus, nowMs), schedule: unfinished(schedule) };
  return { ...(jobStatus ?? JobStatus.create()), schedule };
}

/** Starts a run. All due times until now are decided with it. */
export function withRun(service: Service, nowMs: number): Service {
  const { jobStatus } = service;
  const schedule = unfinished(jobStatus?.schedule ?? JobSchedule.create());
  return {
    ...service,
    jobStatus: {
      ...nextRun(jobStatus, nowMs),
      schedule: {
        ...schedule,
        decidedUntil: timestampOfMs(nowMs),
        recentSkips: skipsWith(schedule, false),
      },
    },
  };
}

/** The first run of a scheduled job is iteration 0, as for other jobs. */
function nextRun(status: JobStatus | undefined, nowMs: number): JobStatus {
  return status?.lastExecution === undefined ? firstIteration(nowMs) : nextIteration(status, nowMs);
}

/** Gives up all due times until now. */
export function withSkippedRun(
  service: Service,
  skip: { readonly dueMs: number; readonly reason: string },
  nowMs: number,
): Service {
  const status = service.jobStatus ?? JobStatus.create();
  const schedule = {
    ...(status.schedule ?? JobSchedule.create()),
    decidedUntil: timestampOfMs(nowMs),
    skippedAt: timestampOfMs(skip.dueMs),
    skipReason: skip.reason,
    recentSkips: skipsWith(status.schedule, true),
  };
  return { ...service, jobStatus: { ...status, schedule } };
}

/** Lets the due times after `untilMs` count again. */
export function withRewoundSchedule(service: Service, untilMs: number): Service {
  const status = service.jobStatus ?? JobStatus.create();
  const schedule = status.schedule ?? JobSchedule.create();
  const decidedUntil = timestampOfMs(untilMs);
  // A run that seems to end in the future would let later runs ignore their deadline.
  const finishedAt =
    msOfTimestamp(schedule.finishedAt) > untilMs ? decidedUntil : schedule.finishedAt;
  return {
    ...service,
    jobStatus: { ...status, schedule: { ...schedule, decidedUntil, finishedAt } },
  };
}

/** The status at the end of the current run. */
export function finishedJobStatus(
  status: JobStatus,
  counts: { readonly completedTasks: number; readonly failedTasks: number },
  nowMs: number,
): JobStatus {
  const schedule = status.schedule ?? JobSchedule.create();
  const finishedAt = timestampOfMs(nowMs);
  const succeededAt = counts.failedTasks === 0 ? finishedAt : schedule.succeededAt;
  return { ...status, schedule: { ...schedule, ...counts, finishedAt, succeededAt } };
}

/** Whether the current run of the job follows a schedule, which may have been removed since. */
export function isScheduled({ spec, jobStatus }: Service): boolean {
  return hasSchedule(spec) || jobStatus?.schedule !== undefined;
}

/** Whether a scheduled job waits for its next run: no task may start. */
export function isBetweenRuns(service: Service): boolean {
  const { jobStatus } = service;
  if (!isScheduled(service)) return false;
  return jobStatus?.lastExecution === undefined || jobStatus.schedule?.finishedAt !== undefined;
}

/**
 * All due times up to this one are decided. A job that comes from Docker has no status of its
 * schedule at first; the last run is then the best that is known.
 */
export function decidedUntilMs({ jobStatus, meta }: Service): number {
  const { schedule, lastExecution } = jobStatus ?? {};
  return msOfTimestamp(schedule?.decidedUntil ?? lastExecution ?? meta?.createdAt);
}

/**
 * The first due time that is not decided. It is in the past while a run waits in the queue.
 * A job in a copy of a stack has none.
 */
export function nextDueMs(service: Service): number | undefined {
  if (service.copyId !== '') return undefined;
  return scheduleOf(service.spec)?.times.next(decidedUntilMs(service));
}

/** Whether each run of the job is a drill. Only its namesake in the drill's copy gets tasks. */
export function runsInCopies({ spec, copyId }: Service): boolean {
  return copyId === '' && isDrill(spec);
}

function skipsWith(schedule: JobSchedule | undefined, isSkipped: boolean): boolean[] {
  const skips = [isSkipped, ...(schedule?.recentSkips ?? [])].slice(0, dueTimesKept);
  return skips.slice(0, skips.lastIndexOf(true) + 1);
}

function scheduleFrom(nowMs: number): JobSchedule {
  return JobSchedule.create({ decidedUntil: timestampOfMs(nowMs) });
}

function unfinished(schedule: JobSchedule): JobSchedule {
  const drill = schedule.drill && { ...schedule.drill, attempts: 0, stack: '' };
  return { ...schedule, drill, finishedAt: undefined, completedTasks: 0, failedTasks: 0 };
}
