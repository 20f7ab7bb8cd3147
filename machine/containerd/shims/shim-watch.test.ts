import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { NodeConditions } from '../../conditions/node-conditions.ts';
import { askPeriodMs, ShimWatch, silentPeriodsMax } from './shim-watch.ts';

const hangMs = silentPeriodsMax * askPeriodMs;

/** The containers `a1` and `a2` share the shim `a`, which hangs until `answer` settles. */
async function watchHangingShim(t: TestContext) {
  const [clock, conditions] = [new FakeClock(), new NodeConditions({ log: nullLogger })];
  const answer = Promise.withResolvers<void>();
  const calls: string[] = [];
  const watch = new ShimWatch({
    ...{ clock, conditions, logger: nullLogger },
    findShims: async () => {
      calls.push('find');
      return ['a1', 'a2', 'b1'].map((id) => ({ id, socketPath: id.charAt(0), version: 2 }));
    },
    ask: async ({ socketPath }) => {
      calls.push(socketPath);
      if (socketPath === 'a') await answer.promise;
    },
  });
  const stopping = new AbortController();
  t.after(() => stopping.abort());
  void watch.run(stopping.signal);
  await settle();
  return { clock, conditions, answer, calls, watch };
}

for (const end of ['answers', 'dies']) {
  test(`shim watch: a shim hangs → a condition names its containers until it ${end}`, async (t) => {
    const { clock, conditions, answer } = await watchHangingShim(t);
    await clock.advanceAsync(hangMs - 1);
    assert.deepEqual([conditions.all.length, conditions.unchecked.length], [0, 1]);
    await clock.advanceAsync(1);
    assert.match(conditions.all[0]?.message ?? '', /does not answer: a1, a2\. /);
    if (end === 'answers') answer.resolve();
    else answer.reject(new Error('the shim closed the connection'));
    await settle();
    assert.deepEqual([conditions.all, conditions.unchecked], [[], []]);
  });
}

test('shim watch: the daemon was paused before it read the answer → no condition', async (t) => {
  const { clock, conditions, answer } = await watchHangingShim(t);
  clock.advance(10 * hangMs);
  await settle();
  assert.deepEqual(conditions.all, []);
  answer.resolve();
  await settle();
  assert.deepEqual([conditions.all, conditions.unchecked], [[], []]);
});

test('shim watch: further rounds → one question at a time, and a search only after a change', async (t) => {
  const { clock, calls, watch } = await watchHangingShim(t);
  await clock.advanceAsync(askPeriodMs);
  watch.recordChange();
  await clock.advanceAsync(askPeriodMs);
  assert.deepEqual(calls, ['find', 'a', 'b', 'b', 'find', 'b']);
});
