/**
 * The loop of a reconciler. It runs a round when it is woken or when the time that the last round
 * asked for has come; a round reads the state, not the event that woke the loop. Wake-ups during a
 * round cause one more round, and a failed round is retried with exponential backoff.
 */
import { Backoff, type BackoffOptions } from './backoff.ts';
import { type Clock, pause, type Timer, type Timing } from './clock.ts';
import { explain, ShoalError } from './errors.ts';
import type { Logger } from './log.ts';
import type { Random } from './random.ts';
import { Wakeup } from './signal.ts';

/**
 * Starts low, because a lost race should cost little time; grows, because a leader may be missing.
 */
const retry: BackoffOptions = { firstMs: 20, capMs: 2_000 };
const noJitter = { fraction: () => 0 };
/** The shortest delay between rounds, so that a due time in the past cannot starve other work. */
const timerMinMs = 1;

export interface ReconcileLoopDeps {
  readonly clock: Clock;
  /** Adds jitter to retries. Not needed on the leader, where no other node retries, too. */
  readonly random?: Random;
  readonly log: Logger;
  /**
   * Runs one round. Returns when the next round is due if nothing wakes the loop earlier, in
   * milliseconds of `clock.now()`. A `ShoalError` is retried with backoff. Any other error is a
   * bug: it ends the loop and, being unhandled, the process.
   */
  readonly round: (signal: AbortSignal) => Promise<number>;
  /** How closely the loop keeps the time that a round returns. The default is `exact`. */
  readonly timing?: Timing;
  /** Called at the start, to listen for changes. The loop calls the result when it stops. */
  readonly subscribe?: (wake: () => void) => () => void;
}

export class ReconcileLoop {
  readonly #deps: ReconcileLoopDeps;
  readonly #wakeup = new Wakeup();
  readonly #abort = new AbortController();
  readonly #backoff: Backoff;
  #timer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;
  #running: Promise<void> = Promise.resolve();

  constructor(deps: ReconcileLoopDeps) {
    this.#deps = deps;
    this.#backoff = new Backoff(retry, deps.random ?? noJitter);
  }

  /** Starts the first round immediately. Call this only once. */
  start(): void {
    this.#unsubscribe = this.#deps.subscribe?.(() => this.wake());
    this.#wakeup.signal();
    this.#running = this.#run();
  }

  wake(): void {
    this.#wakeup.signal();
  }

  /** Aborts the current round and resolves once it has ended. */
  async stop(): Promise<void> {
    this.#unsubscribe?.();
    // The round may throw this reason, so it must be a ShoalError: any other error is a bug.
    this.#abort.abort(new ShoalError('cancelled', 'the loop is stopped'));
    this.#timer?.cancel();
    this.#wakeup.signal();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      await this.#wakeup.wait();
      if (signal.aborted) return;
      const { dueAtMs, mayWakeEarly } = await this.#round(signal);
      const delayMs = Math.max(timerMinMs, dueAtMs - this.#deps.clock.now());
      if (mayWakeEarly) this.#armTimer(delayMs);
      else await this.#pause(delayMs, signal);
    }
  }

  #armTimer(delayMs: number): void {
    this.#timer?.cancel();
    if (this.#abort.signal.aborted) return;
    const { clock, timing } = this.#deps;
    this.#timer = clock.schedule(delayMs, () => this.#wakeup.signal(), timing);
  }

  /** Waits for the whole delay, even if the loop is woken meanwhile, then triggers a round. */
  async #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    await pause(this.#deps.clock, delayMs, signal);
    this.#wakeup.signal();
  }

  async #round(signal: AbortSignal): Promise<{ dueAtMs: number; mayWakeEarly: boolean }> {
    try {
      const dueAtMs = await this.#deps.round(signal);
      this.#backoff.reset();
      return { dueAtMs, mayWakeEarly: true };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      const delayMs = this.#backoff.nextMs();
      this.#deps.log.debug('round failed, looking again', { reason: explain(error), delayMs });
      return { dueAtMs: this.#deps.clock.now() + delayMs, mayWakeEarly: false };
    }
  }
}
