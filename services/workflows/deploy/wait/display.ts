/** Shows the progress of a command that waits. */

import { visible } from '#lib/text/visible';
import type { JobScheduleJson } from '#services/shared/api-types/cluster';
import type { DeployContext } from '../context.ts';

/** A log gets a figure that changes all the time, such as a number of bytes, this often. */
export const pipePeriodMs = 10_000;

/** Removes the numbers from the details of a line, which follow a colon or a parenthesis. */
function withoutFigures(line: string): string {
  return line.replace(/[:(].*/s, (details) => details.replace(/\b\d[\d.,]*/g, ''));
}

export function nextRunText({ NextExecution, Drill }: JobScheduleJson): string {
  if (Drill?.Copy) return `runs now, in the copy ${Drill.Copy}`;
  return NextExecution === undefined ? 'has no next run' : `runs next at ${NextExecution}`;
}

/** Shows one line of progress: redrawn on a terminal, and elsewhere once for each change. */
export class Display {
  readonly #context: DeployContext;
  readonly #quiet: boolean;
  #shown = '';
  #shownAtMs = 0;

  constructor(context: DeployContext, quiet: boolean) {
    this.#context = context;
    this.#quiet = quiet;
  }

  show(line: string): void {
    if (this.#quiet || line === this.#shown) return;
    this.#shown = line;
    this.#shownAtMs = this.#context.nowMs();
    const { live } = this.#context;
    if (live === undefined) this.#context.note(`${visible(line)}\n`);
    else live.show([{ key: '', state: 'working', text: line }]);
  }

  /** Like `show`, but a line that has only new figures is shown once in a period. For logs. */
  update(line: string): void {
    const isDue = this.#context.nowMs() - this.#shownAtMs >= pipePeriodMs;
    if (isDue || withoutFigures(line) !== withoutFigures(this.#shown)) this.show(line);
  }

  /** Shows the last line as a success. */
  end(line: string): void {
    this.show(line);
    if (!this.#quiet) this.#context.live?.show([{ key: '', state: 'done', text: line }]);
    this.leave();
  }

  /** Leaves the line as it is. */
  leave(): void {
    if (this.#shown !== '') this.#context.live?.keep();
    this.#shown = '';
  }
}
