/** Runs the comparison against random requests, as the judge would see them during one step. */

import { must } from '#lib/assert';
import { type Random, seededRandom } from '#lib/random';
import type { TrafficTotal } from '#manager/model/traffic';
import { noCounts } from '#model/edge/traffic-counts';
import { type ReleasePolicy, releasePolicyOf } from '#model/release/release';
import {
  Annotations,
  type ReleaseVerdict,
  ReleaseVerdictResult,
  ServiceSpec,
} from '#proto/gen/swarm';
import { verdictOf } from '../compare.ts';
import { lookPeriodMs } from '../judge.ts';
import { counted, newTally } from '../tally.ts';

const labels = { 'shoal.release': '10%:5m' };
export const defaultPolicy: ReleasePolicy = must(
  releasePolicyOf(ServiceSpec.create({ annotations: Annotations.create({ labels }) })),
  'the label asks for releases',
);

export interface Side {
  readonly errorRate: number;
  readonly clientErrorRate?: number;
  readonly redirectRate?: number;
  latencyMs?(random: Random): number;
}

export interface Scenario {
  readonly stable: Side;
  readonly canary: Side;
  readonly perSecond: number;
  readonly percent: number;
  readonly durationS: number;
  readonly latencyRatio?: number;
  /** Clients give up after this time. By default they wait. */
  readonly patienceMs?: number;
  /** How long the stable tasks have served before the step. */
  readonly earlierS?: number;
}

type Total = { -readonly [Key in keyof TrafficTotal]: TrafficTotal[Key] };

/** Starts a request. Returns how long it takes, and the function that ends it. */
function send(total: Total, side: Side, patienceMs: number, random: Random): [number, () => void] {
  const draw = random.fraction();
  const latencyMs = side.latencyMs?.(random) ?? 0;
  total.waiting++;
  const end = (): void => {
    total.waiting--;
    if (latencyMs > patienceMs) {
      total.abandoned++;
      return;
    }
    total.requests++;
    total.errors += Number(draw < side.errorRate);
    total.clientErrors += Number(draw < (side.clientErrorRate ?? 0));
    total.redirects += Number(draw < (side.redirectRate ?? 0));
    total.latencyMs += latencyMs;
  };
  return [Math.min(latencyMs, patienceMs), end];
}

/** Returns the verdict that fails the canary, or else the last one. */
export function simulateStep(scenario: Scenario, random: Random): ReleaseVerdict {
  const { perSecond, percent, durationS, latencyRatio } = scenario;
  const { patienceMs = Number.POSITIVE_INFINITY, earlierS = 0 } = scenario;
  const policy = { ...defaultPolicy, latencyRatio };
  const stable: Total = { ...noCounts, route: 'shop.test', revision: 1, isCanary: false };
  const canary: Total = { ...stable, revision: 2, isCanary: true };
  let open: { readonly endMs: number; readonly end: () => void }[] = [];
  let tally = newTally([]);
  for (let atMs = lookPeriodMs - earlierS * 1_000; ; atMs += lookPeriodMs) {
    for (let sentMs = atMs - lookPeriodMs; sentMs < atMs; sentMs += 1_000 / perSecond) {
      const isCanary = atMs > 0 && 100 * random.fraction() < percent;
      const side = isCanary ? scenario.canary : scenario.stable;
      const [takesMs, end] = send(isCanary ? canary : stable, side, patienceMs, random);
      open.push({ endMs: sentMs + takesMs, end });
    }
    for (const { endMs, end } of open) if (endMs <= atMs) end();
    open = open.filter(({ endMs }) => endMs > atMs);
    if (atMs <= 0) {
      tally = newTally([stable]);
      continue;
    }
    tally = counted(tally, [stable, canary], { revision: 2, latencyRatio, nowMs: atMs });
    const verdict = verdictOf({ step: 0, policy, tally, query: undefined, silentNodes: [] });
    if (verdict.result === ReleaseVerdictResult.FAILED || atMs >= durationS * 1_000) return verdict;
  }
}

/** The percentage of `runs` steps that fail. */
export function abortPercent(scenario: Scenario, runs: number, seed = 1): number {
  const random = seededRandom(seed);
  const verdicts = Array.from({ length: runs }, () => simulateStep(scenario, random));
  return (
    (100 * verdicts.filter(({ result }) => result === ReleaseVerdictResult.FAILED).length) / runs
  );
}
