import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { mock, test } from 'node:test';
import { StreamWaiter } from './stream-waiter.ts';

test('stream waiter: the call ends → this and every later wait return, without an error', async () => {
  const call = new AbortController();
  const stream = new StreamWaiter(call.signal);
  const waiting = stream.wait();
  call.abort();
  await waiting;
  await stream.wait();
  stream.throwIfFailed();
  assert.ok(stream.isEnded);
  assert.ok(new StreamWaiter(call.signal).isEnded);
});

test('stream waiter: ended twice → the first error counts, and no listener stays', () => {
  const { signal } = new AbortController();
  const onEnd = mock.fn();
  const stream = new StreamWaiter(signal, onEnd);
  stream.end(new Error('first'));
  stream.end();
  assert.throws(() => stream.throwIfFailed(), { message: 'first' });
  assert.equal(onEnd.mock.callCount(), 1);
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});
