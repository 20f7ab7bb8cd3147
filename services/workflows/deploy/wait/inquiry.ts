/**
 * Reads the output of tasks and the managers' explanations while a command waits. It works in the
 * background, and no failure of it changes the result of the command.
 */
import { json } from 'node:stream/consumers';
import { type Clock, within } from '#lib/clock';
import { messageOf } from '#lib/errors';
import type { Limiter } from '#lib/limiter';
import { withEither } from '#lib/signal';
import { adviceFor, cleanExitAdvice } from '#model/reasons/advice';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { ExplanationJson } from '#services/shared/api-types/history';
import { type Api, hasStatus, path } from '#services/shared/client/api';
import { readOnlyAdvice } from '../paths/read-only-advice.ts';
import { type Clue, Clues, followedTasksMax } from './clues.ts';
import { slotOf } from './convergence.ts';
import { namesOf, type Place } from './explanation.ts';
import { failureText, isFailure, withoutIds } from './failures.ts';
import type { Observation } from './observe.ts';
import { codeOf } from './reasons.ts';
import type { FailureReport, Report } from './report.ts';
import { outputOf } from './task-output.ts';
import type { Goal } from './verdict.ts';

/** Enough for a short stack trace. */
const lastLinesMax = 20;
export const jobLinesMax = 1_000;
/** The last lines of a job follow the report of its end within milliseconds. */
const jobEndMsMax = 3_000;
export const logMsMax = 5_000;
/** The leader waits up to 6 s for nodes. */
const explanationMsMax = 8_000;

const explainedKinds = {
  unplaced: ['placement', 'volume', 'policy', 'network', 'nodes'],
  ports: ['port'],
};

export interface InquiryDeps {
  readonly client: Api;
  /** For the deadlines of requests. */
  readonly clock: Clock;
  /** Ends all reading. */
  readonly signal: AbortSignal;
  /** Limit the connections of the whole command: for short requests, and for the output of jobs. */
  readonly requests: Limiter;
  readonly streams: Limiter;
  report(report: Report): void;
}

export class Inquiry {
  readonly #deps: InquiryDeps;
  readonly #clues: Clues;
  #place: Place | undefined;
  /** Each of these has a deadline, and none rejects. */
  readonly #reads: Promise<unknown>[] = [];
  /** By the id of a job's task: resolves to whether all its output was reported. */
  readonly #followed = new Map<string, Promise<boolean>>();
  /** By slot: the lines of the last attempt; undefined if not all were reported. */
  readonly #attempts = new Map<string | number, Promise<readonly string[] | undefined>>();
  #jobLines = 0;
  #hasOutputEnded = false;
  readonly #failedIds = new Set<string>();
  /** The errors and last lines that were reported. */
  readonly #failures = new Set<string>();

  constructor(goal: Goal, deps: InquiryDeps) {
    this.#clues = new Clues(goal);
    this.#deps = deps;
  }

