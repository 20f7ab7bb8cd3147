import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import { runs } from '#test/support/runs';
import { changeTable, diffTables, findEndpoint } from './table-rows.ts';

const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
const id = fc.constantFrom(...ids);
const endpoint = fc.record({ taskId: id, slot: fc.nat(2) }).map(TableEndpoint.create);
const step = fc.record({
  setEndpoints: fc.array(endpoint, { maxLength: 6 }),
  removedEndpoints: fc.array(id, { maxLength: 4 }),
  /** How many tables back the change begins. */
  back: fc.oneof({ weight: 40, arbitrary: fc.constant(0) }, { weight: 1, arbitrary: fc.nat(5) }),
});

interface Version {
  readonly table: NetworkTable;
  readonly rows: ReadonlyMap<string, TableEndpoint>;
}

function assertDiff(from: Version, to: Version): void {
  const expected = ids
    .map((key) => ({ key, before: from.rows.get(key), now: to.rows.get(key) }))
    .filter(({ before, now }) => before?.slot !== now?.slot);
  const { endpoints } = diffTables(from.table, to.table);
  assert.deepEqual(
    endpoints.toSorted((a, b) => a.key.localeCompare(b.key)),
    expected,
  );
}

test('table rows: any changes, also of old tables → rows, look-ups and diffs equal those of maps', async () => {
  const steps = fc.array(step, { maxLength: 70, size: 'max' });
  await fc.assert(
    fc.property(steps, fc.nat(), (changes, pick) => {
      const first: Version = { table: NetworkTable.create(), rows: new Map() };
      const history = [first];
      for (const { back, ...change } of changes) {
        const base = history.at(-1 - back) ?? first;
        const rows = new Map(base.rows);
        for (const key of change.removedEndpoints) rows.delete(key);
        for (const row of change.setEndpoints) rows.set(row.taskId, row);
        const next = { table: changeTable(base.table, change), rows };
        history.push(next);
        assertDiff(base, next);
      }
      const other = history[pick % history.length] ?? first;
      for (const version of history) {
        const { table, rows } = version;
        assertDiff(version, other);
        assert.equal(table.endpoints.length, rows.size);
        for (const row of table.endpoints) assert.deepEqual(row, rows.get(row.taskId));
        for (const key of ids) assert.deepEqual(findEndpoint(table, key), rows.get(key));
      }
    }),
    { seed: 8, numRuns: runs(100) },
  );
});

test('table rows: two changes among 1,000 rows → change, look-up and diff read no other row', () => {
  let reads = 0;
  const counted = (taskId: string): TableEndpoint =>
    new Proxy(TableEndpoint.create({ taskId }), {
      get: (row, field) => {
        reads++;
        return Reflect.get(row, field);
      },
    });
  const endpoints = Array.from({ length: 1_000 }, (_, at) => counted(`t${at}`));
  const before = NetworkTable.create({ endpoints });
  findEndpoint(before, 't1');
  reads = 0;
  const added = TableEndpoint.create({ taskId: 'new' });
  const between = changeTable(before, { setEndpoints: [added] });
  const now = changeTable(between, { removedEndpoints: ['t5'], toVersion: 2 });
  const diff = diffTables(before, now);
  assert.equal(findEndpoint(before, 'new'), undefined);
  assert.equal(reads, 0);
  assert.deepEqual(
    diff.endpoints.map(({ key }) => key),
    ['new', 't5'],
  );
  assert.equal(diff.hasNewHead, false);
  assert.equal(diffTables(before, { ...now, mtu: 1_400 }).hasNewHead, true);
});
