/** Judges one service over time: whether it has arrived, cannot arrive, or needs longer. Pure. */

import { isDeepStrictEqual } from 'node:util';
import { compareNatural } from '#lib/text/natural';
import { nsPerMs } from '#lib/time-units';
import { stoppedFirstNote } from '#model/reasons/sentences';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import {
  hadNoPlace,
  hasEnded,
  hasFailed,
  isJob,
  isUpdating,
  mayComplete,
  rolloutOf,
} from './convergence.ts';
import { nextRunText } from './display.ts';
import { listText, namesOf } from './explanation.ts';
import { Failures, type News } from './failures.ts';
import type { Observation } from './observe.ts';
import { codeOf, updateReasonOf } from './reasons.ts';
import { ReleaseWatch } from './release.ts';
import {
  type Problem,
  problemIn,
  rollbackProblem,
  type Standing,
  standingOf,
  unknownResultOf,
} from './standing.ts';
import { UnreadyWatch } from './unready.ts';
import type { Goal, Verdict } from './verdict.ts';

const monitorDefaultMs = 5_000;
/** The managers may not have acted on a request yet when its tasks are first read. */
export const deadEndMs = 2_000;

/**
 * The error of a task that runs is a warning. That it started with an empty volume concerns only the
 * command that has started it.
 */
function warningsOf(tasks: readonly TaskJson[], { isUnchanged }: Goal): string[] {
  const running = tasks
    .filter(({ Status }) => Status.State === 'running')
    .filter((task) => !(isUnchanged && codeOf(task) === 'without-data'));
  return [...new Set(running.flatMap(({ Status }) => Status.Err || []))];
}

/** Names the replicas that had no place before, once for each cause. */
function placeWarnings({ service, nodes }: Observation, passed: readonly TaskJson[]): string[] {
  const byCause = Map.groupBy(passed, ({ Status }) => Status.Err);
  return [...byCause].map(([cause, tasks]) => {
    const names = tasks.map((task) => namesOf({ service, nodes }, task).task).sort(compareNatural);
    const subject = `${listText(names, names.length, true)} had no place before`;
    return `${subject}, and ${names.length === 1 ? 'waits' : 'wait'} for one: ${cause}`;
  });
}

function endText(service: ServiceJson, { count, passed }: Standing): string {
  if (isJob(service)) return `Job ${service.ID} completed`;
  if (passed.length === 0) return `Service ${service.ID} converged`;
  if (count === 0) return `Service ${service.ID} starts when a replica gets a place`;
  return `Service ${service.ID} converged, except for replicas without a place`;
}

/** An unready task keeps running, so only a command ends this state. */
function pausedProblem({ service, tasks }: Observation, message: string): Problem {
  const problem = problemIn(service, message);
  const isUnready = tasks.some(({ ID, Unready }) => Unready && ID === problem.taskId);
  if (!isUnready || service.UpdateStatus?.State !== 'paused') return problem;
  return { ...problem, advice: `"shoal service rollback ${service.Spec.Name}" undoes the update` };
}

function monitorMsOf({ Spec }: ServiceJson): number {
  return (Spec.UpdateConfig?.Monitor ?? 0) / nsPerMs || monitorDefaultMs;
}

function drillVerdict(
  finishedAt: string | undefined,
  { Error: reason, Copy }: Readonly<Record<'Error' | 'Copy', string>>,
): Verdict {
  const line = Copy ? `the drill runs in the copy ${Copy}` : 'the drill waits for its turn';
  if (finishedAt === undefined) return { kind: 'waiting', line, moves: true };
  if (reason === '') return { kind: 'done', line: 'The drill has passed' };
  return { kind: 'failed', line: '', problem: { what: 'the drill has failed', reason } };
}

export class Watch {
  readonly #goal: Goal;
  /** Whether to go on although the restarts of a replica look hopeless. */
  readonly #isPatient: boolean;
  readonly #failures = new Failures();
  readonly #unready = new UnreadyWatch();
  readonly #release: ReleaseWatch;
  #isPaused: boolean;
  #template: ServiceJson['Spec']['TaskTemplate'] | undefined;
  #countMax = 0;
  #deadSinceMs: number | undefined;
  #stable: { readonly ids: string; readonly sinceMs: number } | undefined;

