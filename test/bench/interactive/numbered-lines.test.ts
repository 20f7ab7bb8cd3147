import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NumberedLines } from './numbered-lines.ts';

test('numbered lines: two writers, a line in two parts → the progress of each', () => {
  const lines = new NumberedLines();
  lines.add('a 01 5.0\nb 01 5.1\na 0');
  lines.add('2 5.2  \n');
  assert.deepEqual(Object.fromEntries(lines.progress()), {
    a: { count: 2, writtenAtSeconds: 5.2 },
    b: { count: 1, writtenAtSeconds: 5.1 },
  });
});

test('numbered lines: a line is missing, repeated or early → an error', () => {
  for (const numbers of [[2], [1, 3], [1, 1], [1, 3, 2]]) {
    const text = numbers.map((number) => `a ${number} 5.0\n`).join('');
    assert.throws(() => new NumberedLines().add(text), /expected line \d of a/);
  }
});
