import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { summarize } from './summary.ts';

describe('summary', () => {
  test('no values → undefined', () => {
    assert.equal(summarize([]), undefined);
  });

  test('one value → min, median and max', () => {
    assert.deepEqual(summarize([7]), { count: 1, min: 7, median: 7, max: 7 });
  });

  test('odd and even number of values → median in the middle, or halfway between two', () => {
    assert.equal(summarize([9, 1, 5])?.median, 5);
    assert.equal(summarize([9, 1, 5, 7])?.median, 6);
  });

  test('values with more digits → sorted as numbers, not as text', () => {
    assert.deepEqual(summarize([10, 9]), { count: 2, min: 9, median: 9.5, max: 10 });
  });

  test('random values in any order → min ≤ median ≤ max, input unchanged', async () => {
    // Adding 0 turns -0 into 0: both sort alike, but `deepEqual` tells them apart.
    const value = fc.double({ noNaN: true, min: -1e9, max: 1e9 }).map((each) => each + 0);
    const values = fc.array(value, { minLength: 1 });
    await fc.assert(
      fc.property(values, (input) => {
        const before = [...input];
        const summary = summarize(input);
        assert.ok(summary !== undefined);
        assert.ok(summary.min <= summary.median && summary.median <= summary.max);
        assert.deepEqual(summarize([...input].reverse()), summary);
        assert.deepEqual(input, before);
      }),
    );
  });
});
