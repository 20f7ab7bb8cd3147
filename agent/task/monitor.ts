/**
 * Measures how long a task runs, for the update that monitors it. The leader cannot measure that,
 * because reports may be late. It waits for a report that covers the whole monitor period.
 */
import { type Clock, sleep } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { durationOfMs, msOfDuration, msOfTimestamp } from '#model/base/time';
import type { Duration } from '#proto/gen/google';
import { type Task, TaskState, type TaskStatus } from '#proto/gen/swarm';
import type { ContainerView } from './next-step.ts';

/** How soon to ask again if the runtime could not confirm that the container runs. */
const askAgainMs = 1_000;

export interface MonitorDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** Asks the runtime itself, because the notice of an exit may still be on its way. */
  isRunning(): Promise<boolean>;
  /** The task has run for the whole period. */
  onPassed(ranFor: Duration): void;
}

/** All times are monotonic. */
export class Monitor {
  readonly #deps: MonitorDeps;
  /** Undefined if no update monitors the task. */
  readonly #periodMs: number | undefined;
  #runningSinceMs: number | undefined;
  /** The run time that the last report confirmed. */
  #confirmedMs = 0;
  /** When the container became unhealthy. Stopping it may take much longer. */
  #failedAtMs = Number.POSITIVE_INFINITY;

  /** `status` is the last report, possibly of an earlier run of the daemon. */
  constructor({ monitor }: Task, status: TaskStatus, deps: MonitorDeps) {
    this.#deps = deps;
    this.#periodMs = monitor && msOfDuration(monitor);
    if (status.state !== TaskState.RUNNING) return;
    this.#confirmedMs = status.ranFor === undefined ? 0 : msOfDuration(status.ranFor);
    const agoMs = deps.clock.now() - msOfTimestamp(status.timestamp);
    this.#runningSinceMs = deps.clock.monotonic() - Math.max(this.#confirmedMs, agoMs);
  }

  /** Returns `ranFor` for a report of this state. Call it for every report. */
  measure(state: TaskState, container: ContainerView): Duration | undefined {
    if (state < TaskState.RUNNING) return undefined;
    const { clock } = this.#deps;
    const nowMs = clock.monotonic();
    this.#runningSinceMs ??= nowMs;
    // The length of a run also tells a worker that has finished from a command that exits at once.
    if (this.#periodMs === undefined && state !== TaskState.COMPLETE) return undefined;
    if (state === TaskState.RUNNING) return durationOfMs(this.#confirmedMs);
    const exitedAtMs = container.kind === 'exited' ? container.exitedAtMs : undefined;
    const exitedAgoMs = exitedAtMs === undefined ? 0 : Math.max(0, clock.now() - exitedAtMs);
    const endMs = Math.min(this.#failedAtMs, nowMs - exitedAgoMs);
    return durationOfMs(Math.max(this.#confirmedMs, Math.floor(endMs - this.#runningSinceMs)));
  }

  /** Call when the health check has failed. */
  noteFailure(): void {
    this.#failedAtMs = this.#deps.clock.monotonic();
  }

  /** Settles as `watching` does. Calls `onPassed` if the period ends before that. */
  async during<T>(watching: Promise<T>): Promise<T> {
    const [periodMs, sinceMs] = [this.#periodMs, this.#runningSinceMs];
    if (periodMs === undefined || sinceMs === undefined) return watching;
    const over = new AbortController();
    void this.#confirm(sinceMs, periodMs, over.signal);
    try {
      return await watching;
    } finally {
      over.abort();
    }
  }

  /** Never rejects. */
  async #confirm(sinceMs: number, periodMs: number, signal: AbortSignal): Promise<void> {
    const { clock, log, isRunning, onPassed } = this.#deps;
    let delayMs = Math.max(0, sinceMs + periodMs - clock.monotonic());
    while (!signal.aborted && this.#confirmedMs < periodMs) {
      try {
        await sleep(clock, delayMs, signal);
        if ((await isRunning()) && !signal.aborted) {
          // The container still runs, so a later exit lies beyond the period.
          this.#confirmedMs = Math.ceil(periodMs) + 1;
          onPassed(durationOfMs(this.#confirmedMs));
        }
      } catch (error) {
        if (!signal.aborted)
          log.debug('the monitor period is not confirmed', { err: explain(error) });
      }
      delayMs = askAgainMs;
    }
  }
}
