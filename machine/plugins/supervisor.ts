/**
 * Keeps the process of one plugin as its record wants it. It never ends a process that runs, even
 * one that does not answer, because that would break the mounts that still work.
 */
import { Backoff, type BackoffOptions } from '#lib/backoff';
import { type Clock, pause, sleep } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { withEither } from '#lib/signal';
import type { PluginRecord, PluginRunner } from './types.ts';

/** As in Docker. */
export const stopGraceMs = 10_000;
/** How long `enable` waits for the socket by default. After a restart, a warning comes then. */
export const listenMsDefault = 30_000;
const restartPauses: BackoffOptions = { firstMs: 200, capMs: 30_000 };
/** After a run of this length, the next restart comes at once. */
const stableRunMs = 30_000;
const socketLooks: BackoffOptions = { firstMs: 20, capMs: 1_000 };

export interface SupervisorDeps {
  readonly runner: PluginRunner;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

function exitText(code: number | undefined): string {
  return code === undefined ? 'its process has ended' : `it exited with code ${code}`;
}

/**
 * Starts the plugin unless it runs, and resolves once it listens. Errors: failed_precondition if it
 * exits first; those of `ensureStarted`; the reason of `signal`.
 */
export async function bringUp(
  record: PluginRecord,
  { runner, clock, random }: SupervisorDeps,
  signal: AbortSignal,
): Promise<void> {
  await runner.ensureStarted(record);
  const done = new AbortController();
  const listening = async (either: AbortSignal): Promise<void> => {
    const looks = new Backoff(socketLooks, random);
    while (!(await runner.listens(record))) await sleep(clock, looks.nextMs(), either);
  };
  const exiting = async (either: AbortSignal): Promise<never> => {
    throw new ShoalError('failed_precondition', exitText(await runner.wait(record.id, either)));
  };
  await withEither([signal, done.signal], (either) =>
    Promise.race([listening(either), exiting(either)]).finally(() => done.abort()),
  );
}

export class Supervisor {
  readonly #record: PluginRecord;
  readonly #deps: SupervisorDeps;
  readonly #onChange: () => void;
  readonly #abort = new AbortController();
  readonly #running: Promise<void>;
  #isListening: boolean;
  #problem = '';

  /** `isListening` says that the caller has just brought the plugin up. */
  constructor(
    { record, isListening }: { readonly record: PluginRecord; readonly isListening: boolean },
    deps: SupervisorDeps & { readonly onChange: () => void },
  ) {
    this.#record = record;
    this.#deps = deps;
    this.#onChange = deps.onChange;
    this.#isListening = isListening;
    this.#running = record.isEnabled ? this.#keepRunning() : this.#ensureStopped();
  }

  get isListening(): boolean {
    return this.#isListening;
  }

  /** Why the plugin does not run; empty if it does, or has not failed yet. */
  get problem(): string {
    return this.#problem;
  }

  /** Leaves the process as it is. */
  async close(): Promise<void> {
    this.#abort.abort(new ShoalError('cancelled', 'the plugin is no longer supervised'));
    await this.#running;
  }

  async #keepRunning(): Promise<void> {
    const { runner, clock, random, log } = this.#deps;
    const { signal } = this.#abort;
    const pauses = new Backoff(restartPauses, random);
    while (!signal.aborted) {
      let problem: string;
      try {
        if (!this.#isListening) await this.#bringUp(signal);
        this.#report(true, '');
        const sinceMs = clock.monotonic();
        problem = exitText(await runner.wait(this.#record.id, signal));
        if (clock.monotonic() - sinceMs >= stableRunMs) pauses.reset();
      } catch (error) {
        if (signal.aborted) return;
        problem = explain(error);
      }
      if (problem !== this.#problem) {
        log.warn('a plugin is down and starts again', { plugin: this.#record.name, problem });
      }
      this.#report(false, problem);
      await pause(clock, pauses.nextMs(), signal);
    }
  }

  async #bringUp(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const timer = clock.schedule(listenMsDefault, () => {
      this.#problem = `it has started, but does not listen on ${this.#record.config.Interface.Socket}`;
      log.warn('a plugin does not listen', { plugin: this.#record.name });
    });
    await bringUp(this.#record, this.#deps, signal).finally(() => timer.cancel());
  }

  /** A crash during `enable` or `disable` leaves the process of a disabled plugin. */
  async #ensureStopped(): Promise<void> {
    const { runner, clock, random, log } = this.#deps;
    const { signal } = this.#abort;
    const pauses = new Backoff(restartPauses, random);
    while (!signal.aborted) {
      try {
        return await runner.stop(this.#record.id, stopGraceMs);
      } catch (error) {
        const fields = { plugin: this.#record.name, reason: explain(error) };
        log.warn('a disabled plugin was not stopped', fields);
      }
      await pause(clock, pauses.nextMs(), signal);
    }
  }

  #report(isListening: boolean, problem: string): void {
    const isChanged = isListening !== this.#isListening;
    this.#isListening = isListening;
    this.#problem = problem;
    if (isChanged) this.#onChange();
  }
}
