import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { timestampOfMs } from '#model/base/time';
import { Timeline } from './timeline.ts';

test('timeline: the clock is set forward before a time is first seen → it keeps its age', () => {
  const clock = new FakeClock();
  const timeline = new Timeline(clock);
  const before = timestampOfMs(clock.now());
  clock.advance(5);
  clock.jump(40_000);
  assert.equal(timeline.now() - timeline.msOf(before), 5);
  const after = timestampOfMs(clock.now());
  clock.advance(7);
  assert.equal(timeline.now() - timeline.msOf(after), 7);
});
