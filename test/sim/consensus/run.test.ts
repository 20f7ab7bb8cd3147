import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runConsensus } from './run.ts';

describe('simulation of cores', () => {
  it('a few seeds → no rule is broken', async () => {
    for (const seed of [1, 2, 3, 4]) {
      assert.equal((await runConsensus(seed)).violation, undefined, `seed ${seed}`);
    }
  });
});
