/**
 * Judges the leader's decisions about scheduled jobs by the manual. It computes due times by
 * arithmetic, so it knows only the schedules and time zones that are listed here.
 */
import type { Commit } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { type Service, TaskState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { hasScheduleLabel, isUsersChange, JobRuns, runNumberOf } from './job-runs.ts';
import { nameOf, servicesNamed } from './services.ts';

export const minuteMs = 60_000;
/** The period of each schedule and its first due time in a day, in minutes. */
export const schedules: Readonly<Record<string, readonly [period: number, first: number]>> = {
  '* * * * *': [1, 0],
  '*/2 * * * *': [2, 0],
  '1-59/2 * * * *': [2, 1],
  '@hourly': [60, 0],
};
/** In minutes ahead of UTC. */
export const zones: Readonly<Record<string, number>> = { UTC: 0, 'Asia/Kathmandu': 345 };

/** A new leader waits 15 s before it skips a run. */
const decisionMsMax = 20_000;
/** The time that the leader may take to see that a run has ended. */
const finishMsMax = 5_000;

function labelOf({ spec }: Service, suffix = ''): string | undefined {
  return spec?.annotations?.labels[`shoal.schedule${suffix}`];
}

/** The last due time up to `nowMs`. */
export function lastDueMs(job: Service, nowMs: number): number {
  const [period = 1, first = 0] = schedules[labelOf(job) ?? ''] ?? [];
  const shift = (zones[labelOf(job, '.timezone') ?? 'UTC'] ?? 0) - first;
  const minute = Math.floor(nowMs / minuteMs);
  return (minute - ((minute + shift) % period)) * minuteMs;
}

function deadlineMsOf(job: Service): number {
  return Number.parseInt(labelOf(job, '.deadline') ?? '10m', 10) * minuteMs;
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().slice(11, 19);
}

interface Entry {
  /** On the leader's clock: due times up to this one have had their turn. */
  coveredMs: number;
  /** On the leader's clock: when the last run ended. */
  finishedMs: number;
  /** In simulated time: since when a leader could have made a decision that is owed. */
  owedSinceMs?: number | undefined;
}

export class Timetable {
  readonly #cluster: SimCluster;
  readonly #prefix: string;
  readonly #runs: JobRuns;
  /** By service id. */
  readonly #entries = new Map<string, Entry>();
  /** The leader at the last check, and from when on it must have noticed the time. */
  #leader = { daemon: undefined as unknown, offsetMs: 0, awareMs: 0 };

  constructor(cluster: SimCluster, prefix: string) {
    this.#cluster = cluster;
    this.#prefix = prefix;
    this.#runs = new JobRuns(cluster, prefix);
    cluster.on('commit', (commit) => this.#follow(commit));
  }

  /** What the leader has yet to decide about the job; undefined if nothing. */
  owed(job: Service): string | undefined {
    const nowMs = this.#cluster.leader?.daemon?.process.clock.now();
    const entry = this.#entries.get(job.id);
    if (nowMs === undefined || entry === undefined || !hasScheduleLabel(job.spec)) return undefined;
    if (entry.coveredMs > nowMs + minuteMs) {
      return `${nameOf(job)} waits until ${timeText(entry.coveredMs)}, but it is ${timeText(nowMs)}`;
    }
    const dueMs = lastDueMs(job, nowMs);
    if (dueMs <= entry.coveredMs) return undefined;
    if (labelOf(job, '.overlap') === 'queue' && this.#mayBeUnderWay(job)) return undefined;
    return `${nameOf(job)} was due at ${timeText(dueMs)}, and has neither run nor been skipped`;
  }

  /** Reports a decision that an undisturbed leader has owed for too long. */
  check(): void {
    const cluster = this.#cluster;
    const { leader, nowMs } = cluster;
    const offsetMs = leader?.clockError.offsetMs ?? 0;
    if (leader?.daemon !== this.#leader.daemon) {
      this.#leader = { daemon: leader?.daemon, offsetMs, awareMs: nowMs };
    } else if (offsetMs !== this.#leader.offsetMs) {
      // The leader looks at its clock once a minute.
      this.#leader = { ...this.#leader, offsetMs, awareMs: nowMs + minuteMs };
    }
    const isAble = nowMs > this.#leader.awareMs && cluster.faultsSince(nowMs - 250).length === 0;
    for (const job of servicesNamed(cluster, this.#prefix)) {
      const entry = this.#entries.get(job.id);
      if (entry === undefined) continue;
      const owed = isAble ? this.owed(job) : undefined;
      entry.owedSinceMs = owed === undefined ? undefined : (entry.owedSinceMs ?? nowMs);
      if (owed !== undefined && nowMs - (entry.owedSinceMs ?? nowMs) > decisionMsMax) {
        cluster.fail('a schedule misses no run', owed);
      }
    }
  }

  /** False if the last run has certainly ended, and the leader has had the time to see it. */
  #mayBeUnderWay(job: Service): boolean {
    const run = this.#runs.runOf(job);
    if (run === undefined) return false;
    const sinceMs = this.#cluster.nowMs - finishMsMax;
    if (run.changedMs > sinceMs || this.#cluster.faultsSince(sinceMs).length > 0) return true;
    const mayRun = run.attempts.some(
      ({ task }) =>
        task.desiredState <= TaskState.COMPLETE && (task.status?.state ?? 0) <= TaskState.RUNNING,
    );
    return mayRun || (!job.jobStatus?.schedule?.finishedAt && !!this.#runs.openSlot(job));
  }

  #follow({ changes, timeMs = 0 }: Commit): void {
    for (const { table, kind, object: job, previous } of changes) {
      if (table !== 'service' || kind === 'remove') continue;
      if (!nameOf(job).startsWith(this.#prefix)) continue;
      const entry = this.#entries.get(job.id) ?? { coveredMs: timeMs, finishedMs: 0 };
      this.#entries.set(job.id, entry);
      if (previous === undefined) continue;
      if (!isUsersChange(previous, job)) this.#onDecision(previous, job, entry, timeMs);
      else if (['', '.timezone'].some((key) => labelOf(job, key) !== labelOf(previous, key))) {
        entry.coveredMs = timeMs;
      }
    }
  }

  #onDecision(before: Service, job: Service, entry: Entry, nowMs: number): void {
    const [old, status] = [before.jobStatus?.schedule, job.jobStatus?.schedule];
    const decidedMs = msOfTimestamp(status?.decidedUntil);
    if (runNumberOf(job) !== runNumberOf(before)) {
      this.#onRun(before, entry, nowMs);
    } else if (decidedMs > msOfTimestamp(old?.decidedUntil)) {
      this.#onSkip(before, entry, nowMs, status?.skipReason ?? '');
    } else if (decidedMs < msOfTimestamp(old?.decidedUntil)) {
      // Only a clock that was more than a minute ahead lets due times come twice.
      if (entry.coveredMs <= nowMs + minuteMs) return;
      this.#cluster.count('schedules continued after a clock was ahead');
      entry.coveredMs = nowMs - minuteMs;
    } else if (old?.finishedAt === undefined && status?.finishedAt !== undefined) {
      entry.finishedMs = nowMs;
      this.#onFinish(job, status.completedTasks);
    }
  }

  #onRun(job: Service, entry: Entry, nowMs: number): void {
    const cluster = this.#cluster;
    const dueMs = lastDueMs(job, nowMs);
    const facts = `${nameOf(job)} runs at ${timeText(nowMs)} for ${timeText(dueMs)}`;
    cluster.tell(facts);
    cluster.count('scheduled runs');
    if (dueMs <= entry.coveredMs) cluster.fail('a schedule runs once per time', facts);
    // The deadline of a run that has waited counts from the end of its predecessor.
    if (nowMs - Math.max(dueMs, entry.finishedMs) > deadlineMsOf(job)) {
      cluster.fail('a run begins before its deadline', facts);
    }
    if (nowMs - dueMs > finishMsMax) cluster.count('scheduled runs that were made up or queued');
    const isBusy = this.#runs
      .runOf(job)
      ?.attempts.some(
        (each) =>
          each.isRunning &&
          each.task.desiredState <= TaskState.COMPLETE &&
          !this.#runs.wasLost(each),
      );
    if (isBusy && labelOf(job, '.overlap') === 'replace') cluster.count('scheduled runs replaced');
    else if (isBusy) cluster.fail('a run ends its predecessor only if asked', facts);
    entry.coveredMs = nowMs;
  }

  #onSkip(job: Service, entry: Entry, nowMs: number, reason: string): void {
    const cluster = this.#cluster;
    const dueMs = lastDueMs(job, nowMs);
    const facts = `${nameOf(job)} skips ${timeText(dueMs)} at ${timeText(nowMs)}: ${reason}`;
    cluster.tell(facts);
    cluster.count('scheduled runs skipped');
    const isLate = nowMs - dueMs > deadlineMsOf(job);
    const overlaps = (labelOf(job, '.overlap') ?? 'skip') === 'skip' && this.#mayBeUnderWay(job);
    if (!isLate && !overlaps) cluster.fail('a schedule misses no run', facts);
    entry.coveredMs = nowMs;
  }

  #onFinish(job: Service, reported: number): void {
    const attempts = this.#runs.runOf(job)?.attempts ?? [];
    const real = new Set(attempts.filter((each) => each.exitCode === 0).map(({ slot }) => slot));
    if (reported <= real.size) return;
    const facts = `${nameOf(job)} reports ${reported} completions, and had ${real.size}`;
    this.#cluster.fail('the result of a run is true', facts);
  }
}
