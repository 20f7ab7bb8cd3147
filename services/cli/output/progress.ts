/** Shows the progress of a command that waits. */

import { visible } from '#lib/text/visible';
import type { JobScheduleJson } from '#services/api-types/cluster';
import type { Context } from '../context.ts';

/** A log gets a figure that changes all the time, such as a number of bytes, this often. */
export const pipePeriodMs = 10_000;

/** Removes the numbers from the details of a line, which follow a colon or a parenthesis. */
function withoutFigures(line: string): string {
  return line.replace(/[:(].*/s, (details) => details.replace(/\b\d[\d.,]*/g, ''));
}

export function nextRunText({ NextExecution }: JobScheduleJson): string {
  return NextExecution === undefined ? 'has no next run' : `runs next at ${NextExecution}`;
}

/** Progress display: one line that is overwritten on a terminal, separate lines elsewhere. */
export class Display {
  readonly #context: Context;
  readonly #quiet: boolean;
  #shown = '';
  #shownAtMs = 0;

  constructor(context: Context, quiet: boolean) {
    this.#context = context;
    this.#quiet = quiet;
  }

  get overwrites(): boolean {
    return this.#context.isTerminal;
  }

  show(line: string): void {
    if (this.#quiet || line === this.#shown) return;
    this.#shown = line;
    this.#shownAtMs = this.#context.nowMs();
    // Bytes are not escaped, so the control sequence reaches the terminal and clears the line.
    const text = visible(line);
    this.#context.note(this.#context.isTerminal ? Buffer.from(`\r\u001b[2K${text}`) : `${text}\n`);
  }

  /** Like `show`, but a log gets a line that has only new figures once in a period. */
  update(line: string): void {
    const isDue =
      this.#context.isTerminal || this.#context.nowMs() - this.#shownAtMs >= pipePeriodMs;
    if (isDue || withoutFigures(line) !== withoutFigures(this.#shown)) this.show(line);
  }

  /** Shows the last line and moves the cursor below it. */
  end(line: string): void {
    this.show(line);
    this.leave();
  }

  /** Makes room for other text on a terminal. The next update shows the line below that. */
  erase(): void {
    if (!this.#context.isTerminal || this.#shown === '') return;
    this.#context.note(Buffer.from('\r\u001b[2K'));
    this.#shown = '';
  }

  leave(): void {
    if (!this.#quiet && this.#context.isTerminal && this.#shown !== '') this.#context.note('\n');
    this.#shown = '';
  }
}
