/**
 * Prints the progress of one service, and the reports about it, to standard error. A terminal gets
 * only the reports from here; `live-lines.ts` has its progress.
 */

import { visible } from '#lib/text/visible';
import { warningLine } from '#lib/text/warning';
import type { DeployContext } from '../context.ts';
import { Display } from './display.ts';
import { problemLines } from './explanation.ts';
import { withoutIds } from './failures.ts';
import type { FailureReport, Report } from './report.ts';

/** A log gets a step of a start, such as `(preparing)`, only if it lasts this long. */
export const stepShownAfterMs = 3_000;

const withoutStep = (line: string): string => line.replace(/ \(\w+\)$/, '');

export interface PrinterOptions {
  /** Begins each line if the command has several services. */
  readonly name: string | undefined;
  readonly isQuiet: boolean;
}

export class Printer {
  readonly #context: DeployContext;
  readonly #isQuiet: boolean;
  readonly #prefix: string;
  readonly #display: Display;
  #isWaiting = false;
  #shown: string | undefined;
  /** The newest progress, and when it began. */
  #latest: { readonly line: string; readonly sinceMs: number } | undefined;
  /** What a quiet command prints only if it fails. */
  readonly #withheld: Report[] = [];
  /** A crash loop repeats its progress, which would push the cause out of sight. */
  #sinceFailure: Set<string> | undefined;

  constructor(context: DeployContext, { name, isQuiet }: PrinterOptions) {
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#prefix = name === undefined ? '' : `${name}: `;
    const note: DeployContext['note'] = (text) => context.note(`${this.#prefix}${text}`);
    this.#display = new Display({ ...context, note }, isQuiet || context.live !== undefined);
  }

  get hasProgress(): boolean {
    return this.#shown !== undefined;
  }

  progress(line: string): void {
    this.#isWaiting = true;
    const [latest, nowMs] = [this.#latest, this.#context.nowMs()];
    this.#latest = latest?.line === line ? latest : { line, sinceMs: nowMs };
    const isStep = this.#shown !== undefined && withoutStep(this.#shown) === withoutStep(line);
    if (isStep && nowMs - this.#latest.sinceMs < stepShownAfterMs) return;
    this.#shown = line;
    if (this.#sinceFailure?.has(withoutIds(line))) return;
    this.#sinceFailure?.add(withoutIds(line));
    this.#display.update(line);
  }

  /** Shows a state in which the service does not wait. */
  result(line: string): void {
    this.#isWaiting = false;
    this.#display.show(line);
  }

  /** Prints a line also with `--quiet`. */
  note(text: string): void {
    this.leave();
    this.#say(text);
  }

  report(report: Report): void {
    if (!this.#isQuiet || report.kind === 'ports') this.#print(report);
    else this.#withheld.push(report);
  }

  /** Call when the service has failed. */
  reveal(): void {
    for (const report of this.#withheld.splice(0)) this.#print(report);
  }

  leave(): void {
    this.#display.leave();
  }

  #print(report: Report): void {
    if (!this.#isWaiting) this.leave();
    switch (report.kind) {
      case 'output':
        this.#quote(report.task, report.line);
        break;
      case 'output repeats':
        this.#say(`task ${report.task} ran again, with the same output`);
        break;
      case 'output ends':
        this.#say(`not all output is shown: ${report.why}`);
        this.#say(`see "shoal service logs ${report.service}"`);
        break;
      case 'failure':
        this.#printFailure(report);
        break;
      case 'unplaced':
      case 'ports': {
        const [first = '', ...others] = problemLines(report.problem, true);
        this.#say(report.kind === 'ports' ? warningLine(first) : first);
        for (const line of others) this.#say(line);
      }
    }
  }

  #printFailure({ task, taskId, node, reason, lines, unread, advice }: FailureReport): void {
    this.#sinceFailure ??= new Set();
    const head = `task ${task} failed${node === '' ? '' : ` on node ${node}`}:`;
    const { live } = this.#context;
    if (live === undefined) this.#say(`${head} ${reason}`);
    else live.alert(`${this.#prefix}${head}`, reason);
    for (const line of lines) this.#quote(task, line);
    if (unread !== undefined) this.#say(`its output cannot be read: ${unread}`);
    else if (lines.length > 0) this.#say(`"shoal service logs ${taskId}" shows all its output`);
    if (advice !== undefined) this.#say(advice);
  }

  #say(text: string): void {
    this.#context.note(`${this.#prefix}${visible(text)}\n`);
  }

  /** The prefix keeps a program from imitating the command's own lines. */
  #quote(task: string, line: string): void {
    const { live } = this.#context;
    if (live === undefined) this.#context.note(`${visible(task)} | ${line}\n`);
    else live.quote(`${task} |`, line);
  }
}
