import assert from 'node:assert/strict';
import { test } from 'node:test';
import { masked } from './mask.ts';

test('masked: a password, also in a URL, in quotes and in base64 → hidden', () => {
  const password = 'p@ss"word';
  const text = [
    password,
    encodeURIComponent(password),
    JSON.stringify(password),
    btoa(password),
  ].join(' ');
  assert.equal(masked(text, [`${password}\r\n`]), '*** *** "***" ***');
});

test('masked: files of secrets → their lines and values are hidden, but no short ones', () => {
  const secrets = [
    'A=hunter2\nB=1',
    '{\n  "token": "abcdef",\n}',
    'first-line\nsecond-line',
    'ann:swordfish',
  ];
  assert.equal(masked('hunter2 1 abcdef second-line swordfish', secrets), '*** 1 *** *** ***');
});

test('masked: base64 of several lines, and of a header with a user → hidden', () => {
  const [file, password] = ['first-line\nsecond-line\n', 'correct-horse-battery'];
  for (const plain of [file, 'u:first-line', `u:${password}`, `me:${password}`, `ann:${password}`])
    assert.match(masked(btoa(plain), [file, password]), /^.{0,8}\*\*\*.{0,4}$/);
  const token = Array.from({ length: 50 }, (_, at) => at).join('');
  const wrapped = btoa(`user:${token}`).replace(/.{76}/, '$&\n');
  assert.doesNotMatch(masked(wrapped, [token]), /\w{13}/);
  assert.equal(masked('production_web', ['MODE=production'], 'production'), 'production_web');
});
