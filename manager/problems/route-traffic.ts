/** Tells from the last minute of a route whether its requests keep failing or hanging. Pure. */
import { bucketMs, errorShareMax } from '#manager/edge/limits';
import type { RouteHistory } from '#manager/edge/traffic';
import { endedOf, sumOf, type TrafficCounts } from '#proto/model/edge/traffic-counts';
import { minuteMs, type Verdict } from './symptom.ts';

/** Single failures of a quiet route are no problem. */
const failuresMin = 5;
/** Failures that stop sooner are a burst. */
const lastingMs = 20_000;
/** Two bursts are not yet a lasting failure. */
const badPeriodsMin = 3;
/** So many good periods in a row end a failure. */
const goodPeriodsMin = 2;
const stalledMs = 10_000;
/** Requests hang if they wait this many times as long as the route's answers have taken. */
const usualLatencyFactor = 10;
/** The first requests of a route may be long polls, which are answered within a minute or so. */
const firstAnswerMs = 2 * minuteMs;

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

type TrafficVerdict = Pick<Verdict, 'kind' | 'cause'> & { readonly patienceMs: number };

/** A failure that has not lasted yet has endless patience, which keeps its start. */
function judgeFailure(
  { periods }: RouteHistory,
  upMs: number,
  { kind, counter, shareMax, text }: (typeof failures)[number],
): TrafficVerdict | undefined {
  const isBad = (counts: TrafficCounts): boolean => counts[counter] > shareMax * endedOf(counts);
  const recovery = periods.findIndex((_, at) => {
    const next = periods.slice(at, at + goodPeriodsMin);
    return next.length === goodPeriodsMin && !next.some(isBad);
  });
  const run = recovery < 0 ? periods : periods.slice(0, recovery);
  const bad = run.filter(isBad);
  const [newest, oldest] = [bad[0], bad.at(-1)];
  if (newest === undefined || oldest === undefined) return undefined;
  const sum = sumOf(run.filter(({ ageMs }) => ageMs <= oldest.ageMs));
  const hasLasted =
    Math.min(oldest.ageMs, upMs) - newest.ageMs >= lastingMs && bad.length >= badPeriodsMin;
  const goesOn = newest === run[0] && newest.ageMs <= bucketMs;
  const isCertain = hasLasted && goesOn && sum[counter] >= failuresMin;
  const percent = Math.ceil(100 * Math.min(1, sum[counter] / endedOf(sum)));
  const cause = `${percent}% of the requests ${text}`;
  return { kind, cause, patienceMs: isCertain ? 0 : Number.POSITIVE_INFINITY };
}

/** Finds clients that wait without a timeout. */
function judgeStall(history: RouteHistory): TrafficVerdict | undefined {
  const { periods, piledUp, meanLatencyMs } = history;
  const hasAnswered = periods.some(({ ageMs, requests }) => ageMs < stalledMs && requests > 0);
  if (piledUp < failuresMin || hasAnswered) return undefined;
  const usualMs = meanLatencyMs === undefined ? firstAnswerMs : usualLatencyFactor * meanLatencyMs;
  const cause = `${piledUp} requests wait, and none is answered`;
  return { kind: 'route-hangs', cause, patienceMs: Math.max(stalledMs, usualMs) };
}

/** Failures that are older than `upMs` have an excuse, and begin no problem. */
export function judgeTraffic(history: RouteHistory, upMs: number): TrafficVerdict | undefined {
  const verdicts = [
    ...failures.map((one) => judgeFailure(history, upMs, one)),
    judgeStall(history),
  ];
  const found = verdicts.filter((verdict) => verdict !== undefined);
  return found.find(({ patienceMs }) => Number.isFinite(patienceMs)) ?? found[0];
}
