/**
 * Tells from the history of a route whether its requests fail or hang, and whether that is over.
 * Pure. A period is bad if too many of its requests fail. Bad periods form a burst until two good
 * ones follow each other; time without requests proves nothing.
 */
import { sumOf } from '#lib/collections';
import { bucketMs, errorShareMax, historyMs } from '#manager/traffic/edge/limits';
import type { Period } from '#manager/traffic/edge/route-history';
import { calmMsAfter, minuteMs, outageMs, returnsMin, type Verdict } from './symptom.ts';

/** Single failures of a quiet route are no problem. */
const failuresMin = 5;
/** A burst that lasts this long is a problem by itself. */
const lastingMs = 20_000;
const badPeriodsMin = 3;
const goodPeriodsMin = 2;
/** Bursts count by their share of all requests in one of these times. */
const windowsMs = [historyMs / 2, historyMs];
/** Answers that take this long on average are long polls, which clients end when they leave. */
const longPollMs = 20_000;

const failures = [
  {
    kind: 'route-errors',
    counter: 'errors',
    shareMax: errorShareMax,
    text: 'fail, or get a status of 500 or more',
  },
  {
    kind: 'route-hangs',
    counter: 'abandoned',
    // Visitors also leave pages that are only a little slow.
    shareMax: 0.2,
    text: 'get no answer before their clients give up',
  },
] as const;

type Failure = (typeof failures)[number];

export interface TrafficVerdict
  extends Pick<Verdict, 'kind' | 'cause' | 'patienceMs' | 'deadlineMs' | 'calmMs'> {
  /** The age of the first of these failures. */
  readonly beganMs: number;
}

/** Periods and bursts are newest first. */
interface Burst {
  /** The ages of its first and its last bad period. */
  readonly beganMs: number;
  readonly endedMs: number;
  readonly badPeriods: number;
  readonly failed: number;
}

function within(periods: readonly Period[], ageMsMax: number): Period[] {
  return periods.filter(({ ageMs }) => ageMs <= ageMsMax);
}

function shareOf(periods: readonly Period[], { counter }: Failure): number {
  return Math.min(1, sumOf(periods, counter) / sumOf(periods, 'ended'));
}

/** `pause` is the number of good periods that end a burst. */
function burstsOf(
  periods: readonly Period[],
  { counter, shareMax }: Failure,
  pause = goodPeriodsMin,
): Burst[] {
  const bursts: Burst[] = [];
  let good = 0;
  for (const { ageMs, ended, [counter]: failed } of periods) {
    if (failed <= shareMax * ended) {
      good += 1;
      continue;
    }
    const later = good < pause ? bursts.pop() : undefined;
    bursts.push({
      beganMs: ageMs,
      endedMs: later?.endedMs ?? ageMs,
      badPeriods: (later?.badPeriods ?? 0) + 1,
      failed: (later?.failed ?? 0) + failed,
    });
    good = 0;
  }
  return bursts;
}

function failuresOf(periods: readonly Period[]): readonly Failure[] {
  const recent = within(periods, 2 * minuteMs);
  const answers = sumOf(recent, 'ended') - sumOf(recent, 'abandoned');
  const hasLongPolls = answers > 0 && sumOf(recent, 'latencyMs') >= answers * longPollMs;
  return failures.filter(({ counter }) => counter !== 'abandoned' || !hasLongPolls);
}

function goesOn(periods: readonly Period[], { endedMs }: Burst): boolean {
  return endedMs === periods[0]?.ageMs && endedMs <= bucketMs;
}

