import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { StreamDecoder } from '@grpc/grpc-js/build/src/stream-decoder.js';
import { releaseLastMessage } from './last-message.ts';

test('last message: two messages, cut anywhere → both arrive, and the decoder keeps neither', () => {
  const bytes = Buffer.alloc(15, Uint8Array.of(0, 0, 0, 0, 2, 7, 8, 0, 0, 0, 0, 3, 4, 5, 6));
  for (let cut = 1; cut < bytes.length; cut++) {
    const decoder = new StreamDecoder(100);
    releaseLastMessage({ decoder } as unknown as ServerInterceptingCallInterface);
    const messages = [bytes.subarray(0, cut), bytes.subarray(cut)].flatMap((data) =>
      decoder.write(data),
    );
    assert.deepEqual(messages, [bytes.subarray(0, 7), bytes.subarray(7)]);
    for (const kept of Object.values(decoder).flat()) assert.notEqual(kept.buffer, bytes.buffer);
  }
});

test('last message: a grpc-js without the private fields → an assertion fails', () => {
  for (const call of [{}, { decoder: { write: () => [] } }]) {
    const release = (): void => releaseLastMessage(call as ServerInterceptingCallInterface);
    assert.throws(release, /has the field "decoder"/);
  }
});
