import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '../testing/fake-clock.ts';
import { trimPeriodMs, trimWhenQuiet } from './trim.ts';

test('trim: after the start and after work → once, in the next quiet period', async () => {
  const clock = new FakeClock();
  let [usedMs, period] = [0, 0];
  const trimmedIn: number[] = [];
  const timer = trimWhenQuiet({ clock, cpuMs: () => usedMs, trim: () => trimmedIn.push(period) });
  for (const workMs of [100, 100, 9_000, 3_000, 100, 100, 100]) {
    usedMs += workMs;
    await clock.advance(trimPeriodMs);
    period++;
  }
  timer.cancel();
  assert.deepEqual(trimmedIn, [0, 4]);
});
