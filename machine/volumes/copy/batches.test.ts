import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { settle } from '#lib/testing/fake-clock';
import { Batches, batchBytes, forThisTurn } from './batches.ts';

const step = fc.oneof(
  fc.constantFrom(1, 100, 16_384, batchBytes - 1, batchBytes),
  fc.constantFrom('turn', 'read'),
);

test('batches: any order of pieces and reads → all bytes in order, and few of them wait', () =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
      const source = new PassThrough();
      const batches = Batches.of(source, forThisTurn)[Symbol.asyncIterator]();
      const [written, read]: [Buffer[], Buffer[]] = [[], []];
      let unreadBytes = 0;
      const readBatch = async (): Promise<void> => {
        const { value } = await batches.next();
        // The stream goes on while the reader uses the batch.
        await settle();
        assert.ok(value.length < 2 * batchBytes);
        read.push(Buffer.from(value));
        unreadBytes -= value.length;
      };
      for (const [at, each] of steps.entries()) {
        if (typeof each === 'number') {
          written.push(Buffer.alloc(each, at));
          source.write(written.at(-1));
          unreadBytes += each;
        } else await (each === 'read' && unreadBytes > 0 ? readBatch() : settle());
      }
      source.end();
      while (unreadBytes > 0) await readBatch();
      assert.equal((await batches.next()).done, true);
      assert.ok(Buffer.concat(read).equals(Buffer.concat(written)));
    }),
    { numRuns: 25, seed: 29 },
  ));

test('batches: the stream breaks while small pieces wait → one batch, and the end', async () => {
  const source = new PassThrough();
  const batches = Batches.of(source, () => () => undefined);
  for (const piece of ['a', 'b']) source.write(piece);
  await settle();
  source.destroy();
  const read: string[] = [];
  for await (const batch of batches) read.push(Buffer.from(batch).toString());
  assert.deepEqual(read, ['ab']);
});
