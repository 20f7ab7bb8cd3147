import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogQueue, waitingBytesMax } from './log-queue.ts';
import { FakeClock, settle } from './testing/fake-clock.ts';

test('log queue: a write hangs → lines wait up to a limit, and the dropped ones are counted', async () => {
  const thaw = Promise.withResolvers<void>();
  const batches: string[] = [];
  const queue: LogQueue = new LogQueue({
    clock: new FakeClock(),
    write: (bytes) => {
      batches.push(String(bytes));
      return thaw.promise.then(() => bytes.length);
    },
    onDropped: (lines) => queue.write(`${lines} dropped`),
  });
  const long = 'x'.repeat(waitingBytesMax);
  for (const line of ['a', 'b', long, 'c', 'd']) {
    queue.write(line);
    await settle();
  }
  assert.deepEqual(batches, ['a']);
  thaw.resolve();
  await settle();
  assert.deepEqual(batches, ['a', `b${long}`, '2 dropped']);
});

test('log queue: a full disk, a full pipe and short writes → each byte once, in order', async () => {
  const [clock, codes] = [new FakeClock(), ['ENOSPC', 'EAGAIN']];
  let text = '';
  const write = async (bytes: Buffer): Promise<number> => {
    if (codes.length > 0) throw Object.assign(new Error('refused'), { code: codes.shift() });
    text += bytes.toString('utf8', 0, 1);
    return 1;
  };
  const queue = new LogQueue({ clock, write, onDropped: () => assert.fail('nothing is dropped') });
  for (const line of ['one ', 'two ']) {
    queue.write(line);
    await settle();
    await clock.advanceAsync(1_000);
  }
  queue.write('last');
  assert.deepEqual([text, String(queue.take())], ['one two ', 'last']);
});
