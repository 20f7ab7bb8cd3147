import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import fc from 'fast-check';
import { messageOf } from '#lib/errors';
import { argumentBytesMax } from '#proto/model/limits';
import { readSecretEnv, secretEntries } from './secret-env.ts';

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
    assert.deepEqual(secretEntries(single, data, []), ['PW= pä$=" ']);
  assert.deepEqual(secretEntries(single, Buffer.from('a\nb\n\n'), []), ['PW=a\nb\n']);
});

test('an env file: any encoding and line end → its values as they are written', () => {
  for (const data of variants('# note\nA=1\n\n  b.c="x y" # z\nD=\n'))
    assert.deepEqual(secretEntries(envFile, data, []), ['A=1', 'b.c="x y" # z', 'D=']);
});

test('data that cannot be a variable → refused with the reason', () => {
  const cases = [
    [single, 'a\0b', /secret db for variable PW, line 1 is not UTF-8 text/],
    [single, 'x'.repeat(argumentBytesMax - 3), /must be shorter than 131072 bytes/],
    [envFile, 'password\n', /line 1 is not NAME=VALUE; .*VARIABLE=SECRET/],
    [envFile, 'A=1\nexport B=2', /line 2 is not NAME=VALUE/],
    [envFile, 'PLAIN=2', /variable PLAIN has a plain value and one in secret db/],
  ] as const;
  for (const [variable, text, reason] of cases)
    assert.throws(() => secretEntries(variable, Buffer.from(text), ['PLAIN=1']), reason);
  const longest = Buffer.alloc(argumentBytesMax - 4, 'x');
  assert.equal(secretEntries(single, longest, []).length, 1);
});

test('any data → no error quotes it', () => {
  const piece = fc.constantFrom('hunter2', '=', '\n', '\r', ' ', '\0', '\xff', '#', 'PLAIN');
  fc.assert(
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

test('several secrets → in order, and limited together', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'secret-env-'));
  t.after(() => rm(directory, { recursive: true }));
  const source = join(directory, 'large');
  await writeFile(source, 'x'.repeat(100_000));
  const read = (...names: string[]): Promise<string[]> =>
    readSecretEnv({ env: [], secretEnv: names.map((name) => ({ name, source, secret: 's' })) });
  assert.deepEqual(
    (await read('B', 'A')).map((entry) => entry.slice(0, 3)),
    ['B=x', 'A=x'],
  );
  await assert.rejects(read('A', 'B', 'C'), /more than 262144 bytes/);
});
