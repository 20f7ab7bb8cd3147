import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '../log.ts';
import { RecordFiles } from './record-files.ts';
import { MemoryDisk } from './testing/memory-disk.ts';

test('record files: a write was interrupted → its file is removed, and the record stays', async () => {
  const memory = new MemoryDisk();
  const disk = memory.mount();
  const open = () =>
    RecordFiles.open('/notes', { kind: 'note', version: 1 }, { disk, log: nullLogger });
  await (await open()).add({ id: 'a' });
  memory.place('/notes/a.json.tmp', '{');
  memory.place('/notes/b.json.tmp', '{');
  assert.equal((await open()).get('a')?.id, 'a');
  assert.deepEqual(await disk.list('/notes'), ['a.json']);
});
