/** Adds up the requests of both sides of a release during one step. Pure. */

import type { TrafficTotal } from '#manager/model/traffic';
import { growthOf, readingOf, type TrafficReading } from '#manager/model/traffic-growth';
import {
  endedOf,
  followedBy,
  noCounts,
  sumOf,
  type TrafficCounts,
} from '#model/edge/traffic-counts';

/** The canary's latency is sampled in batches of at least this many requests. */
const batchRequestsMin = 10;
/** The proxy measures whole milliseconds, and clients do not notice a difference below this. */
const latencyMarginMs = 5;
/** The stable tasks count as idle while the canary gets this many times their requests. */
const idleFactor = 20;
/** A request that has waited this long for its answer is overdue. */
const overdueMs = 10_000;

export interface Tally {
  readonly reading: TrafficReading;
  readonly canary: TrafficCounts;
  readonly stable: TrafficCounts;
  /** What the stable tasks had answered before the step. */
  readonly earlier: TrafficCounts;
  /** The canary's requests since the last complete batch. */
  readonly batch: TrafficCounts;
  readonly batches: number;
  readonly slowBatches: number;
  /** How many requests wait without the canary's fault, such as long polls. */
  readonly usualWaiting: number;
  /** How many requests the canary had got at the last looks. Oldest first. */
  readonly arrivals: readonly { readonly atMs: number; readonly count: number }[];
  /** At least this many of the canary's waiting requests are overdue. */
  readonly overdue: number;
}

/** Requests that found no task belong to neither side. */
function isStable({ isCanary, revision }: TrafficTotal): boolean {
  return !isCanary && revision !== 0;
}

/** `totals` are the counters at the start of the step. */
export function newTally(totals: readonly TrafficTotal[]): Tally {
  return {
    reading: readingOf(totals),
    canary: noCounts,
    stable: noCounts,
    earlier: sumOf(totals.filter(isStable)),
    batch: noCounts,
    batches: 0,
    slowBatches: 0,
    usualWaiting: sumOf(totals).waiting,
    arrivals: [],
    overdue: 0,
  };
}

/**
 * What the canary is compared with: the stable tasks during the step, so that an outage which hits
 * both sides counts against neither. If these are idle, as in a step of 100%, their past counts too.
 */
export function baselineOf({ canary, stable, earlier }: Tally): TrafficCounts {
  const isIdle = arrivedOf(stable) * idleFactor < arrivedOf(canary);
  return isIdle ? followedBy(earlier, stable) : stable;
}

export function meanLatencyMs({ requests, latencyMs }: TrafficCounts): number {
  return requests === 0 ? 0 : latencyMs / requests;
}

export function isSlower(
  canary: TrafficCounts,
  baseline: TrafficCounts,
  ratio: number | undefined,
): boolean {
  if (ratio === undefined || baseline.requests === 0) return false;
  const usualMs = meanLatencyMs(baseline);
  return meanLatencyMs(canary) > Math.max(usualMs * ratio, usualMs + latencyMarginMs);
}

function arrivedOf(counts: TrafficCounts): number {
  return endedOf(counts) + counts.waiting;
}

/** If more requests had arrived some time ago than have ended by now, the rest is that old. */
function overdueOf(
  tally: Tally,
  canary: TrafficCounts,
  nowMs: number,
): Pick<Tally, 'arrivals' | 'overdue'> {
  const old = tally.arrivals.findLastIndex(({ atMs }) => nowMs - atMs >= overdueMs);
  const left = (tally.arrivals[old]?.count ?? 0) - endedOf(canary);
  return {
    arrivals: [
      ...tally.arrivals.slice(Math.max(0, old)),
      { atMs: nowMs, count: arrivedOf(canary) },
    ],
    overdue: Math.max(0, Math.min(left, canary.waiting)),
  };
}

interface Look {
  /** That of the release. Late reports about a canary that it replaced do not count. */
  readonly revision: number;
  readonly latencyRatio: number | undefined;
  /** On the monotonic clock. */
  readonly nowMs: number;
}

export function counted(
  tally: Tally,
  totals: readonly TrafficTotal[],
  { revision, latencyRatio, nowMs }: Look,
): Tally {
  const reading = readingOf(totals);
  const growth = growthOf(tally.reading, reading);
  const ofCanary = sumOf(growth.filter((one) => one.isCanary && one.revision >= revision));
  const canary = followedBy(tally.canary, ofCanary);
  const stable = followedBy(tally.stable, sumOf(growth.filter(isStable)));
  // A new leader has no figures at the start, and takes the first if the stable tasks wait, too.
  const { waiting } = tally.reading.size === 0 && stable.waiting > 0 ? sumOf(totals) : stable;
  const next = {
    ...tally,
    ...overdueOf(tally, canary, nowMs),
    reading,
    canary,
    stable,
    batch: followedBy(tally.batch, ofCanary),
    usualWaiting: Math.max(tally.usualWaiting, waiting),
  };
  if (next.batch.requests < batchRequestsMin) return next;
  // Batches from before the user set a ratio say nothing about it.
  if (latencyRatio === undefined) return { ...next, batch: noCounts };
  const slowBatches =
    next.slowBatches + Number(isSlower(next.batch, baselineOf(next), latencyRatio));
  return { ...next, batch: noCounts, batches: next.batches + 1, slowBatches };
}
