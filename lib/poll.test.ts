import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Polling, poll } from './poll.ts';
import { FakeClock, settle } from './testing/fake-clock.ts';

/** The result, and the times of the checks. */
async function pollUntil(doneAtMs: number, polling: Polling): Promise<[boolean, number[]]> {
  const clock = new FakeClock();
  const times: number[] = [];
  const polled = poll(clock, polling, () => {
    times.push(clock.monotonic());
    return clock.monotonic() >= doneAtMs;
  });
  await settle();
  await clock.advanceAsync(1_000);
  return [await polled, times];
}

test('poll: condition holds at once, later, at the limit or never → checked until then', async () => {
  const polling = { limitMs: 30, pauseMs: 10 };
  assert.deepEqual(await pollUntil(0, polling), [true, [0]]);
  assert.deepEqual(await pollUntil(15, polling), [true, [0, 10, 20]]);
  assert.deepEqual(await pollUntil(30, polling), [true, [0, 10, 20, 30]]);
  assert.deepEqual(await pollUntil(31, polling), [false, [0, 10, 20, 30]]);
});

test('poll: growing pauses → they double up to the cap', async () => {
  const pauseMs = { firstMs: 10, capMs: 40, random: { fraction: () => 0 } };
  assert.deepEqual(await pollUntil(99, { limitMs: 50, pauseMs }), [false, [0, 5, 15, 35, 55]]);
});

test('poll: signal aborts → its reason', async () => {
  const polling = { limitMs: 30, pauseMs: 10, signal: AbortSignal.abort(new Error('enough')) };
  const polled = poll(new FakeClock(), polling, () => false);
  await assert.rejects(polled, /enough/);
});
