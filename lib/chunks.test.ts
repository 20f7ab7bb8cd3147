import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { joined, lengthOf, sliceOf } from './chunks.ts';

test('chunks: any pieces → sliced and joined like one buffer', async () => {
  const property = fc.property(
    fc.array(fc.uint8Array()),
    fc.nat(40),
    fc.nat(40),
    async (chunks, start, size) => {
      const whole = Buffer.concat(chunks);
      assert.equal(lengthOf(chunks), whole.length);
      assert.deepEqual(
        Buffer.concat(sliceOf(chunks, start, start + size)),
        whole.subarray(start, start + size),
      );
      const pieces: Uint8Array[] = [];
      for await (const piece of joined(chunks, size)) pieces.push(piece);
      assert.deepEqual(Buffer.concat(pieces), whole);
      assert.ok(pieces.slice(0, -1).every(({ length }) => length >= size));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
