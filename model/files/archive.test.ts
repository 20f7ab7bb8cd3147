import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { runs } from '#test/support/runs';
import { mountedArchive, mountedArchiveText } from '../settings/types/files.ts';
import { type ArchiveEntry, packArchive, unpackArchive } from './archive.ts';

const entry = (path: string, kind: ArchiveEntry['kind'], text = ''): ArchiveEntry => ({
  ...{ path, kind, mode: 0o640 },
  data: Buffer.from(text),
});
const top = entry('', 'folder');

test('archives: entries in any order → the same bytes, which give the entries back', () => {
  const entries = [
    top,
    entry('a', 'folder'),
    entry('a b\n.txt', 'file', 'one\n'),
    { ...entry('a/ü', 'file', 'two'), owner: [999, 70] as const },
    entry('z', 'link', '/etc/passwd'),
  ];
  const bytes = packArchive(entries);
  assert.deepEqual(packArchive(entries.toReversed()), bytes);
  assert.deepEqual(unpackArchive(bytes), entries);
});

test('archives: a piece is missing or added, or a mode has setuid → refused', () => {
  const bytes = packArchive([top, entry('a', 'file', 'text')]);
  assert.throws(() => unpackArchive(bytes.subarray(0, -1)), /cut off/);
  assert.throws(() => unpackArchive(Buffer.concat([bytes, bytes])), /data of no entry/);
  assert.throws(() => unpackArchive(Buffer.from('password')), /no list of entries/);
  assert.throws(() => unpackArchive(packArchive([{ ...top, mode: 0o4755 }])), /mode/);
});

test('archives: any paths → refused, or each entry lies in a folder of the archive', async () => {
  const paths = fc
    .array(fc.constantFrom('a', 'b', '..', '.', ''), { maxLength: 3 })
    .map((parts) => parts.join('/'));
  const entries = fc.tuple(paths, fc.constantFrom('file', 'folder', 'link' as const));
  let accepted = 0;
  const property = fc.property(fc.array(entries, { maxLength: 3 }), (given) => {
    let read: ArchiveEntry[];
    try {
      read = unpackArchive(packArchive([top, ...given.map(([path, kind]) => entry(path, kind))]));
    } catch (error) {
      return assert.ok(isShoalError(error, 'invalid_argument'));
    }
    const kinds = new Map<string, string>();
    for (const { path, kind } of read) {
      const place = posix.join('/top', path);
      assert.ok(path === '' || kinds.get(posix.dirname(place)) === 'folder', path);
      assert.ok(!kinds.has(place), path);
      kinds.set(place, kind);
    }
    accepted += read.length - 1;
  });
  await fc.assert(property, { seed: 1, numRuns: runs(3000) });
  assert.ok(accepted > 0);
});

test('shoal.files: a target with separators → one entry of the list, with the same target', () => {
  const mounted = { target: '/a,b=c/100% ü\n', archive: 'ro.a' };
  const text = mountedArchiveText(mounted);
  assert.doesNotMatch(text, /[,\n]/);
  assert.deepEqual(mountedArchive.parse(text), mounted);
});
