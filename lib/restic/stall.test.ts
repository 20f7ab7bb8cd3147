import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StallWatch } from './stall.ts';

/** Returns the second at which a process with these rates per second is given up. */
function givenUpAt(bytes: number, processorMs: number): number | undefined {
  const watch = new StallWatch(60_000, 0);
  return Array.from({ length: 600 }, (_, second) => second).find((second) =>
    watch.isIdle({ bytes: bytes * second, processorMs: processorMs * second }, second * 1000),
  );
}

test('stall: only timers and probes → given up after the patience; slow work → never', () => {
  assert.equal(givenUpAt(100, 2), 60);
  assert.equal(givenUpAt(2_000, 0), undefined);
  assert.equal(givenUpAt(0, 50), undefined);
});

test('stall: one request keeps failing → given up; one that has recovered starts again', () => {
  const watch = new StallWatch(60_000, 0);
  const fails = (name: string, second: number): boolean =>
    watch.keepsFailing(
      `Save(<data/${name}>) returned error, retrying after 1.5s: EOF`,
      second * 1000,
    );
  assert.deepEqual(
    [fails('a', 0), fails('b', 1), fails('a', 2), fails('a', 5)],
    Array(4).fill(false),
  );
  watch.keepsFailing('Save(<data/a>) operation successful after 3 retries', 6_000);
  assert.deepEqual([fails('a', 40), fails('b', 41), fails('b', 42)], [false, false, true]);
});
