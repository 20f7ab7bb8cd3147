import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import type { ExecResult } from '#machine/runtime/types';
import { followPrimaryCheck } from './primary-check.ts';

test('primary check: a late answer, an absent runtime or the end → unknown, not failed', async () => {
  const clock = new FakeClock();
  const answers: (() => Promise<number>)[] = [
    async () => 0,
    () => Promise.reject(new ShoalError('unavailable', 'containerd is away')),
    async () => 1,
    () => sleep(clock, 5_000).then(() => 0),
    () => sleep(clock, 3_000).then(() => 1),
  ];
  const exec = async (): Promise<ExecResult> => ({
    code: await (answers.shift()?.() ?? new Promise<number>(() => undefined)),
    output: '',
  });
  const results: (boolean | string | undefined)[] = [];
  const stop = new AbortController();
  const deps = { clock, exec, connect: () => assert.fail('a command needs no connection') };
  const note = (passes: boolean | undefined, hasTimedOut = false): void =>
    void results.push(hasTimedOut ? 'timeout' : passes);
  const following = followPrimaryCheck(['is'], deps, note, stop.signal);
  for (let step = 0; step < 28; step++) await clock.advanceAsync(500);
  stop.abort();
  await assert.rejects(following);
  assert.deepEqual(results, [
    true,
    undefined,
    false,
    undefined,
    true,
    undefined,
    'timeout',
    undefined,
  ]);
});
