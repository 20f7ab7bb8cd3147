import assert from 'node:assert/strict';
import { test } from 'node:test';
import { warningText } from './warning.ts';

test('warningText: details → indented lines, without the empty ones', () => {
  assert.equal(warningText('a'), 'warning: a\n');
  assert.equal(warningText('a', '', 'b', 'c'), 'warning: a\n  b\n  c\n');
});

test('warningText: control characters → escaped, so that they fake no line', () => {
  assert.equal(warningText('a\nb', '\u001b[2J'), 'warning: a\\nb\n  \\u001b[2J\n');
});
