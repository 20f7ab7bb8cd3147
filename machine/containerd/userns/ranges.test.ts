import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { idCount } from '#model/userns/ids';
import { chooseRange, delegatedRanges, rangesMax } from './ranges.ts';

const lowest = 0x7000_0000;
const spareId = 0x7ffe_0000;

test('ranges: any delegations and containers → no id has two owners', async () => {
  const delegation = fc.record({
    start: fc.integer({ min: lowest - 4 * idCount, max: spareId + 4 * idCount }),
    count: fc.integer({ min: 1, max: 900 * idCount }),
  });
  const ids = fc.array(fc.constantFrom('a', 'b', 'c', 'd'), { maxLength: 12 });
  const always = fc.property(fc.array(delegation, { maxLength: 4 }), ids, (delegations, all) => {
    const text = delegations.map(({ start, count }) => `user:${start}:${count}\n`).join('');
    const taken = new Set(delegatedRanges(text));
    const owned = [...delegations];
    for (const id of all) {
      const firstId = must(chooseRange(id, taken), 'four delegations leave ranges');
      assert.ok(firstId >= lowest && firstId + idCount <= spareId);
      for (const { start, count } of owned)
        assert.ok(firstId >= start + count || firstId + idCount <= start);
      taken.add(firstId);
      owned.push({ start: firstId, count: idCount });
    }
  });
  await fc.assert(always, { seed: 1, numRuns: 100 });
});

test('ranges: lines of /etc/subuid → each range that shares an id with one', () => {
  const cases: readonly (readonly [string, readonly number[]])[] = [
    ['ada:100000:65536\n\nnonsense', []],
    [`# ada:${lowest}:1`, []],
    [`ada:${lowest - 1}:1`, []],
    [`ada:${lowest - 1}:2`, [lowest]],
    [`ada:${lowest}:${idCount}`, [lowest]],
    [`1000:${lowest + idCount - 1}:2`, [lowest, lowest + idCount]],
    [`ada:${spareId}:${idCount}`, []],
  ];
  for (const [text, expected] of cases) assert.deepEqual(delegatedRanges(text), expected, text);
});

test('ranges: one is left, then none → it is found, then undefined', () => {
  const taken = new Set(delegatedRanges('all:0:4294967295'));
  assert.equal(taken.size, rangesMax);
  assert.equal(chooseRange('a', taken), undefined);
  taken.delete(lowest);
  assert.equal(chooseRange('a', taken), lowest);
});
