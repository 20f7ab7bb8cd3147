/** Adds up the requests of both sides of a release during one step. Pure. */
import type { TrafficTotal } from '#proto/model/edge/traffic';
import { growthOf, readingOf, type TrafficReading } from '#proto/model/edge/traffic-growth';

/** The canary's latency is sampled in batches of at least this many requests. */
const batchRequestsMin = 10;
/** The proxy measures whole milliseconds, and clients do not notice a difference below this. */
const latencyMarginMs = 5;
/** The stable tasks count as idle while the canary gets this many times their requests. */
const idleFactor = 20;

export interface Counts {
  readonly requests: number;
  readonly errors: number;
  /** The sum of the requests' latencies. */
  readonly latencyMs: number;
}

export interface Tally {
  readonly reading: TrafficReading;
  readonly canary: Counts;
  readonly stable: Counts;
  /** What the stable tasks had answered before the step. */
  readonly earlier: Counts;
  /** The canary's requests since the last complete batch. */
  readonly batch: Counts;
  readonly batches: number;
  readonly slowBatches: number;
}

const none: Counts = { requests: 0, errors: 0, latencyMs: 0 };

function sum(all: readonly Counts[]): Counts {
  return all.reduce(
    (a, b) => ({
      requests: a.requests + b.requests,
      errors: a.errors + b.errors,
      latencyMs: a.latencyMs + b.latencyMs,
    }),
    none,
  );
}

/** Requests that found no task belong to neither side. */
function isStable({ isCanary, revision }: TrafficTotal): boolean {
  return !isCanary && revision !== 0;
}

/** `totals` are the counters at the start of the step. */
export function newTally(totals: readonly TrafficTotal[]): Tally {
  const earlier = sum(totals.filter(isStable));
  const empty = { canary: none, stable: none, batch: none, batches: 0, slowBatches: 0 };
  return { ...empty, reading: readingOf(totals), earlier };
}

/**
 * What the canary is compared with: the stable tasks during the step, so that an outage which hits
 * both sides counts against neither. If these are idle, as in a step of 100%, their past counts too.
 */
export function baselineOf({ canary, stable, earlier }: Tally): Counts {
  return stable.requests * idleFactor < canary.requests ? sum([stable, earlier]) : stable;
}

export function meanLatencyMs({ requests, latencyMs }: Counts): number {
  return requests === 0 ? 0 : latencyMs / requests;
}

export function isSlower(canary: Counts, baseline: Counts, ratio: number | undefined): boolean {
  if (ratio === undefined || baseline.requests === 0) return false;
  const usualMs = meanLatencyMs(baseline);
  return meanLatencyMs(canary) > Math.max(usualMs * ratio, usualMs + latencyMarginMs);
}

/** `revision` is that of the release. Late reports about a canary that it replaced do not count. */
export function counted(
  tally: Tally,
  totals: readonly TrafficTotal[],
  revision: number,
  latencyRatio: number | undefined,
): Tally {
  const reading = readingOf(totals);
  const growth = growthOf(tally.reading, reading);
  const ofCanary = growth.filter((one) => one.isCanary && one.revision >= revision);
  const next = {
    ...tally,
    reading,
    canary: sum([tally.canary, ...ofCanary]),
    stable: sum([tally.stable, ...growth.filter(isStable)]),
    batch: sum([tally.batch, ...ofCanary]),
  };
  if (next.batch.requests < batchRequestsMin) return next;
  // Batches from before the user set a ratio say nothing about it.
  if (latencyRatio === undefined) return { ...next, batch: none };
  const slowBatches =
    next.slowBatches + Number(isSlower(next.batch, baselineOf(next), latencyRatio));
  return { ...next, batch: none, batches: next.batches + 1, slowBatches };
}
