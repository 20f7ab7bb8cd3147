import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeDurable } from './durable.ts';
import { limitWrites, writesMax } from './limit-writes.ts';
import { MemoryDisk } from './testing/memory-disk.ts';

test('limited writes: the disk hangs → few calls reach it, and other directories work', async () => {
  const thaw = Promise.withResolvers<void>();
  let calls = 0;
  const memory = new MemoryDisk({
    delay: async (_operation, path) => {
      if (!path.startsWith('/data/')) return;
      calls++;
      await thaw.promise;
    },
  });
  const disk = limitWrites(memory.mount(), '/data');
  const writes = Array.from({ length: 50 }, (_, at) => disk.makeDirectory(`/data/${at}`, 0o700));
  await writeDurable(disk, '/database/a', 'x');
  assert.equal(calls, writesMax);
  thaw.resolve();
  await Promise.all(writes);
  assert.equal(calls, 50);
});
