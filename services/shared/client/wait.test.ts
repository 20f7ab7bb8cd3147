import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Exit } from '#lib/process/exit';
import { NotYet, paces, retrying, type Time, until, untilClear } from './wait.ts';

function fakeTime(onSleep?: () => void): Time {
  let nowMs = 0;
  return {
    nowMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
      onSleep?.();
    },
  };
}

test('until: any limit and any time of the end → the result within one pause, or the reason at the limit', async () => {
  const property = fc.property(fc.nat(3_000), fc.nat(3_000), async (limitMs, endMs) => {
    const time = fakeTime();
    const outcome = await until(time, { limitMs, pace: 'quick' }, async () =>
      time.nowMs() >= endMs ? 'done' : new NotYet(`busy at ${time.nowMs()}`),
    ).catch((error: Error) => error.message);
    assert.equal(outcome, endMs <= limitMs ? 'done' : `busy at ${limitMs}`);
    assert.ok(time.nowMs() <= limitMs && time.nowMs() < endMs + paces.quick);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('until: a reason with a grace → the limit is later only while it holds', async () => {
  const time = fakeTime();
  const look = async (): Promise<NotYet> =>
    time.nowMs() < 3_000 ? new NotYet('stopping', 9_000) : new NotYet('stuck');
  await assert.rejects(until(time, { limitMs: 1_000, pace: 'slow' }, look), /stuck/);
  assert.equal(time.nowMs(), 3_000);
});

test('until: a relapse → the time to hold begins again, and may pass the limit', async () => {
  const time = fakeTime();
  const reasons: string[] = [];
  const onWait = (reason: string): void => void reasons.push(reason);
  await untilClear(time, { limitMs: 2_500, pace: 'slow', holdMs: 2_000, onWait }, async () =>
    time.nowMs() === 1_000 ? 'relapse' : undefined,
  );
  assert.deepEqual([time.nowMs(), reasons], [4_500, ['relapse']]);
});

test('until: Ctrl-C → no further look, and exit code 130 unless the caller has a result', async () => {
  const interruption = new AbortController();
  const time = fakeTime(() => interruption.abort());
  const wait = { limitMs: Infinity, pace: 'quick', interrupted: interruption.signal } as const;
  let looks = 0;
  const look = async (): Promise<string | NotYet> => new NotYet(`look ${++looks}`);
  await assert.rejects(until(time, wait, look), { name: 'Exit', code: 130 });
  assert.equal(await until(time, { ...wait, atInterrupt: () => 'left' }, look), 'left');
  assert.equal(looks, 2);
});

test('retrying: errors → only temporary ones are repeated, and the last one is thrown', async () => {
  const outcomeOf = (errors: unknown[]): Promise<unknown> => {
    const isTemporary = (error: unknown): boolean => error !== 'final';
    return retrying(fakeTime(), { limitMs: 2_000, pace: 'slow', isTemporary }, async () => {
      if (errors.length > 0) throw errors.shift();
      return 'done';
    }).catch((error: unknown) => error);
  };
  const exit = new Exit(130);
  assert.equal(await outcomeOf(['a', 'b']), 'done');
  assert.equal(await outcomeOf(['a', 'b', 'c', 'd']), 'c');
  assert.equal(await outcomeOf(['a', 'final']), 'final');
  assert.equal(await outcomeOf([exit]), exit);
});

test('retrying: the call is the look of a longer wait → its limit counts only errors', async () => {
  const time = fakeTime();
  const retry = { limitMs: 2_000, pace: 'slow', isTemporary: () => true } as const;
  const look = async (): Promise<string | NotYet> =>
    time.nowMs() < 9_000 ? new NotYet('busy') : 'done';
  const wait = { limitMs: Infinity, pace: 'slow' } as const;
  assert.equal(await until(time, wait, () => retrying(time, retry, look)), 'done');
});
