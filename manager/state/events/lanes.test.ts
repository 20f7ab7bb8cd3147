import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { StoreEvent, StoreSnapshot } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { endOf, isBefore } from './cursor.ts';
import { bytesOf, Lane } from './lanes.ts';
import { EventReader } from './reader.ts';

const options = { seed: 1, numRuns: runs(200) };
const limits = fc.constantFrom(1, 300, 2_000, 1e6);
/** Three events share a transaction. */
const histories = fc
  .array(fc.string({ unit: 'grapheme', maxLength: 200 }), { maxLength: 100, size: 'max' })
  .map((names) =>
    names.map((name, at) =>
      StoreEvent.create({ version: Math.floor(at / 3) + 1, index: at % 3, attributes: { name } }),
    ),
  );

function newestThatFit(events: readonly StoreEvent[], bytesMax: number): StoreEvent[] {
  let bytes = 0;
  const tooOld = events.findLastIndex((event) => {
    bytes += bytesOf(event);
    return bytes > bytesMax;
  });
  return events.slice(Math.min(tooOld + 1, events.length - 1));
}

test('lane: always → it has the newest events that fit, and its floor is the one before', async () => {
  const property = fc.property(histories, limits, fc.nat(35), (events, bytesMax, version) => {
    const lane = new Lane(bytesMax);
    for (const [at, event] of events.entries()) {
      lane.add(event);
      const kept = newestThatFit(events.slice(0, at + 1), bytesMax);
      const later = kept.filter((each) => isBefore(endOf(version), each));
      assert.deepEqual([...lane.after(endOf(version))], later);
      assert.deepEqual(lane.floor, events[at - kept.length] ?? endOf(0));
    }
  });
  await fc.assert(property, options);
});

test('lane: always → its encoded form has the events of that moment, whenever it is read', async () => {
  const property = fc.property(histories, limits, fc.nat(100), (all, bytesMax, count) => {
    const lane = new Lane(bytesMax);
    for (const event of all.slice(0, count)) lane.add(event);
    const parts = lane.encoded();
    for (const event of all.slice(count)) lane.add(event);
    const events = newestThatFit(all.slice(0, count), bytesMax);
    const expected = StoreSnapshot.encode(StoreSnapshot.create({ events }));
    assert.deepEqual(Buffer.concat([...parts]), Buffer.from(expected));
  });
  await fc.assert(property, options);
});

test('lanes: always → a reader gets the packed events of all in order, in any batches', async () => {
  const choices = fc.array(fc.nat(2), { minLength: 100, maxLength: 100 });
  const batches = fc.integer({ min: 1, max: 40 });
  const property = fc.property(histories, choices, batches, (events, choice, count) => {
    const bytesMax = events.reduce((sum, event) => sum + bytesOf(event), 0);
    const lanes = [0, 1, 2].map(() => new Lane(bytesMax));
    for (const [at, event] of events.entries()) lanes[choice[at] ?? 0]?.add(event);
    const reader = new EventReader('oldest', () => lanes);
    for (let at = 0; at <= events.length; at += count) {
      assert.deepEqual(reader.read(count), events.slice(at, at + count));
    }
  });
  await fc.assert(property, options);
});
