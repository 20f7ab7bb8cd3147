/** Runs the comparison against random requests, as the judge would see them during one step. */
import { must } from '#lib/assert';
import { type Random, seededRandom } from '#lib/random';
import {
  Annotations,
  type ReleaseVerdict,
  ReleaseVerdictResult,
  ServiceSpec,
} from '#proto/gen/swarm';
import { type ReleasePolicy, releasePolicyOf } from '#proto/model/release/release';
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
  latencyMs?(random: Random): number;
}

export interface Scenario {
  readonly stable: Side;
  readonly canary: Side;
  readonly perSecond: number;
  readonly percent: number;
  readonly durationS: number;
  readonly latencyRatio?: number;
}

/** Returns the verdict that fails the canary, or else the last one. */
export function simulateStep(scenario: Scenario, random: Random): ReleaseVerdict {
  const { perSecond, percent, durationS, latencyRatio } = scenario;
  const policy = { ...defaultPolicy, latencyRatio };
  const zero = { route: 'shop.test', requests: 0, errors: 0, latencyMs: 0 };
  const stable = { ...zero, revision: 1, isCanary: false };
  const canary = { ...zero, revision: 2, isCanary: true };
  let tally = newTally([]);
  for (let atMs = lookPeriodMs; ; atMs += lookPeriodMs) {
    for (let sent = 0; sent < (perSecond * lookPeriodMs) / 1_000; sent++) {
      const isCanary = 100 * random.fraction() < percent;
      const total = isCanary ? canary : stable;
      const side = isCanary ? scenario.canary : scenario.stable;
      total.requests++;
      total.errors += Number(random.fraction() < side.errorRate);
      total.latencyMs += side.latencyMs?.(random) ?? 0;
    }
    tally = counted(tally, [stable, canary], canary.revision, latencyRatio);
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