  constructor(goal: Goal, isPatient: boolean) {
    this.#goal = goal;
    this.#isPatient = isPatient;
    this.#release = new ReleaseWatch(goal);
    this.#isPaused = goal.resumes === true;
  }

  /** Whether the tasks ran at the last look, and only time is missing for a success. */
  get isMonitoring(): boolean {
    return this.#stable !== undefined;
  }

  judge(seen: Observation, nowMs: number): Verdict {
    const { service } = seen;
    if (service.RunsInDocker) return this.#inDocker();
    const schedule = service.JobStatus?.Schedule;
    if (schedule !== undefined && this.#goal.startsRun !== true) {
      return { kind: 'done', line: `Job ${service.ID} ${nextRunText(schedule)}` };
    }
    if (schedule?.Drill) return drillVerdict(schedule.FinishedAt, schedule.Drill);
    const ofRelease = this.#judgeRelease(seen, nowMs);
    if (ofRelease !== undefined) return ofRelease;
    const standing = this.#standingOf(seen);
    const news = this.#failures.add(seen);
    const { line, held } = standing;
    this.#isPaused &&= rolloutOf(service).kind === 'failed';
    const unready = this.#unready.judge(seen, nowMs);
    // The managers decide whether an unready task fails their update.
    const late = isUpdating(service) || standing.isComplete ? undefined : unready.problem;
    const failure =
      this.#rolloutProblem(seen, news) ??
      this.#deadEnd(standing, nowMs) ??
      (this.#isPatient ? undefined : (news.cannotStart ?? late));
    if (failure !== undefined) return { kind: 'failed', line, problem: failure };
    if (this.#isStable(seen, standing, nowMs)) return this.#arrive(seen, standing);
    const isBusy = standing.isBusy || unready.isAwaited;
    const moves = standing.count > this.#countMax || (isBusy && !this.#failures.hasLoop);
    this.#countMax = Math.max(this.#countMax, standing.count);
    const problem = news.loop ?? standing.obstacle ?? unready.problem;
    return { kind: 'waiting', line, problem, moves, held };
  }

  #standingOf(seen: Observation): Standing {
    const { isDependency, mustComplete } = this.#goal;
    // A service that another one needs is not excused for a replica without a place.
    const tasks =
      isDependency || mustComplete
        ? seen.tasks.map(({ HadNoPlace: _, ...task }) => task)
        : seen.tasks;
    const standing = standingOf({ ...seen, tasks });
    if (mustComplete !== true || !mayComplete(seen.service)) return standing;
    const runs = seen.tasks.some(
      ({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running',
    );
    return runs ? { ...standing, isComplete: false, isBusy: true } : standing;
  }

  /** Whether a release holds that is not the command's concern, so that any running task counts. */
  #ignoresRelease({ ReleaseStatus: release }: ServiceJson): boolean {
    const { isDependency, earlierRelease } = this.#goal;
    if (release?.State !== 'holding') return false;
    return isDependency === true || release.Revision === earlierRelease;
  }

  #judgeRelease(seen: Observation, nowMs: number): Verdict | undefined {
    const { service } = seen;
    if (this.#ignoresRelease(service)) return undefined;
    const aborted = this.#release.abortOf(service);
    if (aborted !== undefined) return { kind: 'failed', line: 'release aborted', problem: aborted };
    const verdict = this.#release.judge(seen, nowMs, monitorMsOf(service));
    const replaced = verdict && this.#replacement(service);
    return replaced ? { kind: 'failed', line: verdict.line, problem: replaced } : verdict;
  }

  /** Shoal cannot see the tasks, so it must not report a success. It does not wait for them. */
  #inDocker(): Verdict {
    const line = 'the service still runs in Docker';
    if (this.#goal.isDependency === true) return { kind: 'done', line };
    const advice = '"shoal takeover status" shows its group, and "shoal takeover move" moves it';
    return { kind: 'failed', line, problem: { what: line, reason: '', advice } };
  }

  #arrive(seen: Observation, standing: Standing): Verdict {
    const { line, passed } = standing;
    const { service, tasks } = seen;
    this.#failures.clear();
    const problem = unknownResultOf(seen);
    if (problem !== undefined) {
      // A command that has not started the run does not answer for it.
      if (this.#goal.isUnchanged !== true) return { kind: 'failed', line, problem };
      return { kind: 'done', line, warnings: [`${problem.what}: ${problem.reason}`] };
    }
    if (!this.#isPaused) {
      const hadNoRoom = !this.#goal.isUnchanged && updateReasonOf(service).StoppedFirst;
      const warnings = [
        ...warningsOf(tasks, this.#goal),
        ...placeWarnings(seen, passed),
        ...(hadNoRoom ? [stoppedFirstNote] : []),
      ];
      return {
        kind: 'done',
        line: `${line}\n${endText(service, standing)}`,
        warnings,
        isPartial: passed.length > 0,
      };
    }
    this.#isPaused = false;
    this.#stable = undefined;
    return { kind: 'resume', line, moves: true };
  }

  #rolloutProblem(seen: Observation, { failure }: News): Problem | undefined {
    if (this.#goal.isDependency === true) return undefined;
    const { service } = seen;
    const rollout = rolloutOf(service);
    if (rollout.kind === 'failed') {
      const fails = failure !== undefined || !this.#isPaused;
      return fails ? pausedProblem(seen, rollout.message) : undefined;
    }
    if (rollout.kind === 'rolled back' && this.#goal.isRollback !== true) {
      return rollbackProblem(seen, rollout.message);
    }
    return this.#replacement(service);
  }

  #replacement(service: ServiceJson): Problem | undefined {
    this.#template ??= service.Spec.TaskTemplate;
    if (isDeepStrictEqual(this.#template, service.Spec.TaskTemplate)) return undefined;
    const advice = `"shoal service history ${service.Spec.Name}" shows who made it`;
    return { what: 'another update has replaced this one', reason: '', advice };
  }

  #deadEnd({ deadEnd }: Standing, nowMs: number): Problem | undefined {
    this.#deadSinceMs = deadEnd && (this.#deadSinceMs ?? nowMs);
    return nowMs - (this.#deadSinceMs ?? nowMs) >= deadEndMs ? deadEnd : undefined;
  }

  /** Whether the same tasks have been running for long enough. */
  #isStable(seen: Observation, standing: Standing, nowMs: number): boolean {
    if (isJob(seen.service)) return standing.isComplete;
    const wanted = seen.tasks.filter(
      (task) => !['shutdown', 'remove'].includes(task.DesiredState) && !hadNoPlace(task),
    );
    // A paused stop-first update has given up its tasks, so only a new attempt can tell more.
    if (this.#isPaused && wanted.length === 0) return standing.deadEnd === undefined;
    const live = wanted.filter((task) => !hasEnded(task));
    // If the update went on while its tasks still fail, it would stop more of the old ones.
    const isReady = this.#isPaused
      ? standing.deadEnd === undefined &&
        live.every(({ Status, Unready }) => Status.State === 'running' && !Unready)
      : standing.isComplete;
    const ids = live.map(({ ID }) => ID).join();
    const sinceMs = this.#stable?.ids === ids ? this.#stable.sinceMs : nowMs;
    this.#stable = isReady ? { ids, sinceMs } : undefined;
    // The managers end an update only when the nodes have confirmed that its tasks still run.
    const isOwn = this.#goal.isDependency !== true && !this.#ignoresRelease(seen.service);
    if (isUpdating(seen.service) && isOwn) return false;
    return isReady && nowMs - sinceMs >= this.#holdMs(seen);
  }

  #holdMs({ service, tasks }: Observation): number {
    const hasFailures = tasks.some(hasFailed);
    // The update's own monitoring has watched these tasks already.
    if (rolloutOf(service).kind === 'completed' && !hasFailures) return 0;
    const monitorMs = monitorMsOf(service);
    const isOld = this.#goal.isUnchanged === true && this.#goal.resumes !== true;
    return isOld ? Math.min(monitorMs, monitorDefaultMs) : monitorMs;
  }
}
