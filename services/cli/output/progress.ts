/** Shows the progress of a command that waits. */

import { visible } from '#lib/text/visible';
import type { JobScheduleJson } from '#services/api-types/cluster';
import type { Context } from '../context.ts';

export function nextRunText({ NextExecution }: JobScheduleJson): string {
  return NextExecution === undefined ? 'has no next run' : `runs next at ${NextExecution}`;
}

/** Progress display: one line that is overwritten on a terminal, separate lines elsewhere. */
export class Display {
  readonly #context: Context;
  readonly #quiet: boolean;
  #shown = '';

  constructor(context: Context, quiet: boolean) {
    this.#context = context;
    this.#quiet = quiet;
  }

  show(line: string): void {
    if (this.#quiet || line === this.#shown) return;
    this.#shown = line;
    // Bytes are not escaped, so the control sequence reaches the terminal and clears the line.
    const text = visible(line);
    this.#context.note(this.#context.isTerminal ? Buffer.from(`\r\u001b[2K${text}`) : `${text}\n`);
  }

  /** Shows the last line and moves the cursor below it. */
  end(line: string): void {
    this.show(line);
    this.leave();
  }

  leave(): void {
    if (!this.#quiet && this.#context.isTerminal && this.#shown !== '') this.#context.note('\n');
    this.#shown = '';
  }
}
