import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Entry } from '#proto/gen/raft';
import { MemoryStorage } from '../core/log/memory-storage.ts';
import { spareBytesMax, spareFrom } from './spare-log.ts';

function logOfTen(entryBytes: number): MemoryStorage {
  const storage = new MemoryStorage();
  const data = new Uint8Array(entryBytes);
  storage.append(
    Array.from({ length: 10 }, (_, at) => Entry.create({ index: at + 1, term: 1, data })),
  );
  return storage;
}

test('spare log: small entries → limited by their number, or by what is there', () => {
  const storage = logOfTen(100);
  assert.equal(spareFrom(storage, 9, 5), 4);
  assert.equal(spareFrom(storage, 9, 0), 9);
  storage.compact(6);
  assert.equal(spareFrom(storage, 9, 5), 6);
});

test('spare log: large entries → limited by their size', () => {
  assert.equal(spareFrom(logOfTen(spareBytesMax / 2), 9, 5), 7);
});
