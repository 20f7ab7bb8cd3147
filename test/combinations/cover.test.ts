import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Cover } from './cover.ts';

type Row = Readonly<Record<string, number>>;

function allRows(sizes: readonly number[]): Row[] {
  return sizes.reduce<Row[]>(
    (rows, length, column) =>
      rows.flatMap((row) => Array.from({ length }, (_, value) => ({ ...row, [column]: value }))),
    [{}],
  );
}

function triplesOf(rows: readonly Row[]): Set<string> {
  const triples = new Set<string>();
  for (const cells of rows.map((row) => Object.entries(row).map(String))) {
    for (const a of cells)
      for (const b of cells)
        for (const c of cells) if (a < b && b < c) triples.add([a, b, c].join(' '));
  }
  return triples;
}

test('cover: any table with refused pairs → accepted rows that have every possible triple', async () => {
  const cell = fc.tuple(fc.nat(4), fc.integer({ min: 1, max: 3 }));
  const sizes = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 3, maxLength: 5 });
  await fc.assert(
    fc.property(sizes, fc.array(fc.tuple(cell, cell), { maxLength: 4 }), (lengths, refused) => {
      const accepts = (row: Row): boolean =>
        !refused.some((pair) => pair.every(([column, value]) => row[column] === value));
      const columns = lengths.map((length, at) => [
        at,
        Array.from({ length }, (_, value) => value),
      ]);
      const cover = new Cover<Record<string, number[]>>(Object.fromEntries(columns), accepts);
      cover.extend(2);
      const pairs = cover.rows;
      const count = cover.extend(3);
      const possible = triplesOf(allRows(lengths).filter(accepts));
      assert.ok(cover.rows.every(accepts));
      assert.deepEqual(triplesOf(cover.rows), possible);
      assert.equal(count, possible.size);
      assert.deepEqual(cover.rows.slice(0, pairs.length), pairs);
    }),
    { numRuns: 40 },
  );
});
