/**
 * Compares what users notice apart from errors: requests without an answer, and answers with
 * status 3xx or 4xx. Good applications have all of these, so only a clear excess counts. Pure.
 */
import type { TrafficCounts } from '#model/edge/traffic-counts';
import { exceeds, isProven, type Rate, rateText } from './rates.ts';
import { baselineOf, type Tally } from './tally.ts';

const unansweredMargin = 0.01;
/** A good release may cause some, as when old pages ask the canary for old files. */
const statusMargin = 0.1;
/** A canary is broken if it refuses this share of its requests, and this much more than usual. */
const refusing = { share: 0.9, margin: 0.5 };
/** All long polls may move to the canary, and their number may grow meanwhile. */
const usualWaitingFactor = 2;

export interface Symptom {
  /** Otherwise it only holds the step. */
  readonly isFatal: boolean;
  readonly message: string;
}

export function symptomsOf(tally: Tally): Symptom[] {
  return [
    unanswered(tally),
    statusJump(tally, 'clientErrors', '4xx'),
    statusJump(tally, 'redirects', '3xx'),
  ].filter((symptom) => symptom !== undefined);
}

function isWorse(canary: Rate, baseline: Rate, margin: number): boolean {
  return exceeds(canary, baseline, margin) && isProven(canary, baseline);
}

/** A slow canary has more waiting requests, too. Only those that are overdue can fail it. */
function unanswered(tally: Tally): Symptom | undefined {
  const { canary, overdue, usualWaiting } = tally;
  const rateOf = (counts: TrafficCounts, waiting: number = counts.waiting): Rate => ({
    hits: counts.abandoned + Math.max(0, waiting),
    of: counts.requests + counts.abandoned + counts.waiting,
  });
  const usual = rateOf(baselineOf(tally));
  const isWorseWith = (waiting: number): boolean =>
    isWorse(rateOf(canary, waiting - usualWaitingFactor * usualWaiting), usual, unansweredMargin);
  if (!isWorseWith(canary.waiting)) return undefined;
  const message =
    `the canary has not answered ${rateText(rateOf(canary))}, the stable tasks ${rateText(usual)}; ` +
    `its clients gave up on ${canary.abandoned} and still wait for ${canary.waiting}`;
  return { isFatal: isWorseWith(overdue), message };
}

function statusJump(
  tally: Tally,
  counter: 'clientErrors' | 'redirects',
  status: string,
): Symptom | undefined {
  const rateOf = (it: TrafficCounts): Rate => ({ hits: it[counter], of: it.requests });
  const [own, usual] = [rateOf(tally.canary), rateOf(baselineOf(tally))];
  if (!isWorse(own, usual, statusMargin)) return undefined;
  // Only the stable tasks' answers of the same time show that the clients are not the cause.
  const isFatal =
    counter === 'clientErrors' &&
    own.hits >= refusing.share * own.of &&
    isWorse(own, rateOf(tally.stable), refusing.margin);
  const message = `the canary gave status ${status} to ${rateText(own)}, the stable tasks to ${rateText(usual)}`;
  return { isFatal, message };
}
