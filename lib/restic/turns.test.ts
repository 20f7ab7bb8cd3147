import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sleep } from '../clock.ts';
import { FakeClock } from '../testing/fake-clock.ts';
import { Turns } from './turns.ts';

test('turns: any users, some of which give up → an exclusive one is always alone', async () => {
  const user = fc.record({
    isExclusive: fc.boolean(),
    workMs: fc.integer({ min: 1, max: 5 }),
    abortMs: fc.option(fc.nat(10)),
  });
  const property = fc.property(fc.array(user, { maxLength: 6 }), async (users) => {
    const [clock, turns] = [new FakeClock(), new Turns()];
    const running = new Set<(typeof users)[number]>();
    let hasClashed = false;
    const ends = users.map((each) => {
      const abort = new AbortController();
      if (each.abortMs !== null) clock.schedule(each.abortMs, () => abort.abort());
      const done = turns.run('key', each.isExclusive, abort.signal, async () => {
        running.add(each);
        hasClashed ||= running.size > 1 && [...running].some(({ isExclusive }) => isExclusive);
        await sleep(clock, each.workMs);
        return running.delete(each);
      });
      return done.catch(() => each.abortMs !== null);
    });
    await clock.advanceAsync(100);
    assert.ok((await Promise.all(ends)).every(Boolean));
    assert.equal(hasClashed, false);
  });
  await fc.assert(property, { numRuns: 40, seed: 1 });
});

test('turns: sharing users, and users of other keys → do not wait', async () => {
  const turns = new Turns();
  const { signal } = new AbortController();
  const inner = (): Promise<string> => turns.run('b', true, signal, async () => 'done');
  assert.equal(
    await turns.run('a', false, signal, () => turns.run('a', false, signal, inner)),
    'done',
  );
});
