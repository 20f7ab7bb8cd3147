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
  ];
  const exec = async (): Promise<ExecResult> => ({
    code: await (answers.shift()?.() ?? new Promise<number>(() => undefined)),
    output: '',
  });
  const results: (boolean | undefined)[] = [];
  const stop = new AbortController();
  const deps = { clock, exec, connect: () => assert.fail('a command needs no connection') };
  const following = followPrimaryCheck(['is'], deps, (it) => results.push(it), stop.signal);
  for (let step = 0; step < 20; step++) await clock.advanceAsync(500);
  stop.abort();
  await assert.rejects(following);
  assert.deepEqual(results, [true, undefined, false, undefined, true, undefined]);
});
