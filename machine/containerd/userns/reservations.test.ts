import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { withCode } from '../../runtime/testing/runtime-suite.ts';
import type { RecordStore } from '../containers/record-store.ts';
import { chooseRange, delegatedRanges } from './ranges.ts';
import { IdReservations } from './reservations.ts';

/** `created` has the first id of each container that exists. */
function reservationsOf(created: ReadonlyMap<string, number>): IdReservations {
  const observeAll = async () =>
    [...created].map(([id, firstId]) => ({ record: { request: { id, firstId } } }));
  return new IdReservations({ observeAll } as unknown as Pick<RecordStore, 'observeAll'>);
}

/** Container ids whose searches begin at the same range. */
function rivals(): readonly string[] {
  const ids = Array.from({ length: 1_500 }, (_, index) => `c${index}`);
  const groups = Map.groupBy(ids, (id) => chooseRange(id, new Set()));
  return must(
    groups.values().find(({ length }) => length >= 3),
    'some of so many ids collide',
  );
}

test('reservations: any starts, removals and crashes → each container keeps a range of its own', async () => {
  const step = fc.record({
    kind: fc.constantFrom('reserve', 'create', 'remove', 'crash'),
    ids: fc.subarray([...rivals()], { minLength: 1 }),
  });
  const always = fc.asyncProperty(fc.array(step, { maxLength: 10 }), async (steps) => {
    const created = new Map<string, number>();
    let [held, reservations] = [new Map(created), reservationsOf(created)];
    const act = async (kind: string, id: string): Promise<void> => {
      if (kind === 'remove') {
        for (const map of [created, held]) map.delete(id);
        return reservations.release(id);
      }
      const firstId = await reservations.reserve(id);
      assert.equal(held.getOrInsert(id, firstId), firstId);
      if (kind === 'create') created.set(id, firstId);
    };
    for (const { kind, ids } of steps) {
      if (kind === 'crash') [held, reservations] = [new Map(created), reservationsOf(created)];
      else await Promise.all(ids.map((id) => act(kind, id)));
      assert.equal(new Set(held.values()).size, held.size);
    }
  });
  await fc.assert(always, { seed: 1, numRuns: 30 });
});

test('reservations: a release → the range is free again; all are in use → resource_exhausted', async () => {
  const [first = '', second = ''] = rivals();
  const reservations = reservationsOf(new Map());
  const firstId = await reservations.reserve(first);
  reservations.release(first);
  assert.equal(await reservations.reserve(second), firstId);
  const all = new Map(delegatedRanges('all:0:4294967295').map((id) => [String(id), id]));
  await assert.rejects(reservationsOf(all).reserve('a'), withCode('resource_exhausted'));
});
