import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { createTablesMessage } from '#proto/gen/shoal';
import { TablesJournal } from './journal.ts';

const messages = ['a', 'bb', 'ccc'].map((id) => createTablesMessage({ gone: [id] }));

const path = '/network/journal';

test('tables journal: truncated or altered anywhere → all messages before that point', async () => {
  const disk = new MemoryDisk();
  const journal = new TablesJournal(disk.mount(), path);
  const ends: number[] = [];
  for (const message of messages) {
    await journal.append(message);
    ends.push(disk.contentOf(path).length);
  }
  await journal.close();
  const whole = disk.contentOf(path);
  for (let length = 0; length <= whole.length; length++) {
    disk.place(path, whole.subarray(0, length));
    const count = ends.filter((end) => end <= length).length;
    assert.deepEqual(await journal.read(), messages.slice(0, count), `cut at ${length}`);
  }
  for (let at = 0; at < whole.length; at++) {
    const altered = Buffer.from(whole);
    altered[at] = (altered[at] ?? 0) ^ 1;
    disk.place(path, altered);
    const count = ends.filter((end) => end <= at).length;
    assert.deepEqual(await journal.read(), messages.slice(0, count), `altered at ${at}`);
  }
});

test('tables journal: tables saved → earlier messages are deleted once that has succeeded', async () => {
  const disk = new MemoryDisk();
  const journal = new TablesJournal(disk.mount(), path);
  const [first, second, third] = messages;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  await journal.append(first);
  await journal.rotate();
  await journal.append(second);
  assert.deepEqual(await journal.read(), [first, second]);
  // Saving fails, and is tried again.
  await journal.rotate();
  await journal.append(third);
  assert.deepEqual(await journal.read(), messages);
  await journal.removeRotated();
  assert.deepEqual(await journal.read(), [second, third]);
  await journal.rotate();
  await journal.removeRotated();
  assert.deepEqual(await journal.read(), []);
  await journal.close();
  assert.deepEqual(disk.paths(), []);
});

test('tables journal: reopened, and a write fails → the messages before and after it are read', async () => {
  const disk = new MemoryDisk();
  const [first, second, third] = messages;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  await new TablesJournal(disk.mount(), path).append(first);
  const journal = new TablesJournal(disk.mount(), path);
  disk.failNext('write', /journal/, 'ENOSPC');
  await assert.rejects(journal.append(third), { code: 'ENOSPC' });
  await journal.append(second);
  assert.deepEqual(await journal.read(), [first, second]);
});

test('tables journal: ends with an incomplete message → later messages are read', async () => {
  const disk = new MemoryDisk();
  const journal = new TablesJournal(disk.mount(), path);
  for (const message of messages) await journal.append(message);
  await journal.close();
  disk.place(path, disk.contentOf(path).subarray(0, -1));
  const later = createTablesMessage({ gone: ['d'] });
  await journal.append(later);
  assert.deepEqual(await journal.read(), [...messages.slice(0, -1), later]);
  await journal.close();
});
