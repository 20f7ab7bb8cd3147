import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CollectedLog, emptyLog, extended, logCharsMax } from './deployment-log.ts';

function add(log: CollectedLog, Text: string): CollectedLog {
  return extended(log, { Text, Offset: log.offset + Text.length, Growing: true });
}

test('extended: several answers → numbered lines without colours', () => {
  assert.deepEqual(['a\n\n', '', '\x1b[31mb\n'].reduce(add, emptyLog).lines, [
    { number: 0, text: 'a' },
    { number: 1, text: '' },
    { number: 2, text: 'b' },
  ]);
});

test('extended: too much text → the shortened log replaces it', () => {
  const full = ['a\n', 'b'.repeat(logCharsMax)].reduce(add, emptyLog);
  assert.deepEqual([full.offset, full.lines.length], [0, 2]);
  assert.deepEqual(add(full, 'a\n'), add(emptyLog, 'a\n'));
});
