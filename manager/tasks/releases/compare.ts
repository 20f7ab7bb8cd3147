/** Decides from the figures of a step whether the canary passes, fails or needs more time. Pure. */

import { silenceText } from '#manager/model/traffic-growth';
import type { QueryAnswer } from '#manager/tasks/autoscale/queries';
import type { TrafficCounts } from '#model/edge/traffic-counts';
import type { ReleasePolicy } from '#model/release/release';
import { type ReleaseFigures, ReleaseVerdict, ReleaseVerdictResult } from '#proto/gen/swarm';
import { isBeyondChance } from './evidence.ts';
import { exceeds, isProven, type Rate, rateText } from './rates.ts';
import { symptomsOf } from './symptoms.ts';
import { baselineOf, isSlower, meanLatencyMs, type Tally } from './tally.ts';

const { UNDECIDED, PASSING, FAILED } = ReleaseVerdictResult;

/** With much traffic any difference is significant. One below this is not worth an abort. */
const errorRateMargin = 0.01;
/** A problem may quote the Prometheus server. */
const problemLengthMax = 400;

export interface Observation {
  readonly step: number;
  readonly policy: ReleasePolicy;
  /** Undefined if the service has no routes. */
  readonly tally: Tally | undefined;
  /** Undefined if the release has no query. */
  readonly query: QueryAnswer | undefined;
  readonly silentNodes: readonly string[];
}

interface Finding {
  readonly result: ReleaseVerdictResult;
  readonly message: string;
  readonly isSuspect?: boolean;
}

/** One failed check fails the canary, and it passes only if all checks pass. */
export function verdictOf(observation: Observation): ReleaseVerdict {
  const { step, tally, query } = observation;
  const findings = [
    tally && trafficFinding(tally, observation),
    query && queryFinding(query),
  ].filter((finding) => finding !== undefined);
  const result =
    [FAILED, UNDECIDED].find((worst) => findings.some((one) => one.result === worst)) ?? PASSING;
  const reasons = findings.filter((one) => one.result === result);
  return ReleaseVerdict.create({
    result,
    step,
    message: reasons.map(({ message }) => message).join('; '),
    isSuspect: reasons.some(({ isSuspect }) => isSuspect),
    canary: tally && figuresOf(tally.canary),
    stable: tally && figuresOf(baselineOf(tally)),
  });
}

function trafficFinding(tally: Tally, { policy, silentNodes }: Observation): Finding {
  const { canary } = tally;
  const baseline = baselineOf(tally);
  const errors = `the canary failed ${errorsText(canary)}, the stable tasks ${errorsText(baseline)}`;
  if (policy.check === 'health') return { result: PASSING, message: errors };
  const hasMoreErrors = exceeds(errorRate(canary), errorRate(baseline), errorRateMargin);
  if (hasMoreErrors && isProven(errorRate(canary), errorRate(baseline))) {
    return { result: FAILED, message: errors };
  }
  // Preview requests are not a sample of the users' requests, so only their errors compare.
  const ratio = policy.isBlueGreen ? undefined : policy.latencyRatio;
  const isSlow = isSlower(canary, baseline, ratio);
  const latencies = `the canary answers in ${latencyText(canary)}, the stable tasks in ${latencyText(baseline)}`;
  const slowness = `${latencies}, and the limit is ${ratio} times as long`;
  // One very slow request raises the mean, so most batches must be slow, too.
  if (isSlow && isBeyondChance(tally.slowBatches, tally.batches, 1 / 2)) {
    return { result: FAILED, message: slowness };
  }
  const symptoms = policy.isBlueGreen ? [] : symptomsOf(tally);
  if (symptoms.length > 0) {
    const message = symptoms.map((symptom) => symptom.message).join('; ');
    if (symptoms.some(({ isFatal }) => isFatal)) return { result: FAILED, message };
    return { result: UNDECIDED, message, isSuspect: true };
  }
  if (canary.requests < policy.requestsMin) {
    return { result: UNDECIDED, message: shortageText(canary, policy, silentNodes) };
  }
  const hasNoBaseline = baseline.requests === 0;
  if (hasMoreErrors || (hasNoBaseline && canary.errors === canary.requests)) {
    const doubt = hasNoBaseline
      ? 'nothing to compare with'
      : 'more errors, but not yet beyond chance';
    return { result: UNDECIDED, message: `${doubt}: ${errors}` };
  }
  if (isSlow)
    return { result: UNDECIDED, message: `slower, but not yet beyond chance: ${slowness}` };
  return { result: PASSING, message: ratio === undefined ? errors : `${errors}; ${latencies}` };
}

function shortageText(
  canary: TrafficCounts,
  { isBlueGreen, requestsMin }: ReleasePolicy,
  silentNodes: readonly string[],
): string {
  const silence = silenceText(silentNodes);
  const shortage = isBlueGreen
    ? `the canary gets only preview requests, and failed ${errorsText(canary)}`
    : `too little traffic: the canary has answered ${canary.requests} of the ${requestsMin} ` +
      `requests that a step needs, and failed ${canary.errors}`;
  const { unanswered } = figuresOf(canary);
  const rest = unanswered === 0 ? '' : `it has not answered ${unanswered} more`;
  return [shortage, rest, silence].filter((text) => text !== '').join('; ');
}

function queryFinding(answer: QueryAnswer): Finding {
  if ('problem' in answer) {
    return { result: UNDECIDED, message: answer.problem.slice(0, problemLengthMax) };
  }
  const message = `the query gives ${Number(answer.value.toPrecision(4))}`;
  if (answer.value > 0) return { result: FAILED, message: `${message}, which is above 0` };
  return { result: PASSING, message };
}

function errorRate({ requests, errors }: TrafficCounts): Rate {
  return { hits: errors, of: requests };
}

function errorsText(counts: TrafficCounts): string {
  return rateText(errorRate(counts));
}

function latencyText(counts: TrafficCounts): string {
  return `${Math.round(meanLatencyMs(counts))} ms`;
}

function figuresOf(counts: TrafficCounts): ReleaseFigures {
  const { requests, errors, abandoned, waiting } = counts;
  return {
    requests,
    errors,
    meanLatencyMs: meanLatencyMs(counts),
    unanswered: abandoned + waiting,
  };
}
