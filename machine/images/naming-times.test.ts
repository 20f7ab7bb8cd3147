import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '#lib/clock';
import { FakeClock } from '#lib/testing/fake-clock';
import { NamingTimes } from './naming-times.ts';

test('naming times: the clock was an hour ahead → names have their true age', async () => {
  const real = new FakeClock();
  let aheadMs = 3_600_000;
  const clock: Clock = {
    now: () => real.now() + aheadMs,
    monotonic: () => real.monotonic(),
    schedule: (delayMs, callback) => real.schedule(delayMs, callback),
  };
  const times = new NamingTimes(clock);
  await real.advanceAsync(5_000);
  const storedMs = clock.now();
  times.note('new');
  aheadMs = 0;
  await real.advanceAsync(2_000);
  const ageOf = (name: string, stored: number): number => clock.now() - times.of(name, stored);
  assert.equal(ageOf('new', storedMs), 2_000);
  assert.equal(ageOf('of an earlier run', storedMs), 7_000);
  assert.equal(ageOf('old', clock.now() - 60_000), 60_000);
});
