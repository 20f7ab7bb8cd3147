import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Clock } from '../clock.ts';
import { FakeClock } from '../testing/fake-clock.ts';
import { watchLoopLag } from './loop-lag.ts';

it('loop lag: a stall → counts for each sample that was due meanwhile', () => {
  const timers = new FakeClock();
  let stalledMs = 0;
  const clock: Clock = {
    now: () => 0,
    monotonic: () => timers.monotonic() + stalledMs,
    schedule: (delayMs, callback) => timers.schedule(delayMs, callback),
  };
  const samples: number[] = [];
  const watch = watchLoopLag(clock, 10, (lagMs) => samples.push(lagMs));
  timers.advance(10);
  stalledMs = 25;
  timers.advance(15);
  watch.cancel();
  timers.advance(100);
  assert.deepEqual(samples, [0, 25, 15, 5, 0]);
});
