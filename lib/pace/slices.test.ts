import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slices } from './slices.ts';

test('slices: two jobs → they alternate, and the event loop turns between any two later parts', async () => {
  let order = '';
  let ticker = setImmediate(function tick() {
    order += '|';
    ticker = setImmediate(tick);
  });
  const job = async (letters: string): Promise<void> => {
    for await (const part of slices([...letters], 2)) order += part.join('');
  };
  await Promise.all([job('abcde'), job('ABCDE')]);
  clearImmediate(ticker);
  assert.equal(order, 'abAB|cd|CD|e|E');
});
