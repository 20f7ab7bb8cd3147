import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printable, shortened } from './printable.ts';

test('printable: untrusted text → one line of limited length without control characters', () => {
  const cases: readonly [string, string][] = [
    ['manifest unknown', 'manifest unknown'],
    ['  two\r\nlines\n', 'two\\r\\nlines'],
    ['\u001b]0;owned\u0007', '\\u001b]0;owned\\u0007'],
    ['a\u202eb\u2028c\u009b', 'a\\u202eb\\u2028c\\u009b'],
    ['grüße 你好', 'grüße 你好'],
    ['123456', '12345…'],
  ];
  for (const [text, expected] of cases) {
    assert.equal(printable(text, text === '123456' ? 5 : undefined), expected);
  }
});

test('shortened: a long message → keeps its start and its end', () => {
  assert.equal(shortened(`name ${'x'.repeat(1_000)} is bad`, 14), 'name xx… is bad');
  assert.equal(shortened('name is bad', 14), 'name is bad');
});
