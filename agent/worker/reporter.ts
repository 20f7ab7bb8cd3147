/**
 * Reports task statuses to the managers: only the latest of each task, many in one call, one call
 * at a time. While many tasks start, their interim states wait for others to share a call.
 * Undelivered statuses wait for the next session, which begins with those of all tasks.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Pacer } from '#lib/pacer';
import type { Random } from '#lib/random';
import { Wakeup, withEither } from '#lib/signal';
import { TaskState, type TaskStatus } from '#proto/gen/swarm';

/** Keeps a call well below the size limit of a message: a status has some hundred bytes. */
export const reportBatchMax = 1000;
const retryFirstMs = 100;
const retryCapMs = 5_000;
/**
 * A call takes the managers some 10 ms, and each makes all nodes of the task's networks update their
 * tables. Managers act only on states from RUNNING on, which are therefore reported at once.
 */
const pace = { share: 0.05, burstMs: 100, pauseMsMax: 400 };
/** While this many tasks are starting, RUNNING waits too: more such reports are about to follow. */
const crowdedStartsMin = 4;

export interface StatusUpdate {
  readonly taskId: string;
  readonly status: TaskStatus;
}

/** Sends to the current session. Rejects if there is none or if it fails. */
export type SendStatus = (updates: readonly StatusUpdate[], signal: AbortSignal) => Promise<void>;

export interface ReporterDeps {
  readonly send: SendStatus;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class Reporter {
  readonly #deps: ReporterDeps;
  readonly #backoff: Backoff;
  readonly #pacer: Pacer;
  readonly #latest = new Map<string, TaskStatus>();
  readonly #unsent = new Set<string>();
  readonly #starting = new Set<string>();
  readonly #wakeup = new Wakeup();
  /** Ends the pause after a failure: a new session is worth an immediate attempt. */
  #retry = new AbortController();
  #isConnected = false;

  constructor(deps: ReporterDeps) {
    this.#deps = deps;
    this.#backoff = new Backoff({ firstMs: retryFirstMs, capMs: retryCapMs }, deps.random);
    this.#pacer = new Pacer(pace, deps.clock);
  }

  /** Queues a status for delivery. Ignores one that is older than the known one. */
  offer(taskId: string, status: TaskStatus): void {
    const known = this.#latest.get(taskId);
    if (known !== undefined && known.state > status.state) return;
    this.#latest.set(taskId, status);
    this.#unsent.add(taskId);
    if (status.state === TaskState.STARTING) this.#starting.add(taskId);
    else this.#starting.delete(taskId);
    const mayWait = status.state === TaskState.RUNNING && this.#starting.size >= crowdedStartsMin;
    if (status.state >= TaskState.RUNNING && !mayWait) this.#pacer.hurry();
    this.#wakeup.signal();
  }

  /** Call when the task is gone from this node: its status is no longer needed. */
  forget(taskId: string): void {
    this.#latest.delete(taskId);
    this.#starting.delete(taskId);
    this.#unsent.delete(taskId);
  }

  /** Call when a session began. Its manager may not know what other managers were told. */
  connected(): void {
    this.#isConnected = true;
    for (const taskId of this.#latest.keys()) this.#unsent.add(taskId);
    this.#retry.abort();
    this.#wakeup.signal();
  }

  disconnected(): void {
    this.#isConnected = false;
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!this.#hasWork) {
        await this.#wakeup.wait(signal);
        continue;
      }
      await this.#pacer.turn(signal);
      if (!signal.aborted && this.#hasWork) await this.#pacer.run(() => this.#deliver(signal));
    }
  }

  get #hasWork(): boolean {
    return this.#isConnected && this.#unsent.size > 0;
  }

  async #deliver(signal: AbortSignal): Promise<void> {
    const batch = this.#takeBatch();
    try {
      await this.#deps.send(batch, signal);
      this.#backoff.reset();
    } catch (error) {
      // Only the id goes back: there may be a newer status by now.
      for (const { taskId } of batch) if (this.#latest.has(taskId)) this.#unsent.add(taskId);
      if (signal.aborted) return;
      this.#deps.log.debug('status report failed', { err: explain(error), tasks: batch.length });
      await this.#pause(signal);
    }
  }

  #takeBatch(): StatusUpdate[] {
    const batch: StatusUpdate[] = [];
    for (const taskId of this.#unsent) {
      if (batch.length === reportBatchMax) break;
      this.#unsent.delete(taskId);
      const status = this.#latest.get(taskId);
      if (status !== undefined) batch.push({ taskId, status });
    }
    return batch;
  }

  async #pause(signal: AbortSignal): Promise<void> {
    this.#retry = new AbortController();
    await withEither([signal, this.#retry.signal], (ended) =>
      pause(this.#deps.clock, this.#backoff.nextMs(), ended),
    );
  }
}
