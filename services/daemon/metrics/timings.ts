/** The histograms. Unlike the other metrics, they are recorded as things happen. */

import { Histogram, Registry } from 'prom-client';
import type { Clock } from '#lib/clock';
import { watchLoopLag } from '#lib/metrics/loop-lag';
import { type Probe, probes } from '#lib/metrics/probes';
import { msPerSecond } from '#lib/time-units';
import type { Labels } from './family.ts';
import type { OnProgress } from './task-changes.ts';

/** Gives 600 samples per minute, which is enough for a 99th percentile. */
const lagPeriodMs = 100;
/** In seconds. */
const shortBuckets = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];
const startBuckets = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300];

type Observe = (durationMs: number, labels?: Labels) => void;

export class Timings {
  readonly registry = new Registry();
  readonly taskProgressed: OnProgress;
  readonly #stops: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#record(
      probes.apiRequest,
      'shoal_api_request_duration_seconds',
      'Time until the response to an API request begins.',
    );
    this.#record(
      probes.rpcCall,
      'shoal_rpc_duration_seconds',
      'Calls that this manager serves to other nodes, without streams.',
    );
    this.#record(
      probes.raftProposal,
      'shoal_raft_proposal_duration_seconds',
      'Time until a proposed entry is committed and applied, or has failed.',
    );
    this.#record(
      probes.walWrite,
      'shoal_raft_wal_write_duration_seconds',
      'Time to write and sync a batch of log entries.',
    );
    this.#record(
      probes.schedulerRound,
      'shoal_scheduler_round_duration_seconds',
      'Time to choose nodes for all pending tasks.',
    );
    const started = this.#histogram(
      'shoal_task_start_duration_seconds',
      'Time from the creation of a task until it reaches a state.',
      ['state'],
      startBuckets,
    );
    this.taskProgressed = (ageMs, state) => started(ageMs, { state });
    const lag = this.#histogram(
      'shoal_event_loop_lag_seconds',
      'Time that work waits for the main thread of shoald.',
      [],
    );
    const timer = watchLoopLag(clock, lagPeriodMs, lag);
    this.#stops.push(() => timer.cancel());
  }

  stop(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  #record<L extends string>(probe: Probe<L>, name: string, help: string): void {
    this.#stops.push(probe.subscribe(this.#histogram(name, help, probe.labelNames)));
  }

  #histogram(
    name: string,
    help: string,
    labelNames: readonly string[],
    buckets = shortBuckets,
  ): Observe {
    const histogram = new Histogram({
      name,
      help,
      labelNames,
      buckets,
      registers: [this.registry],
    });
    return (durationMs, labels = {}) => histogram.observe(labels, durationMs / msPerSecond);
  }
}
