import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slowTest } from '../../support/slow-test.ts';
import { runOldDisks, storyCount } from './run.ts';

async function runSeeds(from: number, until: number): Promise<void> {
  for (let seed = from; seed < until; seed++) {
    const { violation } = await runOldDisks(seed);
    assert.equal(violation, undefined, `seed ${seed} of the profile old-disks`);
  }
}

test('a log diverges, a state goes back, a manager lags → each is listed, and its advice works', () =>
  runSeeds(0, 3));

slowTest('the other stories, and more seeds → no violation', () => runSeeds(3, 4 * storyCount));
