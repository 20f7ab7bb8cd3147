import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Mask, MaskedWriter } from './mask.ts';

function masked(text: string, secrets: readonly string[], ...known: readonly string[]): string {
  return new Mask(secrets, known).apply(text);
}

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

test('masked: a variable with quotes or a # inside its value → all of the value is hidden', () => {
  assert.equal(
    masked('"x9"k!d7, ab #c1 or hunter2', ['A="x9"k!d7\nB=ab #c1\nC=hunter2 # old']),
    '***, *** or ***',
  );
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

test('masked: a value that is part of a public name → it stays', () => {
  assert.equal(masked('shop_redis hunter2', ['redis', 'hunter2'], 'shop_redis'), 'shop_redis ***');
});

test('masked: colours inside a secret → hidden; elsewhere they stay', () => {
  assert.equal(masked('sword\x1b[31mfish\x1b[0m', ['swordfish']), '***');
  assert.equal(masked('\x1b[31mswordfish\x1b[0m', ['swordfish']), '\x1b[31m***\x1b[0m');
});

test('masked writer: any pieces → the same output as for the whole text', async () => {
  const secrets = ['abcab', 'abcabcd', 'swordfish'];
  const mask = new Mask(secrets);
  const words = fc.array(fc.constantFrom(...secrets, 'ab', 'sword', ' ', '\n'));
  const check = fc.property(words, fc.integer({ min: 1, max: 9 }), (parts, size) => {
    const text = parts.join('');
    const shown: string[] = [];
    const writer = new MaskedWriter(
      () => mask,
      (piece) => void shown.push(piece),
    );
    for (let at = 0; at < text.length; at += size) writer.write(text.slice(at, at + size));
    writer.end();
    assert.equal(shown.join(''), mask.apply(text));
  });
  await fc.assert(check, { seed: 1, numRuns: 50 });
});

test('masked: any secrets, also overlapping ones, and any cut → no character of one is left', async () => {
  const secret = fc.stringMatching(/^[A-C]{4,9}$/);
  const check = fc.property(fc.array(secret, { minLength: 1 }), fc.gen(), (secrets, draw) => {
    const [first = '', second = first] = secrets;
    // The third secret begins inside the first, and ends after it.
    const mask = new Mask([...secrets, first.slice(-2) + second]);
    const piece = fc.constantFrom(...secrets, first + second, ' é ', '\n', '-');
    const text = draw(fc.array, piece).join('');
    const others = (some: string): string => some.replace(/[A-C*]/g, '');
    const charsMax = draw(fc.integer, { min: 1, max: 30 });
    for (const [shown, whole] of [
      [mask.apply(text), text],
      [mask.headOf(text, charsMax), text.slice(0, charsMax)],
      [mask.tailOf(text, charsMax), text.slice(-charsMax)],
    ] as const) {
      assert.doesNotMatch(shown, /[A-C]/);
      assert.equal(others(shown), others(whole));
    }
  });
  await fc.assert(check, { seed: 1, numRuns: 50 });
  assert.equal(masked('abcdefghi', ['abcdef', 'defghi']), '***');
});
