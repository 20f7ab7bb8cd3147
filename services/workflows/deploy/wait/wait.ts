/**
 * Waits until all services of a command run, or their jobs have completed, at the same moment. Ends
 * with an error as soon as one of them cannot get there. Prints the cause of each failure, and
 * the progress: on a terminal a live line for each service, and elsewhere a line for each change.
 */

import { setMaxListeners } from 'node:events';
import { systemClock } from '#lib/clock';
import { Limiter } from '#lib/limiter';
import { Exit, interruptedCode, withInterrupt } from '#lib/process/exit';
import { durationText } from '#lib/text/units';
import { visible } from '#lib/text/visible';
import { warningLine } from '#lib/text/warning';
import { nsPerMs } from '#lib/time-units';
import { NotYet, until, untilClear } from '#services/shared/client/wait';
import type { DeployContext } from '../context.ts';
import { Dependencies } from './dependencies.ts';
import { patient } from './elections.ts';
import { ExpiredHolds } from './expired-holds.ts';
import { Inquiry } from './inquiry.ts';
import { liveLineOf } from './live-lines.ts';
import { Observer } from './observe.ts';
import { judgeOldTasks, type OldTasks, oldTasksMsMax } from './old-tasks.ts';
import { Printer } from './printer.ts';
import type { Problem } from './standing.ts';
import type { Goal, Verdict } from './verdict.ts';
import { Watch } from './watch.ts';

/** For short requests, and as many for the output of jobs. sshd refuses more than ten new logins. */
const connectionsMax = 4;
/** In a longer error about a task, the task's own error gets a line of its own. */
const errorLengthMax = 160;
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
  /** Like `waitTimeout`, but tasks that keep failing still end the wait early. */
  readonly waitMsMax?: number;
}

export interface Target extends Omit<Goal, 'resumes'> {
  readonly id: string;
  readonly name: string;
  /** Its name begins each line, also if it is the only target, and its error says what failed. */
  readonly isOfStack?: boolean;
  /** Lets its paused update go on. Called once the tasks that the update has made run. */
  readonly resume?: () => Promise<void>;
}

function errorOf({ name, isOfStack }: Target, problem: Problem, isNamed: boolean): Error {
  const { what, reason, taskId } = problem;
  const subject = isOfStack === true ? `failed to deploy service ${name}` : name;
  const head = visible(isNamed || isOfStack === true ? `${subject}: ${what}` : what);
  const gap = taskId !== undefined && head.length + reason.length > errorLengthMax ? '\n  ' : ' ';
  return new Error(reason === '' ? head : `${head}:${gap}${visible(reason)}`);
}

interface Watched {
  readonly target: Target;
  readonly watch: Watch;
  readonly inquiry: Inquiry;
  readonly printer: Printer;
  verdict: Verdict;
  /** Whether an update or rollback has replaced tasks for this command. */
  hasReplaced?: boolean;
  isStoppingOld?: boolean;
  refusal?: Problem | undefined;
}

/** A stack's unchanged services get a line only while they do not run. */
function isWorthALine({ target, verdict, watch }: Watched): boolean {
  if (!(target.isOfStack && target.isUnchanged)) return true;
  return verdict.kind !== 'done' && verdict.line !== '' && !watch.isMonitoring;
}

class Wait {
  readonly #context: DeployContext;
  readonly #live: DeployContext['live'];
  readonly #timeoutMs: number;
  readonly #isPatient: boolean;
  readonly #watched: readonly Watched[];
  readonly #dependencies: Dependencies;
  readonly #holds: ExpiredHolds;
  readonly #over = new AbortController();

