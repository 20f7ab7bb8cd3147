import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { RepairSchedule, retry } from './repair-schedule.ts';

function bench(): { clock: FakeClock; schedule: RepairSchedule } {
  const clock = new FakeClock();
  const schedule = new RepairSchedule({ clock, random: seededRandom(1), log: nullLogger });
  return { clock, schedule };
}

test('repairs: one keeps failing → it alone is tried again, until it succeeds', async () => {
  const { clock, schedule } = bench();
  const runs = { broken: 0, sound: 0 };
  schedule.add({
    run: async () => {
      if (++runs.broken < 4) throw new ShoalError('unavailable', 'no memory');
    },
  });
  schedule.add({ run: async () => void runs.sound++, periodMs: () => 10 * retry.capMs });
  await settle();
  await clock.advanceAsync(9 * retry.capMs);
  assert.deepEqual(runs, { broken: 4, sound: 1 });
  await clock.advanceAsync(retry.capMs);
  assert.deepEqual(runs, { broken: 4, sound: 2 });
});

test('repairs: woken during a run → once more, after the others that are due', async () => {
  const { clock, schedule } = bench();
  const runs: string[] = [];
  const gate = Promise.withResolvers<void>();
  const slow = schedule.add({
    run: async () => {
      runs.push('slow');
      await gate.promise;
    },
  });
  schedule.add({ run: async () => void runs.push('other') });
  await clock.advanceAsync(1);
  slow.wake();
  slow.wake();
  assert.deepEqual(runs, ['slow']);
  gate.resolve();
  await settle();
  assert.deepEqual(runs, ['slow', 'other', 'slow']);
});

test('repairs: removed during a run → waits for its end, and leaves no timer', async () => {
  const { clock, schedule } = bench();
  const gate = Promise.withResolvers<void>();
  const repair = schedule.add({ run: () => gate.promise, periodMs: () => 1_000 });
  let isRemoved = false;
  void repair.remove().then(() => {
    isRemoved = true;
  });
  await settle();
  assert.equal(isRemoved, false);
  gate.resolve();
  await settle();
  assert.deepEqual([isRemoved, clock.pendingCount], [true, 0]);
});
