import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '../testing/fake-clock.ts';
import { trimAfterWork, trimPeriodMs } from './trim.ts';

test('trim: after the start and after work, but not in each idle period', async () => {
  const clock = new FakeClock();
  let [usedMs, period] = [0, 0];
  const trimmedIn: number[] = [];
  const timer = trimAfterWork({ clock, cpuMs: () => usedMs, trim: () => trimmedIn.push(period) });
  for (const workMs of [50, 50, 9_000, 50, 50, 50, 50]) {
    usedMs += workMs;
    await clock.advance(trimPeriodMs);
    period++;
  }
  timer.cancel();
  assert.deepEqual(trimmedIn, [0, 2, 6]);
});
