import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CallFrame } from '#proto/gen/shoal';
import { ContainerSpec } from '#proto/gen/swarm';

test('bytes fields: most of a message share its memory, a small one is copied', () => {
  const chunk = Buffer.alloc(100_000, 7);
  const large = CallFrame.decode(CallFrame.encode(CallFrame.create({ message: chunk })));
  assert.deepEqual(large.message, new Uint8Array(chunk));
  assert.ok((large.message?.buffer.byteLength ?? 0) > chunk.length);
  const method = 'x'.repeat(100_000);
  const frame = CallFrame.create({ method, message: chunk.subarray(0, 10) });
  const small = CallFrame.decode(CallFrame.encode(frame));
  assert.equal(small.message?.buffer.byteLength, 10);
});

test('lists and maps: empty ones are shared, and reading a full one leaves them empty', () => {
  const labels = JSON.parse('{"a":"1","__proto__":"2"}');
  const full = ContainerSpec.create({ args: ['x', 'y'], labels });
  const read = ContainerSpec.decode(ContainerSpec.encode(full));
  assert.deepEqual(read, full);
  const empty = ContainerSpec.create();
  assert.deepEqual([empty.args, empty.labels], [[], {}]);
  assert.equal(read.env, empty.args);
  assert.equal(read.sysctls, empty.labels);
});
