import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '#lib/random';
import { ReleaseVerdictResult } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { type Scenario, type Side, simulateStep } from './testing/simulation.ts';

const { UNDECIDED, PASSING, FAILED } = ReleaseVerdictResult;
const good: Side = { errorRate: 0, latencyMs: () => 10 };
const step = { perSecond: 40, percent: 50, durationS: 60, earlierS: 120, stable: good };

function delaying(share: number, ms: number): Side {
  return { ...good, latencyMs: (random: Random) => (random.fraction() < share ? ms : 10) };
}

const hanging = delaying(0.5, Number.POSITIVE_INFINITY);
const polling = { stable: delaying(0.3, 45_000), canary: delaying(0.3, 45_000) };
const missing = (clientErrorRate: number): Side => ({ ...good, clientErrorRate });
const alwaysMissing = { stable: missing(0.95), canary: missing(0.95) };

type Case = Partial<Scenario> & Pick<Scenario, 'canary'>;
const cases: [string, Case, ReleaseVerdictResult, RegExp?][] = [
  ['half hang, clients give up', { canary: hanging, patienceMs: 3_000 }, FAILED, /up on [1-9]/],
  ['half hang, clients wait', { canary: hanging }, FAILED, /up on 0 and still wait for [1-9]/],
  ['half hang at 100%', { canary: hanging, percent: 100 }, FAILED],
  ['half hang beside long polls', { stable: delaying(0.02, 45_000), canary: hanging }, FAILED],
  ['a few hang', { canary: delaying(0.05, Number.POSITIVE_INFINITY) }, UNDECIDED, /not answered/],
  ['a slower canary', { canary: delaying(1, 300) }, PASSING],
  ['long polls', polling, PASSING],
  ['long polls at 100%', { ...polling, percent: 100 }, PASSING],
  ['long polls that clients end', { ...polling, patienceMs: 20_000 }, PASSING],
  ['404 to everything', { canary: missing(1) }, FAILED, /status 4xx to .*\(100%\)/],
  ['a jump of 404', { canary: missing(0.3) }, UNDECIDED, /status 4xx/],
  ['only 404 at 100%', { canary: missing(1), percent: 100 }, UNDECIDED, /status 4xx/],
  ['a few more 404', { canary: missing(0.05) }, PASSING],
  ['always many 404', alwaysMissing, PASSING],
  ['a loop of redirects', { canary: { ...good, redirectRate: 1 } }, UNDECIDED, /status 3xx/],
];

for (const [name, scenario, result, message = /./] of cases) {
  test(`symptoms: ${name} → ${['undecided', 'passing', 'failed'][result]}`, () => {
    for (let seed = 0; seed < runs(100) / 10; seed++) {
      const verdict = simulateStep({ ...step, ...scenario }, seededRandom(seed));
      assert.equal(verdict.result, result, verdict.message);
      assert.equal(verdict.isSuspect, result === UNDECIDED);
      assert.match(verdict.message, message);
    }
  });
}