function judgeLasting(
  periods: readonly Period[],
  failure: Failure,
  upMs: number,
): TrafficVerdict[] {
  const [burst] = burstsOf(periods, failure);
  if (burst === undefined || !goesOn(periods, burst)) return [];
  const { beganMs, endedMs, badPeriods, failed } = burst;
  const share = shareOf(within(periods, beganMs), failure);
  const isCertain =
    badPeriods >= badPeriodsMin && failed >= failuresMin && share > failure.shareMax;
  const hasLasted = isCertain && Math.min(beganMs, upMs) - endedMs >= lastingMs;
  return [
    {
      kind: failure.kind,
      beganMs,
      cause: `${Math.ceil(100 * share)}% of the requests ${failure.text}`,
      // Endless patience keeps the time at which the failure began.
      patienceMs: hasLasted ? 0 : Number.POSITIVE_INFINITY,
      deadlineMs: isCertain && beganMs - endedMs >= outageMs ? 0 : undefined,
    },
  ];
}

/** Time without requests does not count. */
function isOutage({ badPeriods }: Burst): boolean {
  return badPeriods * bucketMs >= outageMs;
}

function judgeBursts(all: readonly Period[], failure: Failure, windowMs: number): TrafficVerdict[] {
  // An outage is a fault of its own, and its end is not a pause.
  const outage = burstsOf(all, failure, 1).find(isOutage);
  const periods = within(all, Math.min(windowMs, (outage?.endedMs ?? Infinity) - bucketMs));
  // Pauses of about two periods would otherwise join some bursts, and leave too few.
  const bursts = burstsOf(periods, failure, 1);
  const [newest] = bursts;
  if (newest === undefined || bursts.length < returnsMin) return [];
  // One outage and a few stray failures are not a fault that returns.
  const [, ...lesser] = bursts.map(({ failed }) => failed).sort((a, b) => b - a);
  const failed = lesser.reduce((total, count) => total + count);
  if (failed < failuresMin || failed <= errorShareMax * sumOf(periods, 'ended')) return [];
  const { beganMs } = bursts.at(-1) ?? newest;
  const share = shareOf(within(periods, beganMs), failure);
  const pauses = bursts.slice(1).map(({ endedMs }, at) => endedMs - (bursts[at]?.beganMs ?? 0));
  const calmMs = calmMsAfter(pauses);
  if (share <= failure.shareMax || newest.endedMs >= calmMs) return [];
  const cause = `in ${bursts.length} bursts, ${Math.ceil(100 * share)}% of the requests ${failure.text}`;
  return [{ kind: failure.kind, cause, calmMs, beganMs }];
}

/** The failure that goes on now. What is older than `upMs` has an excuse, until its deadline. */
export function lastingFailure(
  periods: readonly Period[],
  upMs: number,
): TrafficVerdict | undefined {
  const found = failuresOf(periods).flatMap((one) => judgeLasting(periods, one, upMs));
  return (
    found.find(({ patienceMs, deadlineMs }) => patienceMs === 0 || deadlineMs === 0) ?? found[0]
  );
}

/** The failure that comes in bursts, unless its calm has passed. */
export function returningFailure(periods: readonly Period[]): TrafficVerdict | undefined {
  return failuresOf(periods).flatMap((one) =>
    windowsMs.flatMap((windowMs) => judgeBursts(periods, one, windowMs)),
  )[0];
}

/** The age of the last burst; infinite without one. Unless `countsAll`, stray failures are none. */
export function lastFailureMs(periods: readonly Period[], countsAll: boolean): number {
  const bursts = failuresOf(periods).flatMap((one) => burstsOf(periods, one));
  const counted = bursts.filter(({ failed }) => countsAll || failed >= failuresMin);
  return Math.min(...counted.map(({ endedMs }) => endedMs));
}

/**
 * Whether the failure of that age is over. Good requests show that. On a quiet route, one good
 * period or a new task is enough after `quietMs`.
 */
export function hasRecovered(
  periods: readonly Period[],
  { failedMs, upMs, quietMs }: Readonly<Record<'failedMs' | 'upMs' | 'quietMs', number>>,
): boolean {
  const good = periods.filter(({ ageMs }) => ageMs < failedMs).length;
  if (good >= goodPeriodsMin || failedMs >= historyMs) return true;
  // Nodes report the last failures of the former task some seconds late.
  return failedMs >= quietMs && (good > 0 || upMs < failedMs + 3 * bucketMs);
}
