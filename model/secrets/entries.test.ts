import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { messageOf } from '#lib/errors';
import { argumentBytesMax } from '../base/limits.ts';
import { secretEntries } from './entries.ts';

const single = { name: 'PW', secret: 'db' };
const envFile = { secret: 'db' };

/** The text as editors and shells save it. */
function variants(text: string): Buffer[] {
  const windows = `\uFEFF${text.replaceAll('\n', '\r\n')}`;
  const wide = Buffer.from(windows, 'utf16le');
  return [Buffer.from(text), Buffer.from(windows), wide, Buffer.from(wide).swap16()];
}

test('a value: any encoding and line end → without one final line break', () => {
  for (const data of [...variants(' pä$=" \n'), ...variants(' pä$=" ')])
    assert.deepEqual(secretEntries(single, data, []).entries, ['PW= pä$=" ']);
  assert.deepEqual(secretEntries(single, Buffer.from('a\nb\n\n'), []).entries, ['PW=a\nb\n']);
});

test('an env file: any encoding and line end → its values as they are written', () => {
  for (const data of variants('# note\nA=1\n\n  b.c="x y" # z\nD=\n'))
    assert.deepEqual(secretEntries(envFile, data, []).entries, ['A=1', 'b.c="x y" # z', 'D=']);
});

test('data that cannot be a variable → refused with the reason', () => {
  const cases = [
    [single, 'a\0b', /secret db for variable PW, line 1 is not UTF-8 text/],
    [single, 'x'.repeat(argumentBytesMax - 3), /must be shorter than 131072 bytes/],
    [envFile, 'password\n', /line 1 is not NAME=VALUE; .*VARIABLE=SECRET/],
    [envFile, 'A=1\nexport B=$A', /line 2 can be read in several ways/],
    [envFile, 'export A=1 B=2', /several ways/],
    [envFile, 'A = "x\\ny"', /several ways/],
    [envFile, 'A = # none', /several ways/],
    [envFile, 'A=1\nKEY="x\ny"', /line 2 opens a quote/],
    [envFile, 'PLAIN=2', /variable PLAIN has a plain value and one in secret db/],
  ] as const;
  for (const [variable, text, reason] of cases)
    assert.throws(() => secretEntries(variable, Buffer.from(text), ['PLAIN=1']), reason);
  const longest = Buffer.alloc(argumentBytesMax - 4, 'x');
  assert.equal(secretEntries(single, longest, []).entries.length, 1);
});

test('any data → no error quotes it', async () => {
  const piece = fc.constantFrom('hunter2', '=', '\n', '\r', ' ', '\0', '\xff', '#', 'PLAIN');
  await fc.assert(
    fc.property(fc.array(piece), fc.constantFrom(single, envFile), (pieces, variable) => {
      try {
        secretEntries(variable, Buffer.from(pieces.join(''), 'latin1'), ['PLAIN=1']);
      } catch (error) {
        assert.doesNotMatch(messageOf(error), /hunter2/);
      }
    }),
    { seed: 1, numRuns: 50 },
  );
});

test('lines of a script or an INI file → the values that they mean', () => {
  for (const data of variants(`export A=1\nB = x y # z\nexport C="x y";\nD = '$x'\nexport E=`)) {
    const entries = ['A=1', 'B=x y', 'C=x y', 'D=$x', 'E='];
    assert.deepEqual(secretEntries(envFile, data, []), { entries, warnings: [] });
  }
});

test('data that probably means something else → a warning with its lines', () => {
  const cases = [
    [envFile, '# a\nA="x"\nB=\'y\'', /^secret db, lines 2, 3: quotes are part of the value$/],
    [envFile, 'A=x \n'.repeat(9), /lines 1, 2, 3, 4, 5 and others: spaces/],
    [envFile, 'A=x # y', /a comment/],
    [envFile, 'c2VjcmV0cw=\n', /^secret db, line 1: it is read as a name without a value/],
    [envFile, '#password', /has no variables/],
    [envFile, 'A=\nB=x#"$y', /^$/],
    [single, 'x\n\n', /empty lines/],
    [single, '\n', /is empty/],
    [single, 'a\nb # c\n', /^$/],
  ] as const;
  for (const [variable, text, warning] of cases)
    assert.match(secretEntries(variable, Buffer.from(text), []).warnings.join('\n'), warning);
});
