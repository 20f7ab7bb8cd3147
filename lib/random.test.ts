import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemRandom } from './random.ts';

test('the system gives new bytes on each call, and never changes those that it gave', () => {
  const lengths = Array.from({ length: 2_000 }, (_, at) => 12 + (at % 30));
  const given = lengths.map((length) => systemRandom.bytes(length));
  assert.deepEqual(
    given.map((bytes) => bytes.length),
    lengths,
  );
  const ends = given.flatMap((bytes) => [bytes.subarray(0, 8), bytes.subarray(-8)]);
  assert.equal(new Set(ends.map((bytes) => bytes.join())).size, ends.length);
});
