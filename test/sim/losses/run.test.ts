import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slowTest } from '../../support/slow-test.ts';
import { outageNames } from './recovery.ts';
import { runLoss } from './run.ts';

async function runSeeds(from: number, until: number): Promise<void> {
  for (let seed = from; seed < until; seed++) {
    assert.equal((await runLoss(seed)).violation, undefined, `seed ${seed} of the profile losses`);
  }
}

test('a power cut → a volume is recovered, and a forecast comes true', () => runSeeds(0, 2));

slowTest('each other outage, and more forecasts → no violation', () =>
  runSeeds(2, 2 * outageNames.length),
);
