import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backoffMs, type Growth } from './backoff.ts';

test('backoff: more failures → the delay grows by the factor up to the cap', () => {
  const delays = (options: Growth): number[] =>
    [0, 1, 2, 3].map((earlier) => backoffMs(options, earlier));
  assert.deepEqual(delays({ firstMs: 50 }), [50, 100, 200, 400]);
  assert.deepEqual(delays({ firstMs: 10, capMs: 500, factor: 4 }), [10, 40, 160, 500]);
  assert.equal(backoffMs({ firstMs: 10, capMs: 500 }, 10_000), 500);
});
