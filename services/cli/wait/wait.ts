/**
 * Waits until all services of a command run, or their jobs have completed, at the same moment. Ends
 * with an error as soon as one of them cannot get there. Prints a line for each change.
 */
import { InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '#lib/text/duration';
import { durationText } from '#lib/text/units';
import type { Context } from '../context.ts';
import { Exit, interruptedCode, withInterrupt } from '../exit.ts';
import { Display } from '../output/progress.ts';
import { Dependencies } from './dependencies.ts';
import { Observer } from './observe.ts';
import { judgeOldTasks, type OldTasks, oldTasksMsMax } from './old-tasks.ts';
import type { Problem } from './standing.ts';
import type { Goal, Verdict } from './verdict.ts';
import { Watch } from './watch.ts';

const pollMs = 200;
const nsPerMs = 1e6;
/**
 * How long a service may keep failing or fit on no node while no other one makes progress. Programs
 * often exit until their database has finished its first start.
 */
export const stalledMsMax = 60_000;

export interface WaitFlags {
  readonly detach?: boolean;
  readonly quiet?: boolean;
  /** In milliseconds. */
  readonly waitTimeout?: number;
}

export function waitTimeoutOption(): Option {
  const text = 'Wait at most this long, also while tasks keep failing or fit on no node';
  return new Option('--wait-timeout <duration>', text).argParser((value) => {
    const ms = parseDuration(value) / nsPerMs;
    if (ms > 0) return ms;
    throw new InvalidArgumentError('It must be above 0; --detach does not wait.');
  });
}

export interface Target extends Omit<Goal, 'resumes' | 'isDependency'> {
  readonly id: string;
  readonly name: string;
  /** Prints its progress, which is then not overwritten on a terminal. */
  readonly note?: Context['note'];
  /** Lets its paused update go on. Called once the tasks that the update has made run. */
  readonly resume?: () => Promise<void>;
}

export class ServiceFailure extends Error {
  override readonly name = 'ServiceFailure';
  readonly target: Target;
  readonly problem: Problem;

  constructor(target: Target, problem: Problem, isNamed: boolean) {
    const parts = [isNamed ? target.name : '', problem.what, problem.reason];
    super(parts.filter((part) => part !== '').join(': '));
    this.target = target;
    this.problem = problem;
  }
}

interface Watched {
  readonly target: Target;
  readonly watch: Watch;
  readonly display: Display;
  readonly note: Context['note'];
  verdict: Verdict;
  /** Whether an update or rollback has replaced tasks for this command. */
  hasReplaced?: boolean;
}

class Wait {
  readonly #context: Context;
  readonly #timeoutMs: number | undefined;
  readonly #watched: readonly Watched[];
  readonly #dependencies: Dependencies;

  constructor(context: Context, targets: readonly Target[], flags: WaitFlags) {
    this.#context = context;
    this.#timeoutMs = flags.waitTimeout;
    const isPatient = flags.waitTimeout !== undefined;
    this.#dependencies = new Dependencies(isPatient);
    this.#watched = targets.map((target) => {
      const named: Context['note'] = (text) => context.note(`${target.name}: ${text}`);
      const note = target.note ?? (targets.length > 1 ? named : undefined);
      const own = note === undefined ? context : { ...context, note, isTerminal: false };
      return {
        target,
        watch: new Watch({ ...target, resumes: target.resume !== undefined }, isPatient),
        display: new Display(own, flags.quiet === true),
        note: own.note,
        verdict: { kind: 'waiting', line: '' },
      };
    });
  }

  /** Returns false if it was interrupted. */
  async run(interrupted: AbortSignal): Promise<boolean> {
    const startMs = this.#context.nowMs();
    let movedMs = startMs;
    try {
      while (!interrupted.aborted) {
        await this.#look();
        const verdicts = this.#watched.map(({ verdict }) => verdict);
        if (verdicts.every(({ kind }) => kind === 'done')) {
          this.#warn();
          await this.#warnOfOldTasks(startMs + (this.#timeoutMs ?? Infinity), interrupted);
          return true;
        }
        const nowMs = this.#context.nowMs();
        if (verdicts.some(({ moves }) => moves)) movedMs = nowMs;
        this.#refuse(({ kind, problem }) => (kind === 'failed' ? problem : undefined));
        if (this.#timeoutMs === undefined) {
          if (nowMs - movedMs >= stalledMsMax) this.#refuse(stalled);
        } else if (nowMs - startMs >= this.#timeoutMs) this.#refuse(late(this.#timeoutMs));
        await this.#context.sleep(pollMs, interrupted);
      }
      return false;
    } finally {
      for (const { display } of this.#watched) display.leave();
    }
  }

  /** Reads one service after the other, so that a large stack needs only one connection. */
  async #look(): Promise<void> {
    const observer = new Observer(this.#context.client());
    const judged = new Set(this.#watched.map(({ target }) => target.name.toLowerCase()));
    for (const watched of this.#watched) {
      const seen = await observer.observe(watched.target.id);
      const nowMs = this.#context.nowMs();
      const own = watched.watch.judge(seen, nowMs);
      const verdict = await this.#dependencies.extend(own, seen.service, {
        observer,
        nowMs,
        judged,
      });
      watched.hasReplaced =
        !watched.target.isUnchanged && seen.service.UpdateStatus?.CompletedAt !== undefined;
      if (verdict.kind === 'waiting') watched.display.update(verdict.line);
      else if (verdict.line !== watched.verdict.line || watched.verdict.kind === 'waiting') {
        for (const line of verdict.line.split('\n')) watched.display.show(line);
      }
      watched.verdict = verdict;
      if (verdict.kind === 'resume') await watched.target.resume?.();
    }
  }

  #warn(): void {
    for (const { verdict, display, note } of this.#watched) {
      display.leave();
      for (const warning of verdict.warnings ?? []) note(`warning: ${warning}\n`);
      for (const advice of verdict.advice ?? []) note(`${advice}\n`);
    }
  }

  async #warnOfOldTasks(deadlineMs: number, interrupted: AbortSignal): Promise<void> {
    const context = this.#context;
    const untilMs = Math.min(deadlineMs, context.nowMs() + oldTasksMsMax);
    for (const { target, display, note } of this.#watched.filter((it) => it.hasReplaced)) {
      const look = async (): Promise<OldTasks> =>
        judgeOldTasks(await new Observer(context.client()).observe(target.id, true));
      let old = await look();
      while (old.isStopping && context.nowMs() < untilMs && !interrupted.aborted) {
        display.show('waiting for the old tasks to stop');
        await context.sleep(pollMs, interrupted);
        old = await look();
      }
      display.leave();
      for (const warning of old.warnings) note(`warning: ${warning}\n`);
    }
  }

  /** Throws if there is a problem with any service, and first names the others that are not done. */
  #refuse(problemOf: (verdict: Verdict) => Problem | undefined): void {
    const problems = this.#watched.map(({ verdict }) => problemOf(verdict));
    if (problems.every((problem) => problem === undefined)) return;
    const failures: ServiceFailure[] = [];
    for (const [index, { target, verdict, display, note }] of this.#watched.entries()) {
      const problem = problems[index];
      display.leave();
      if (problem === undefined) {
        if (verdict.kind !== 'done') note(`not waited for any longer: ${verdict.line}\n`);
        continue;
      }
      if (problem.advice !== undefined) note(`${problem.advice}\n`);
      failures.push(new ServiceFailure(target, problem, this.#watched.length > 1));
    }
    throw new AggregateError(failures, 'not all services run');
  }
}

function stalled({ problem }: Verdict): Problem | undefined {
  const advice =
    `no progress for ${stalledMsMax / 1000}s. The managers keep trying; ` +
    '--wait-timeout waits longer';
  return problem && { advice, ...problem };
}

function late(timeoutMs: number): (verdict: Verdict) => Problem | undefined {
  const what = `not finished after ${durationText(timeoutMs * nsPerMs)}`;
  return ({ kind, line }) => (kind === 'done' ? undefined : { what, reason: line });
}

/**
 * Resolves when all targets have arrived, or at once with `--detach`. Throws an `AggregateError` of
 * `ServiceFailure`s, and `Exit` at Ctrl-C.
 */
export async function waitFor(
  context: Context,
  targets: readonly Target[],
  flags: WaitFlags,
): Promise<void> {
  if (flags.detach === true) return;
  const wait = new Wait(context, targets, flags);
  if (await withInterrupt(context, (signal) => wait.run(signal))) return;
  const names = targets.map(({ name }) => name).join(' ');
  context.note(
    `The managers go on in the background: "shoal service ps ${names}" shows how far.\n`,
  );
  throw new Exit(interruptedCode);
}
