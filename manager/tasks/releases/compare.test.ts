import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import type { Random } from '#lib/random';
import { noCounts, type TrafficCounts } from '#model/edge/traffic-counts';
import type { ReleasePolicy } from '#model/release/release';
import { type ReleaseVerdict, ReleaseVerdictResult } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { slowTest } from '#test/support/slow-test';
import { type Observation, verdictOf } from './compare.ts';
import { newTally } from './tally.ts';
import { abortPercent, defaultPolicy, type Scenario } from './testing/simulation.ts';

const { UNDECIDED, PASSING, FAILED } = ReleaseVerdictResult;
type Side = readonly [errors: number, requests: number];
type Extra = Partial<ReleasePolicy> & {
  readonly earlier?: Side;
  readonly answer?: Observation['query'];
};

function verdict(canary: Side, stable: Side, extra: Extra = {}): ReleaseVerdict {
  const counts = ([errors, requests]: Side): TrafficCounts => ({ ...noCounts, errors, requests });
  const earlier = counts(extra.earlier ?? [0, 0]);
  const tally = { ...newTally([]), canary: counts(canary), stable: counts(stable), earlier };
  const policy = { ...defaultPolicy, ...extra };
  return verdictOf({ step: 0, policy, tally, query: extra.answer, silentNodes: [] });
}

describe('the comparison', () => {
  const cases: [string, ReleaseVerdict, ReleaseVerdictResult, RegExp][] = [
    ['no traffic', verdict([0, 0], [0, 0]), UNDECIDED, /^too little traffic.* 0 of the 500/],
    ['equal rates', verdict([15, 500], [135, 4_500]), PASSING, /15 of 500 requests \(3%\)/],
    ['a broken canary', verdict([5, 5], [0, 45]), FAILED, /5 of 5 requests \(100%\).* 0 of 45/],
    ['four errors', verdict([4, 4], [0, 900]), UNDECIDED, /too little/],
    ['under one point more', verdict([900, 1e5], [0, 9e5]), PASSING, /0\.9%/],
    ['an outage of both sides', verdict([250, 500], [2_250, 4_500]), PASSING, /50%/],
    ['few stable requests', verdict([25, 500], [0, 30]), UNDECIDED, /not yet beyond chance/],
    ['no stable requests', verdict([500, 500], [0, 0]), UNDECIDED, /nothing to compare with/],
    ['idle stable tasks', verdict([25, 500], [0, 0], { earlier: [2, 4_000] }), FAILED, /2 of 4000/],
    ['blue-green', verdict([0, 3], [0, 900], { isBlueGreen: true }), UNDECIDED, /only preview/],
    ['a query above 0', verdict([0, 1], [0, 9], { answer: { value: 0.5 } }), FAILED, /gives 0\.5/],
    ['a query below 0', verdict([0, 500], [0, 900], { answer: { value: -1 } }), PASSING, /-1$/],
    ['a failed query', verdict([0, 500], [0, 900], { answer: { problem: 'x' } }), UNDECIDED, /^x$/],
  ];
  for (const [name, got, result, message] of cases) {
    test(`${name} → ${['undecided', 'passing', 'failed'][result]}`, () => {
      assert.equal(got.result, result);
      assert.match(got.message, message);
    });
  }

  test('any figures → health alone passes, and an equal or better canary never fails', async () => {
    const side = fc.tuple(fc.nat(1e6), fc.nat(1e6)).map(([bad, good]): Side => [bad, bad + good]);
    const property = fc.property(side, side, (canary, stable) => {
      assert.equal(verdict(canary, stable, { check: 'health' }).result, PASSING);
      const { result } = verdict(canary, stable);
      if (canary[0] * stable[1] <= stable[0] * canary[1]) assert.notEqual(result, FAILED);
      if (canary[1] < defaultPolicy.requestsMin) assert.notEqual(result, PASSING);
    });
    await fc.assert(property, { seed: 1, numRuns: runs(1_000) });
  });
});

describe('simulated steps of 10% for five minutes', () => {
  const step = { perSecond: 20, percent: 10, durationS: 300 };
  const errors = (stable: number, canary: number): Scenario => ({
    ...step,
    stable: { errorRate: stable },
    canary: { errorRate: canary },
  });
  const latencies = (factor: number, outliers: number): Scenario => {
    const latencyMs = (random: Random): number =>
      random.fraction() < outliers ? 30_000 : -20 * Math.log(1 - random.fraction());
    const canary = { errorRate: 0, latencyMs: (random: Random) => factor * latencyMs(random) };
    return { ...step, latencyRatio: 2, stable: { errorRate: 0, latencyMs }, canary };
  };
  const table: [string, Scenario, number, number][] = [
    ['0.5% errors on both sides', errors(0.005, 0.005), 0, 1],
    ['3% errors on both sides', errors(0.03, 0.03), 0, 1],
    ['0.5% and 5% errors', errors(0.005, 0.05), 99, 100],
    ['the same with a tenth of the traffic', { ...errors(0.005, 0.05), perSecond: 2 }, 10, 25],
    ['equal latencies with rare timeouts', latencies(1, 0.002), 0, 1],
    ['a canary three times as slow', latencies(3, 0), 99, 100],
  ];
  for (const [name, scenario, min, max] of table) {
    slowTest(`${name} → ${min} to ${max}% are aborted`, () => {
      const percent = abortPercent(scenario, 500);
      assert.ok(percent >= min && percent <= max, `${percent}%`);
    });
  }

  slowTest('equal sides with many errors, for 1,000 looks → at most 1% is aborted', () => {
    const scenario = { ...errors(0.2, 0.2), perSecond: 2, durationS: 2_000 };
    assert.ok(abortPercent(scenario, 400) <= 1);
  });
});
