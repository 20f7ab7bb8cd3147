import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { framed, MessageReader } from './messages.ts';

/** Returns the messages in hex, followed by `end` or the error. */
function readAll(chunks: readonly Buffer[]): Promise<readonly string[]> {
  const stream = new PassThrough({ objectMode: true });
  for (const chunk of chunks) stream.write(chunk);
  const seen: string[] = [];
  return new Promise((resolve) => {
    const reader = new MessageReader(stream.end(), {
      onMessage: (message) => {
        // Some consumers ask for the next message at once, others later.
        if (seen.push(message.toString('hex')) % 2 === 0) reader.startRead();
        else setImmediate(() => reader.startRead());
      },
      onEnd: () => resolve([...seen, 'end']),
      onError: ({ code }) => resolve([...seen, code]),
    });
    reader.startRead();
  });
}

describe('MessageReader', () => {
  test('messages, cut into chunks anywhere → the same messages', async () => {
    const cuts = fc.array(fc.nat(100));
    const property = fc.property(fc.array(fc.uint8Array()), cuts, async (messages, at) => {
      const whole = Buffer.concat(messages.map(framed));
      const ends = [...at.sort((a, b) => a - b), whole.length];
      const chunks = ends.map((end, index) => whole.subarray(ends[index - 1] ?? 0, end));
      const expected = messages.map((message) => Buffer.from(message).toString('hex'));
      assert.deepEqual(await readAll(chunks), [...expected, 'end']);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  test('a stream that ends within a message, or a compressed one → an error, not an end', async () => {
    const frame = framed(Buffer.from('abc'));
    for (const length of [1, 5, 7]) {
      assert.deepEqual(await readAll([frame, frame.subarray(0, length)]), [
        '616263',
        'unavailable',
      ]);
    }
    assert.deepEqual(await readAll([Buffer.from([1, 0, 0, 0, 0])]), ['unimplemented']);
  });
});
