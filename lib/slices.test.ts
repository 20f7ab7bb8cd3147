import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { systemClock } from './clock.ts';
import { filterInTurns, slices, turnMs } from './slices.ts';

/** Runs two jobs whose parts take `partMs`. A bar marks each turn of the event loop. */
async function orderOf(t: TestContext, partMs: number): Promise<string> {
  let nowMs = 0;
  t.mock.method(systemClock, 'monotonic', () => nowMs);
  let order = '';
  let ticker = setImmediate(function tick() {
    order += '|';
    ticker = setImmediate(tick);
  });
  const job = async (letters: string): Promise<void> => {
    for await (const part of slices([...letters], 2)) {
      order += part.join('');
      nowMs += partMs;
    }
  };
  await Promise.all([job('abcde'), job('ABCDE')]);
  clearImmediate(ticker);
  await new Promise(setImmediate);
  return order;
}

test('slices: slow parts → the jobs alternate, one in each turn', async (t) => {
  assert.equal(await orderOf(t, turnMs), 'abAB|cd|CD|e|E');
});

test('slices: quick parts → the jobs share a turn', async (t) => {
  assert.equal(await orderOf(t, 0), 'abAB|cdCD|eE');
});

test('filterInTurns: a slow test → the event loop runs between the items', async (t) => {
  let nowMs = 0;
  t.mock.method(systemClock, 'monotonic', () => nowMs);
  let order = '';
  const kept = await filterInTurns([1, 2, 3], (item) => {
    order += item;
    nowMs += turnMs;
    setImmediate(() => {
      order += '|';
    });
    return item !== 2;
  });
  assert.equal(order, '1|2|3');
  assert.deepEqual(kept, [1, 3]);
});
