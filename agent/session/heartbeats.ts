/**
 * The heartbeats of one session. A manager that does not answer ends the session; a slow manager,
 * or a node without CPU time, does not.
 */
import { type Clock, sleep, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { withEither } from '#lib/signal';
import { durationOfMs, msOfDuration } from '#model/base/time';
import { createHeartbeatRequest, createPlannedStop } from '#proto/gen/swarm';
import type { DispatcherClient } from './types.ts';

/** Protects against a manager that sends zero. */
const periodMsMin = 100;
/** The minimum time to wait for an answer. Where answers are slow, the wait is longer. */
const answerMsMin = 2_000;
const answerMsMax = 10_000;
const slownessFactor = 4;
/** Waits are counted in slices: a time in which this process did not run counts as a short one. */
const waitSliceMs = 250;
/** As long as the usual period: Node.js wakes up even for a timer that was cancelled. */
const firstSliceMs = 1_000;
/** The stop of the daemon waits this long for the answer. */
const announcementDeadlineMs = 2_000;

export interface HeartbeatsDeps {
  readonly client: DispatcherClient;
  readonly clock: Clock;
  readonly sessionId: () => string;
  /** Of the previous session. The new leader of a large cluster answers its first calls late. */
  readonly lastPeriodMs: number;
}

export class Heartbeats {
  readonly #deps: HeartbeatsDeps;
  /** Cancels a heartbeat that got no answer. */
  readonly #late = new AbortController();
  #periodMs: number;
  #crowdPeriodMs: number | undefined;
  #slowestMs = 0;
  #isStopping = false;

  constructor(deps: HeartbeatsDeps) {
    this.#deps = deps;
    this.#periodMs = deps.lastPeriodMs;
  }

  get periodMs(): number {
    return this.#periodMs;
  }

  /** The period, as far as the size of the cluster explains it; undefined before an answer. */
  get crowdPeriodMs(): number | undefined {
    return this.#crowdPeriodMs;
  }

  /** Sends heartbeats until the signal aborts. Rejects if one is refused or not answered. */
  run(signal: AbortSignal): Promise<void> {
    return withEither([signal, this.#late.signal], (either) => this.#run(either));
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted && !this.#isStopping) {
      const sentMs = clock.monotonic();
      await this.#sendHeartbeat(signal);
      const answeredMs = clock.monotonic();
      this.#slowestMs = Math.max(this.#slowestMs, answeredMs - sentMs);
      // Counted from the time of sending, so that slow answers do not stretch the period.
      await sleep(clock, Math.max(0, sentMs + this.#periodMs - answeredMs), signal);
    }
  }

  /**
   * Sends the last heartbeat, which says that this daemon stops on purpose. Resolves once a
   * majority of the managers knows it.
   */
  async announceStop(returnWithinMs: number): Promise<void> {
    this.#isStopping = true;
    const stop = createPlannedStop({ returnWithin: durationOfMs(returnWithinMs) });
    await this.#deps.client.heartbeat(
      createHeartbeatRequest({ sessionId: this.#deps.sessionId(), stop }),
      { deadlineMs: announcementDeadlineMs },
    );
  }

  async #sendHeartbeat(signal: AbortSignal): Promise<void> {
    const { client, clock, sessionId } = this.#deps;
    const answered = client
      .heartbeat(createHeartbeatRequest({ sessionId: sessionId() }), { signal })
      .then(({ period, defaultPeriod }) => {
        if (period === undefined) return true;
        this.#periodMs = Math.max(periodMsMin, msOfDuration(period));
        this.#crowdPeriodMs = Math.min(this.#periodMs, msOfDuration(defaultPeriod ?? period));
        return true;
      });
    const patienceMs = Math.max(answerMsMin, this.#periodMs, this.#slowestMs * slownessFactor);
    const limitMs = Math.round(Math.min(answerMsMax, patienceMs));
    for (let waitedMs = 0; waitedMs < limitMs;) {
      const sliceMs = waitedMs === 0 ? firstSliceMs : waitSliceMs;
      const beganMs = clock.monotonic();
      if (await within(clock, sliceMs, answered)) return;
      const wasPaused = clock.monotonic() - beganMs > sliceMs + waitSliceMs;
      waitedMs += wasPaused ? waitSliceMs : sliceMs;
    }
    this.#late.abort();
    answered.catch(() => undefined);
    throw new ShoalError('deadline_exceeded', `no answer to a heartbeat within ${limitMs} ms`);
  }
}
