// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of .env files
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseDotEnv } from './dot-env.ts';

const outer = {
  variable: (name: string) => (name === 'SET' ? 'value' : undefined),
  unset: new Set<string>(),
};
const parse = (text: string) => Object.fromEntries(parseDotEnv(text, 'a.env', outer));

test('.env: quotes, comments, export, spaces, earlier variables → as Compose reads them', () => {
  const cases: readonly [string, Record<string, string>][] = [
    ['A=1\r\n\r\n# x\r\n export B = 2 # two\r\n', { A: '1', B: '2' }],
    ['A=a#b\nB=\nC: yes', { A: 'a#b', B: '', C: 'yes' }],
    [`A="x y" # z\nB='$A "'`, { A: 'x y', B: '$A "' }],
    ['A="1\n2"\nB=3', { A: '1\n2', B: '3' }],
    ['A="a\\nb\\"\\$x"\nB=\'it\\\'s\'', { A: 'a\nb"$x', B: "it's" }],
    ['A=1\nB=${A}${SET}${NO:-2}', { A: '1', B: '1value2' }],
    ['SET\nNONE', { SET: 'value' }],
    [
      "A=#abc\nB='a\\\\b'\nC=pa$\nD=$2y$10$\na[0]=1",
      { A: '#abc', B: 'a\\\\b', C: 'pa$', D: '$2y$10$', 'a[0]': '1' },
    ],
    ['A=1\nX=${NO:-$A}\nY=${A:-{"a":1}}', { A: '1', X: '1', Y: '1' }],
  ];
  for (const [text, expected] of cases) assert.deepEqual(parse(text), expected, text);
});

test('.env: any text in single quotes → stays as it is', async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      // A backslash before a quote escapes it.
      const plain = text.replaceAll('\r', '').replace(/\\+(?='|$)/g, '');
      const quoted = plain.replaceAll("'", "\\'");
      assert.deepEqual(parse(`A='${quoted}' # x\nB=1`), { A: plain, B: '1' });
    }),
  );
});

test('.env: a mistake → file and line, without the value', () => {
  assert.throws(() => parse('A=1\nB="secret'), /^Error: a\.env, line 2: a quote is not closed$/);
  assert.throws(
    () => parse('A="secret" x'),
    /^Error: a\.env, line 1: there is text after the quotes/,
  );
  assert.throws(() => parse('\nnot a name'), /^Error: a\.env, line 2: it must be NAME=VALUE$/);
  assert.throws(
    () => parse('A=${secret'),
    /^Error: a\.env, line 1: invalid interpolation format: .* has no closing brace/,
  );
});
