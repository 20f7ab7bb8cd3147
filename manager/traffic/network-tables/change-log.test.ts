import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { sum } from '#lib/collections';
import { changeTable, rowsOfChange } from '#model/network/table-rows';
import {
  EndpointState,
  NetworkTable,
  TableChange,
  TableEndpoint,
  TableNode,
  TableService,
} from '#proto/gen/shoal';
import { runs } from '#test/support/runs';
import { ChangeLog } from './change-log.ts';
import { changesKeptMax } from './limits.ts';
import { comparable } from './testing/tables-bench.ts';

const { ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_DRAINING } = EndpointState;

/** Sets a row of each kind, or removes them if `state` is undefined. */
type Step = readonly [id: string, state: EndpointState | undefined];

function logOf(steps: readonly Step[], tableRows: number): [ChangeLog, TableChange[]] {
  const changes = steps.map(([id, state], at) =>
    TableChange.create({
      fromVersion: at,
      toVersion: at + 1,
      ...(state === undefined
        ? { removedNodes: [id], removedEndpoints: [id], removedServices: [id] }
        : {
            setNodes: [TableNode.create({ nodeId: id, number: at })],
            setEndpoints: [TableEndpoint.create({ taskId: id, state })],
            setServices: [TableService.create({ serviceId: id, drainMs: at })],
          }),
    }),
  );
  const log = new ChangeLog();
  for (const change of changes) log.add(change, tableRows);
  return [log, changes];
}

function applied(table: NetworkTable, changes: readonly TableChange[]): NetworkTable {
  return changes.reduce((before, change) => {
    assert.equal(change.fromVersion, before.version);
    return changeTable(before, change);
  }, table);
}

test('change log: any changes, from any version → merged blocks give the same table', async () => {
  const state = fc.constantFrom(undefined, ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_DRAINING);
  const step = fc.tuple(fc.constantFrom(...'abcdefgh'), state);
  const steps = fc.array(step, { minLength: 1, maxLength: 150, size: 'max' });
  const property = fc.property(steps, fc.nat(), (all, position) => {
    const [log, changes] = logOf(all, 1_000);
    const from = position % all.length;
    const before = applied(NetworkTable.create(), changes.slice(0, from));
    const now = applied(before, must(log.since(from, 1_000), 'the log has all changes'));
    assert.equal(now.version, all.length);
    assert.deepEqual(comparable(now), comparable(applied(before, changes.slice(from))));
  });
  await fc.assert(property, { seed: 1, numRuns: runs(50) });
});

test('change log: tasks start → a stream that lags gets each row once, in shared blocks', () => {
  const states = [ENDPOINT_STARTING, ENDPOINT_STARTING, ENDPOINT_STARTING, ENDPOINT_READY];
  const steps = [...'abcdefgh'].flatMap((id) => states.map((state): Step => [id, state]));
  const [log] = logOf(steps, 100);
  const changes = must(log.since(0, 100), 'the log has all changes');
  assert.equal(sum(changes.map(rowsOfChange)), 8 * 3);
  assert.equal(log.since(7, 100)?.at(-1), changes.at(-1));
  assert.equal(log.since(0, 20), undefined, 'the whole table is smaller');
});

test('change log: an endpoint serves between two drains → the node sees it', () => {
  const states = [ENDPOINT_DRAINING, ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_DRAINING];
  const [log] = logOf(
    states.map((state) => ['a', state]),
    100,
  );
  const seen = log.since(0, 100)?.map(({ setEndpoints }) => setEndpoints[0]?.state);
  assert.deepEqual(seen, [ENDPOINT_READY, ENDPOINT_DRAINING]);
});

test('change log: many changes, or many rows for the table → the oldest are dropped', () => {
  const steps = Array.from({ length: changesKeptMax + 1 }, (): Step => ['a', ENDPOINT_READY]);
  const oldestOf = (tableRows: number): number => {
    const [log] = logOf(steps, tableRows);
    return steps.findIndex((_, version) => log.since(version, 1_000) !== undefined);
  };
  assert.deepEqual([1_000, 10, 0].map(oldestOf), [1, steps.length - 10, steps.length - 1]);
});
