import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Meta } from '#proto/gen/swarm';
import { compareCreation, correctedCreations } from './creation-order.ts';
import { timestampOfMs } from './time.ts';

function created(createdVersion: number, ms: number): { meta: Meta; ms: number } {
  return { meta: Meta.create({ createdVersion, createdAt: timestampOfMs(ms) }), ms };
}

test('creation order: versions decide, times only without them; unstored objects are last', () => {
  assert.ok(compareCreation(created(1, 900), created(2, 100)) < 0);
  assert.ok(compareCreation(created(0, 900), created(2, 100)) > 0);
  assert.ok(compareCreation({ meta: undefined }, created(2, 100)) > 0);
  assert.equal(compareCreation({ meta: undefined }, { meta: undefined }), 0);
});

test('corrected creations: any times → in the order of the versions, and none in the future', async () => {
  const time = fc.nat(10_000);
  const property = fc.property(fc.array(time), time, (times, nowMs) => {
    const objects = times.map((ms, index) => created(index + 1, ms));
    const corrected = correctedCreations([...objects].reverse(), nowMs);
    const shown = [...objects.map((object) => corrected.get(object) ?? object.ms), nowMs];
    assert.deepEqual(
      shown,
      shown.toSorted((a, b) => a - b),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('corrected creations: a clock was ahead for a while → only its times move, at their distance', () => {
  const objects = [created(1, 100), created(2, 9_000), created(3, 9_200), created(4, 700)];
  const corrected = correctedCreations(objects, 1_000);
  assert.deepEqual(
    objects.map((object) => corrected.get(object)),
    [undefined, 499, 699, undefined],
  );
});
