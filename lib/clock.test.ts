import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { systemClock, type Timing, within, withRoughTimers } from './clock.ts';
import { FakeClock } from './testing/fake-clock.ts';

const dayMs = 86_400_000;
/** The longest timeout that Node.js supports. */
const timeoutMsMax = 2 ** 31 - 1;

test('system clock: a delay beyond the longest timeout → waits the full time', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  let fired = 0;
  systemClock.schedule(60 * dayMs, () => fired++);
  const cancelled = systemClock.schedule(60 * dayMs, () => fired++);
  context.mock.timers.tick(timeoutMsMax);
  context.mock.timers.tick(timeoutMsMax);
  context.mock.timers.tick(60 * dayMs - 2 * timeoutMsMax - 1);
  assert.equal(fired, 0);
  cancelled.cancel();
  context.mock.timers.tick(1);
  assert.equal(fired, 1);
});

test('rough timers: periodic checks beside a heartbeat → keep their periods, and cause no wake-up', () => {
  const exact = new FakeClock();
  const clock = withRoughTimers(exact);
  const repeat = (periodMs: number, timing: Timing): number[] => {
    const times: number[] = [];
    const fire = (): void => {
      times.push(clock.monotonic());
      clock.schedule(periodMs, fire, timing);
    };
    clock.schedule(periodMs, fire, timing);
    return times;
  };
  const startMs = clock.monotonic();
  repeat(1_000, 'exact');
  exact.advance(400);
  const checks = [repeat(3_000, 'rough'), repeat(5_020, 'rough')];
  exact.advance(11_000);
  assert.deepEqual(
    checks.map((times) => times.map((atMs) => atMs - startMs)),
    [
      [4_000, 7_000, 10_000],
      [6_000, 11_000],
    ],
  );
});

test('rough timers: any mix → each fires once within its limits, and a cancelled one never', async () => {
  const timer = fc.record({
    delayMs: fc.nat(6_000),
    timing: fc.constantFrom<Timing>('exact', 'rough'),
    isCancelled: fc.boolean(),
  });
  const property = fc.property(fc.array(timer), (timers) => {
    const exact = new FakeClock();
    const clock = withRoughTimers(exact);
    const startMs = clock.monotonic();
    const runs = timers.map((each) => {
      const lateMs: number[] = [];
      const fire = () => lateMs.push(clock.monotonic() - startMs - each.delayMs);
      const { cancel } = clock.schedule(each.delayMs, fire, each.timing);
      if (each.isCancelled) cancel();
      return { ...each, lateMs };
    });
    exact.advance(7_000);
    for (const { delayMs, timing, isCancelled, lateMs } of runs) {
      assert.equal(lateMs.length, isCancelled ? 0 : 1);
      const isRough = timing === 'rough' && delayMs >= 2_000;
      assert.ok(lateMs.every((ms) => (isRough ? ms >= -100 && ms <= 1_000 : ms === 0)));
    }
    assert.equal(exact.pendingCount, 0);
  });
  await fc.assert(property, { seed: 1 });
});

test('within: the promise settles in time → its outcome, and no timer is left', async () => {
  const clock = new FakeClock();
  assert.equal(await within(clock, 100, Promise.resolve('done')), 'done');
  await assert.rejects(within(clock, 100, Promise.reject(new Error('broken'))), /broken/);
  assert.equal(clock.pendingCount, 0);
});

test('within: timeout → undefined, even if the promise rejects later', async () => {
  const clock = new FakeClock();
  const work = Promise.withResolvers<string>();
  const outcome = within(clock, 100, work.promise);
  clock.advance(100);
  assert.equal(await outcome, undefined);
  work.reject(new Error('late'));
  await assert.rejects(work.promise, /late/);
});

for (const [answerMs, expected] of [
  [999, 'answer'],
  [1_000, undefined],
] as const) {
  test(`within: a stall beyond the limit of 1 s, and an answer ${answerMs} ms later → ${expected}`, async () => {
    const clock = new FakeClock();
    const answer = Promise.withResolvers<string>();
    const waiting = within(clock, 1_000, answer.promise);
    clock.stall(30_000);
    await clock.advanceAsync(answerMs);
    answer.resolve('answer');
    assert.equal(await waiting, expected);
    assert.equal(clock.pendingCount, 0);
  });
}

test('fake clock: a timer is set after real files were read → no time passes before that', async () => {
  const clock = new FakeClock();
  let firedAtMs: number | undefined;
  const working = (async () => {
    for (let count = 0; count < 20; count++) await readFile('/proc/self/stat');
    clock.schedule(10, () => (firedAtMs = clock.monotonic()));
  })();
  await clock.advanceAsync(100);
  await working;
  assert.equal(firedAtMs, 10);
});