  /** Call with each look at the service. */
  notice(seen: Observation, isDone: boolean, nowMs: number): void {
    this.#place = seen;
    for (const clue of this.#clues.next(seen, isDone, nowMs)) this.#start(this.#pursue(seen, clue));
  }

  /** Reports the task that ends the wait. It may be of a former spec, or of another service. */
  blame(taskId: string): void {
    const place = this.#place;
    if (place === undefined || this.#failedIds.has(taskId)) return;
    const read = async (): Promise<void> => {
      const task = await this.#get<TaskJson>(path`/tasks/${taskId}`, logMsMax);
      const service =
        task.ServiceID === place.service.ID
          ? place.service
          : await this.#get<ServiceJson>(path`/services/${task.ServiceID ?? ''}`, logMsMax);
      if (isFailure(service, task) || task.Unready)
        await this.#reportFailure({ ...place, service }, task);
    };
    this.#start(read());
  }

  /** Waits for the last lines of a job that has completed. */
  async finishOutput(): Promise<void> {
    if (this.#followed.size === 0) return;
    const ends = await within(this.#deps.clock, jobEndMsMax, Promise.all(this.#followed.values()));
    if (ends === undefined) this.#endOutput('it did not arrive in time');
  }

  /** Waits for all reports, except the output of jobs. */
  async finish(): Promise<void> {
    await Promise.all(this.#reads);
  }

  /** The daemon may be older, or refuse this user. The progress names the cause in short anyway. */
  #start(read: Promise<void>): void {
    this.#reads.push(read.catch(() => undefined));
  }

  async #pursue(seen: Observation, clue: Clue): Promise<void> {
    switch (clue.kind) {
      case 'job': {
        const slot = slotOf(seen.service, clue.task);
        const lines = this.#follow(seen, clue.task, this.#attempts.get(slot));
        this.#attempts.set(slot, lines);
        this.#followed.set(clue.task.ID, lines.then(Boolean));
        return;
      }
      case 'more jobs':
        return this.#endOutput(`the limit is ${followedTasksMax} tasks`);
      case 'failure':
        return this.#reportFailure(seen, clue.task);
      case 'unplaced':
      case 'ports': {
        const route = path`/shoal/v1/services/${seen.service.ID}/explain`;
        const { Problems } = await this.#get<ExplanationJson>(route, explanationMsMax);
        for (const problem of Problems) {
          // A port that could not be checked needs no action, but must not pass as checked.
          const matters = problem.NeedsAction || clue.kind === 'ports';
          const isWanted = matters && explainedKinds[clue.kind].includes(problem.Kind);
          if (isWanted) this.#report({ kind: clue.kind, problem });
        }
      }
    }
  }

  /**
   * Holds lines back as long as they repeat the attempt before. Returns all lines, or undefined if
   * some are missing. Never rejects.
   */
  async #follow(
    place: Place,
    task: TaskJson,
    attemptBefore: Promise<readonly string[] | undefined> | undefined,
  ): Promise<readonly string[] | undefined> {
    const { client, clock, streams, signal } = this.#deps;
    const name = namesOf(place, task).task;
    const before = (attemptBefore && (await within(clock, jobEndMsMax, attemptBefore))) ?? [];
    const lines: string[] = [];
    let shown = 0;
    const show = (): boolean => lines.slice(shown).every((line) => this.#reportLine(name, line));
    const copy = async (): Promise<readonly string[] | undefined> => {
      for await (const line of outputOf(client, task, { follow: true }, signal)) {
        const repeats = shown === 0 && line === before[lines.length];
        lines.push(line);
        if (repeats) continue;
        if (!show()) return undefined;
        shown = lines.length;
      }
      const isSame = shown === 0 && lines.length > 0 && lines.length === before.length;
      if (isSame) this.#report({ kind: 'output repeats', task: name });
      return isSame || show() ? lines : undefined;
    };
    try {
      return await streams.run(copy, signal);
    } catch (error) {
      if (!hasStatus(error, 404)) this.#endOutput(messageOf(error));
      return undefined;
    }
  }

  /** Returns false beyond the limit. */
  #reportLine(task: string, line: string): boolean {
    const fits = ++this.#jobLines <= jobLinesMax;
    if (fits) this.#report({ kind: 'output', task, line });
    else this.#endOutput(`the limit is ${jobLinesMax} lines`);
    return fits;
  }

  #endOutput(why: string): void {
    if (this.#hasOutputEnded) return;
    this.#hasOutputEnded = true;
    this.#report({ kind: 'output ends', service: this.#place?.service.Spec.Name ?? '', why });
  }

  async #reportFailure(place: Place, task: TaskJson): Promise<void> {
    this.#failedIds.add(task.ID);
    const followed = this.#followed.get(task.ID);
    const isShown = followed && (await within(this.#deps.clock, jobEndMsMax, followed));
    const hasRun = task.Status.State !== 'rejected';
    const output = hasRun && !isShown ? await this.#lastLines(task) : { lines: [] };
    const reason = failureText(task);
    const key = JSON.stringify([withoutIds(reason), output.lines]);
    if (this.#failures.has(key)) return;
    this.#failures.add(key);
    const usual = task.Status.State === 'complete' ? cleanExitAdvice : adviceFor(codeOf(task));
    const advice = readOnlyAdvice(task.Spec?.ContainerSpec?.Labels, output.lines) ?? usual;
    const about = { ...namesOf(place, task), taskId: task.ID, reason, advice };
    this.#report({ kind: 'failure', ...about, ...output });
  }

  async #lastLines(task: TaskJson): Promise<Pick<FailureReport, 'lines' | 'unread'>> {
    const lines: string[] = [];
    try {
      await this.#request(logMsMax, async (signal) => {
        const selection = { tail: String(lastLinesMax) };
        for await (const line of outputOf(this.#deps.client, task, selection, signal)) {
          if (lines.push(line) > lastLinesMax) lines.shift();
        }
      });
      return { lines };
    } catch (error) {
      return hasStatus(error, 404) ? { lines } : { lines, unread: messageOf(error) };
    }
  }

  #get<T>(route: string, limitMs: number): Promise<T> {
    return this.#request(limitMs, async (signal) => {
      return (await json(await this.#deps.client.open('GET', route, { signal }))) as T;
    });
  }

  async #request<T>(limitMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock, requests, signal } = this.#deps;
    const late = new AbortController();
    const timer = clock.schedule(limitMs, () =>
      late.abort(new Error(`no answer within ${limitMs / 1000} s`)),
    );
    try {
      return await withEither([signal, late.signal], (either) =>
        requests.run(() => work(either), either),
      );
    } catch (error) {
      throw late.signal.aborted ? late.signal.reason : error;
    } finally {
      timer.cancel();
    }
  }

  #report(report: Report): void {
    if (!this.#deps.signal.aborted) this.#deps.report(report);
  }
}
