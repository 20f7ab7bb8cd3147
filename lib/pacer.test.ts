import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from './clock.ts';
import { Pacer } from './pacer.ts';
import { FakeClock, settle } from './testing/fake-clock.ts';

const options = { share: 0.1, burstMs: 50, pauseMsMax: 1_000 };

function bench() {
  const clock = new FakeClock();
  const pacer = new Pacer(options, clock);
  const { signal } = new AbortController();
  /** Runs work of this duration. Resolves to how long it had to wait. */
  const runFor = async (durationMs: number): Promise<number> => {
    const askedMs = clock.monotonic();
    const turn = pacer.turn(signal).then(() => clock.monotonic() - askedMs);
    await clock.advanceAsync(options.pauseMsMax);
    const waitedMs = await turn;
    const done = pacer.run(() => sleep(clock, durationMs));
    await clock.advanceAsync(durationMs);
    await done;
    return waitedMs;
  };
  return { clock, pacer, runFor };
}

test('pacer: quiet time → short runs start at once', async () => {
  const { runFor } = bench();
  for (let round = 0; round < 20; round++) assert.equal(await runFor(20), 0);
});

test('pacer: long run → the next one waits in proportion, but not too long', async () => {
  const { clock, pacer, runFor } = bench();
  await runFor(100);
  const { signal } = new AbortController();
  let isOver = false;
  const turn = pacer.turn(signal).then(() => {
    isOver = true;
  });
  await clock.advanceAsync(499);
  assert.equal(isOver, false);
  await clock.advanceAsync(1);
  await turn;
  await runFor(60_000);
  assert.equal(await runFor(1), options.pauseMsMax);
});

test('pacer: hurry or abort during a pause → it ends', async () => {
  const { clock, pacer, runFor } = bench();
  await runFor(10_000);
  const abort = new AbortController();
  const first = pacer.turn(abort.signal);
  await settle();
  pacer.hurry();
  await first;
  const second = pacer.turn(abort.signal);
  await settle();
  abort.abort();
  await second;
  assert.equal(clock.pendingCount, 0);
});
