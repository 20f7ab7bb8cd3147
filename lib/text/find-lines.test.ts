import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock, settle } from '../testing/fake-clock.ts';
import { type LinePattern, lineFinder, matchMsMax } from './find-lines.ts';

const clock = new FakeClock();

function finder(text: string, flags = '') {
  const pattern: LinePattern = {
    text,
    isRegexp: flags.includes('E'),
    ignoresCase: flags.includes('i'),
  };
  return lineFinder(pattern, clock);
}

test('texts, cases and expressions → the starts of their lines, whatever the other bytes', async () => {
  const lines = ['Größe 1 a.c\n', '\xff\xfe\n', 'abc a.c a.c\r\n', '\n', 'GRÖßE 22'];
  const parts = lines.map((line, index) => Buffer.from(line, index === 1 ? 'latin1' : 'utf8'));
  const starts = parts.map((_, index) => Buffer.concat(parts.slice(0, index)).length);
  const cases = [
    ['a.c', '', [0, 2]],
    ['Größe', '', [0]],
    ['größe', 'i', [0, 4]],
    ['B.', 'i', []],
    ['^abc|\\d\\d$', 'E', [2, 4]],
    ['c$', 'E', [0, 2]],
    ['^$', 'E', [3]],
    ['.*a\\.c.*', 'E', [0, 2]],
    ['^\\p{Lu}{3}', 'E', [4]],
    ['c\\s+a', 'E', [2]],
  ] as const;
  for (const [text, flags, expected] of cases) {
    const found = await finder(text, flags)(Buffer.concat(parts));
    assert.deepEqual(
      found,
      expected.map((index) => starts[index]),
      `${text} ${flags}`,
    );
  }
});

test('coloured lines → searched as a terminal shows them, unless the pattern names a code', async () => {
  const lines = ['\x1b[32mINFO\x1b[0m ä\n', '\n', '\x1b[1;31mERROR\x1b[m payment\n', 'ERROR 31m'];
  const starts = lines.map((_, index) => Buffer.byteLength(lines.slice(0, index).join('')));
  for (const [text, flags, expected] of [
    ['ERROR payment', '', [2]],
    ['info Ä', 'i', [0]],
    ['^\\bERROR\\b', 'E', [2, 3]],
    ['31m', '', [3]],
    ['\x1b[32m', '', [0]],
    ['\\x1b\\[1;31m', 'E', [2]],
  ] as const) {
    const found = await finder(text, flags)(Buffer.from(lines.join('')));
    assert.deepEqual(
      found,
      expected.map((index) => starts[index]),
      text,
    );
  }
});

test('a bad pattern → refused with the reason', () => {
  assert.throws(() => finder('a(', 'E'), /invalid regular expression.*Unterminated group/);
  assert.throws(() => finder('[[:digit:]]', 'E'), /write \\d/);
  for (const text of ['', 'a\nb', 'ä'.repeat(501)])
    assert.throws(() => finder(text), /1 to 1000 bytes/);
});

test('an expression that backtracks without end → stopped, and the next search works', async () => {
  const text = Buffer.from(`${'a'.repeat(100)}!\n`);
  const stopped = assert.rejects(finder('^(a+)+$', 'E')(text), /more than 5 s.*limit its repeats/);
  const next = finder('a!', 'E')(text);
  await settle();
  clock.advance(matchMsMax);
  await stopped;
  assert.deepEqual(await next, [0]);
});
