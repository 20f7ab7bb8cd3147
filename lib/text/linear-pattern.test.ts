import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Budget } from '#lib/budget';
import { linearPattern, patternLimits } from './linear-pattern.ts';

describe('linearPattern', () => {
  const cases: [string, string, boolean][] = [
    ['^web', 'web.1', true],
    ['^web', 'a-web', false],
    ['(?i)WEB', 'a-web', true],
    ['^web\\.1$', 'web-1', false],
    ['^a|b$', 'cb', true],
    ['^[0-9a-f]{64}$', 'f'.repeat(64), true],
    ['^(\\d{1,3}\\.){3}\\d{1,3}$', '10.0.0.1', true],
    ['', 'any', true],
    // An engine that backtracks would need years for this pattern.
    ['^(a+)+$', `${'a'.repeat(200)}!`, false],
  ];
  for (const [expression, text, expected] of cases) {
    it(`${expression} on ${text.slice(0, 10)} → ${expected}`, () => {
      assert.equal(linearPattern(expression, 'filter')(text), expected);
    });
  }

  it('wrong syntax → the error names the expression', () => {
    assert.throws(() => linearPattern('(', "filter 'name=('"), /invalid filter 'name=\('.*missing/);
    assert.throws(() => linearPattern('*', 'filter'), /missing argument to repetition/);
  });

  const large = [
    'a{1000}'.repeat(1000),
    'a{1000}'.repeat(3),
    '(abcdefgh){1000}',
    '(abcdefgh)\\Q\\E{1000}',
    '((a{10}bcd){10}){10}(efgh){500}',
    '\\pL'.repeat(100),
    '(?i)[B-\\x{1e942}][B-\\x{1e942}]',
  ];
  for (const expression of large) {
    it(`${expression.slice(0, 30)} of ${expression.length} characters → refused briefly`, () => {
      const message = /^invalid .{1,101}: the patterns of one request expand to more than 2000 /;
      assert.throws(() => linearPattern(expression, expression), { message });
    });
  }

  it('one budget → its patterns add up, and hundreds of plain names fit', () => {
    const budget = new Budget(patternLimits);
    for (let slot = 0; slot < 500; slot++) linearPattern(`^shop_web.${slot}$`, 'filter', budget);
    linearPattern('a{1000}', 'filter', budget);
    assert.throws(() => linearPattern('a{1000}', 'filter', budget), /more than 2000 bytes/);
  });

  it('a large pattern and a long text → refused before matching', () => {
    const matches = linearPattern('(a?){400}b', 'filter');
    assert.throws(
      () => matches('a'.repeat(100_000)),
      /invalid filter: .* more than 50000000 steps/,
    );
  });
});
