import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { TaskState } from '#proto/gen/swarm';
import { makeSlot, type TaskFacts } from '../testing/tasks.ts';
import { chooseSlotsToKeep, freeNumbers } from './scale.ts';

interface Case {
  readonly name: string;
  /** By slot number, from 1: the tasks of each slot. */
  readonly slots: readonly (readonly TaskFacts[])[];
  readonly count: number;
  readonly kept: readonly number[];
}

const on = (node: string): TaskFacts[] => [{ node }];
const pending: TaskFacts[] = [{ state: TaskState.PENDING }];
const starting = (node: string): TaskFacts[] => [{ node, state: TaskState.STARTING }];

const cases: readonly Case[] = [
  {
    name: 'each slot on its own node → the lowest numbers stay',
    slots: [on('a'), on('b'), on('c')],
    count: 2,
    kept: [1, 2],
  },
  {
    name: 'one node has the most slots → its highest number is removed',
    slots: [on('a'), on('a'), on('b'), on('a')],
    count: 3,
    kept: [1, 2, 3],
  },
  {
    name: 'two nodes with several slots → one slot stays on each',
    slots: [on('a'), on('a'), on('b'), on('b')],
    count: 2,
    kept: [1, 3],
  },
  {
    name: 'a slot without a node → removed first',
    slots: [pending, on('a'), on('a')],
    count: 2,
    kept: [2, 3],
  },
  {
    name: 'two slots on one node → the running one stays',
    slots: [starting('a'), on('a')],
    count: 1,
    kept: [2],
  },
  {
    name: 'a slot during a start-first update → removed before others',
    slots: [[{ node: 'a' }, { node: 'b' }], on('a'), on('a')],
    count: 2,
    kept: [2, 3],
  },
  { name: 'count 0 → all are removed', slots: [on('a'), on('b')], count: 0, kept: [] },
];

for (const { name, slots, count, kept } of cases) {
  test(`scale down: ${name}`, () => {
    const made = slots.map((tasks, index) =>
      makeSlot(...tasks.map((info) => ({ ...info, slot: index + 1 }))),
    );
    const numbers = chooseSlotsToKeep(made, count).map(({ key }) => key.slot);
    assert.deepEqual(
      numbers.sort((a, b) => a - b),
      kept,
    );
  });
}

const slotList = fc
  .array(fc.constantFrom(on('a'), on('b'), on('c'), pending, starting('a')), { maxLength: 20 })
  .map((slots) =>
    slots.map((tasks, index) => makeSlot(...tasks.map((info) => ({ ...info, slot: index + 1 })))),
  );

test('scale down: any slots in any order → the requested number stays, always the same ones', async () => {
  await fc.assert(
    fc.property(slotList, fc.nat(20), (slots, count) => {
      const kept = chooseSlotsToKeep(slots, count);
      assert.equal(kept.length, Math.min(count, slots.length));
      assert.equal(new Set(kept).size, kept.length);
      assert.deepEqual(chooseSlotsToKeep([...slots].reverse(), count), kept);
    }),
  );
});

const numberings: readonly [string, number[], number, number[]][] = [
  ['none taken → from 1', [], 3, [1, 2, 3]],
  ['gaps → gaps first', [1, 3, 6], 4, [2, 4, 5, 7]],
  ['count 0 → none', [1], 0, []],
];
for (const [name, taken, count, expected] of numberings) {
  test(`slot numbers: ${name}`, () => {
    assert.deepEqual(freeNumbers(new Set(taken), count), expected);
  });
}