  constructor(context: DeployContext, targets: readonly Target[], flags: WaitFlags) {
    this.#context = context;
    this.#live = flags.quiet === true ? undefined : context.live;
    this.#timeoutMs = flags.waitTimeout ?? flags.waitMsMax ?? Infinity;
    const isPatient = flags.waitTimeout !== undefined;
    this.#isPatient = isPatient;
    this.#dependencies = new Dependencies(isPatient);
    this.#holds = new ExpiredHolds(context);
    const { signal } = this.#over;
    setMaxListeners(0, signal);
    const [requests, streams] = [new Limiter(connectionsMax), new Limiter(connectionsMax)];
    const deps = { client: context.client(), clock: systemClock, signal, requests, streams };
    this.#watched = targets.map((target) => {
      const name = target.isOfStack === true || targets.length > 1 ? target.name : undefined;
      const printer = new Printer(context, { name, isQuiet: flags.quiet === true });
      return {
        target,
        watch: new Watch({ ...target, resumes: target.resume !== undefined }, isPatient),
        inquiry: new Inquiry(target, { ...deps, report: (report) => printer.report(report) }),
        printer,
        verdict: { kind: 'waiting', line: '' },
      };
    });
  }

  /** Returns false if it was interrupted. */
  async run(interrupted: AbortSignal): Promise<boolean> {
    const startMs = this.#context.nowMs();
    let movedMs = startMs;
    interrupted.addEventListener('abort', () => this.#over.abort());
    const look = async (): Promise<boolean | NotYet> => {
      await this.#look();
      const verdicts = this.#watched.map(({ verdict }) => verdict);
      if (verdicts.every(({ kind }) => kind === 'done')) return true;
      const nowMs = this.#context.nowMs();
      if (verdicts.some(({ moves }) => moves)) movedMs = nowMs;
      await this.#refuse(({ kind, problem }) => (kind === 'failed' ? problem : undefined));
      if (!this.#isPatient && nowMs - movedMs >= stalledMsMax) await this.#refuse(stalled);
      return new NotYet('not all services run');
    };
    const wait = {
      limitMs: this.#timeoutMs,
      pace: 'quick',
      interrupted,
      // This throws, because a service is not done.
      atLimit: () => this.#refuse(late(this.#timeoutMs)).then(() => false),
      atInterrupt: () => false,
    } as const;
    try {
      if (!(await until(this.#context, wait, look))) return false;
      await this.#finishInquiries();
      this.#warn();
      await this.#warnOfOldTasks(startMs + this.#timeoutMs, interrupted);
      this.#adviseBelow();
      return true;
    } finally {
      this.#over.abort();
      this.#live?.keep();
      for (const { printer } of this.#watched) printer.leave();
      for (const [id, text] of interrupted.aborted ? [] : await this.#holds.warnings()) {
        this.#watched.find(({ target }) => target.id === id)?.printer.note(warningLine(text));
      }
    }
  }

  /** Reads one service after the other, so that a large stack needs only one connection. */
  async #look(): Promise<void> {
    const observer = new Observer(this.#context.client());
    const whole = this.#watched.filter(({ verdict }) => verdict.isPartial !== true);
    const judged = new Set(whole.map(({ target }) => target.name.toLowerCase()));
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
      if (!watched.target.isUnchanged) this.#holds.notice(seen.service);
      const { inquiry, printer } = watched;
      inquiry.notice(seen, verdict.kind === 'done', nowMs);
      // A log that has shown a wait also shows its end.
      const isShown = printer.hasProgress || isWorthALine({ ...watched, verdict });
      if (verdict.kind === 'waiting') {
        if (isShown) printer.progress(verdict.line);
      } else if (verdict.line !== watched.verdict.line || watched.verdict.kind === 'waiting') {
        if (verdict.kind === 'done') await inquiry.finishOutput();
        for (const line of isShown ? verdict.line.split('\n') : []) printer.result(line);
      }
      watched.verdict = verdict;
      this.#draw();
      if (verdict.kind === 'resume') await watched.target.resume?.();
    }
  }

  #draw(): void {
    const shown = this.#watched.filter(isWorthALine);
    this.#live?.show(
      shown.map(({ target, watch, ...rest }) =>
        liveLineOf(target.name, { ...rest, isMonitored: watch.isMonitoring }),
      ),
    );
  }

  async #finishInquiries(): Promise<void> {
    await Promise.all(this.#watched.map(({ inquiry }) => inquiry.finish()));
  }

  #warn(): void {
    for (const { verdict, printer } of this.#watched) {
      printer.leave();
      for (const warning of verdict.warnings ?? []) printer.note(warningLine(warning));
      if (this.#live === undefined) for (const text of verdict.advice ?? []) printer.note(text);
    }
  }

  /** On a terminal, what the user can do next comes last. */
  #adviseBelow(): void {
    if (this.#live === undefined) return;
    this.#live.keep();
    for (const { verdict, printer } of this.#watched) {
      for (const text of verdict.advice ?? []) printer.note(text);
    }
  }

  async #warnOfOldTasks(deadlineMs: number, interrupted: AbortSignal): Promise<void> {
    const context = this.#context;
    const untilMs = Math.min(deadlineMs, context.nowMs() + oldTasksMsMax);
    for (const watched of this.#watched.filter((it) => it.hasReplaced)) {
      const { target, printer } = watched;
      let warnings: OldTasks['warnings'] = [];
      const wait = {
        limitMs: untilMs - context.nowMs(),
        pace: 'quick',
        interrupted,
        atLimit: () => {},
        atInterrupt: () => {},
        onWait: (reason: string) => {
          printer.result(reason);
          watched.isStoppingOld = true;
          this.#draw();
        },
      } as const;
      await untilClear(context, wait, async () => {
        const old = judgeOldTasks(await new Observer(context.client()).observe(target.id, true));
        warnings = old.warnings;
        return old.isStopping ? 'waiting for the old tasks to stop' : undefined;
      });
      watched.isStoppingOld = false;
      this.#draw();
      printer.leave();
      for (const warning of warnings) printer.note(warningLine(warning));
    }
  }

  /** Throws if there is a problem with any service, and first names the others that are not done. */
  async #refuse(problemOf: (verdict: Verdict) => Problem | undefined): Promise<void> {
    const problems = this.#watched.map(({ verdict }) => problemOf(verdict));
    if (problems.every((problem) => problem === undefined)) return;
    for (const [index, watched] of this.#watched.entries()) {
      const problem = problems[index];
      watched.refusal = problem;
      if (problem?.taskId !== undefined) watched.inquiry.blame(problem.taskId);
    }
    this.#draw();
    await this.#finishInquiries();
    this.#live?.keep();
    const failures: Error[] = [];
    for (const [index, { target, verdict, printer }] of this.#watched.entries()) {
      const problem = problems[index];
      if (verdict.kind === 'done') continue;
      printer.reveal();
      if (problem === undefined) {
        if (this.#live === undefined) printer.note(`not waited for any longer: ${verdict.line}`);
        continue;
      }
      if (problem.advice !== undefined) printer.note(problem.advice);
      failures.push(errorOf(target, problem, this.#watched.length > 1));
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
 * Resolves when all targets have arrived, or at once with `--detach`. Throws an `AggregateError`
 * with an error for each service that has failed, and `Exit` at Ctrl-C.
 */
export async function waitFor(
  context: DeployContext,
  targets: readonly Target[],
  flags: WaitFlags,
): Promise<void> {
  if (flags.detach === true) return;
  const wait = new Wait(patient(context, flags), targets, flags);
  if (await withInterrupt(context, (signal) => wait.run(signal))) return;
  const names = targets.map(({ name }) => name).join(' ');
  context.note(
    `The managers go on in the background: "shoal service ps ${names}" shows how far.\n`,
  );
  throw new Exit(interruptedCode);
}
