/** Keeps a program running that prints the kernel's notifications, and passes on what it prints. */
import type { Clock, Timer } from '#lib/clock';
import type { Logger } from '#lib/log';
import type { WatchCommand, WatchedProgram } from '../command.ts';

/** Changes come in groups: wait for the rest of them. */
export const groupMs = 200;
/** Delay before the program is restarted. Doubled each time, unless it ran for `restartMaxMs`. */
const restartFirstMs = 10_000;
const restartMaxMs = 10 * 60_000;

export interface MonitorProgramDeps {
  readonly watchCommand: WatchCommand;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called with the lines of one group of changes. */
  onOutput(text: string): void;
  /** Called when the program has ended: changes are missed until it runs again. */
  onEnd(): void;
}

export class MonitorProgram {
  readonly #command: readonly [string, ...string[]];
  readonly #deps: MonitorProgramDeps;
  #running: WatchedProgram | undefined;
  #restart: Timer | undefined;
  #group: Timer | undefined;
  #output = '';
  #isStopped = false;

  /** Starts the program. */
  constructor(command: readonly [string, ...string[]], deps: MonitorProgramDeps) {
    this.#command = command;
    this.#deps = deps;
    this.#run(restartFirstMs);
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.#restart?.cancel();
    this.#group?.cancel();
    this.#running?.stop();
  }

  #run(restartMs: number): void {
    const { watchCommand, clock, log, onEnd } = this.#deps;
    const [program, ...args] = this.#command;
    const startedAtMs = clock.monotonic();
    this.#running = watchCommand(program, args, (text) => this.#collect(text));
    void this.#running.ended.then(() => {
      this.#running = undefined;
      if (this.#isStopped) return;
      const waitMs = clock.monotonic() - startedAtMs >= restartMaxMs ? restartFirstMs : restartMs;
      // Log only the first failure in a row: a program that cannot run here would fill the log.
      if (waitMs === restartFirstMs) {
        const message =
          'a program that reports network changes has ended: networks are checked more often';
        log.warn(message, { program: this.#command.join(' ') });
      }
      onEnd();
      this.#restart = clock.schedule(waitMs, () => this.#run(Math.min(2 * waitMs, restartMaxMs)));
    });
  }

  #collect(text: string): void {
    if (this.#isStopped) return;
    this.#output += text;
    this.#group ??= this.#deps.clock.schedule(groupMs, () => {
      const end = this.#output.lastIndexOf('\n') + 1;
      const lines = this.#output.slice(0, end);
      this.#output = this.#output.slice(end);
      this.#group = undefined;
      this.#deps.onOutput(lines);
    });
  }
}
