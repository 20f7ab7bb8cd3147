import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  architecturePath,
  checkRequestPath,
  listHeading,
  requestFilesMax,
} from './request-path.ts';
import { makeSource } from './source.ts';

const sources = [
  makeSource('lib/a.ts', "import { b } from './b.ts';\nimport { c } from '#lib/c';"),
  makeSource('lib/b.ts', '/** The stream ends in `lib/d.ts`. */'),
  makeSource('lib/c.ts', ''),
  makeSource('lib/d.ts', ''),
];

/** Each letter stands for one listed file. */
function messages(letters: string): string[] {
  const rows = [...letters].map((letter) => `| \`lib/${letter}.ts\` | its job |`);
  const lines = [listHeading, ...rows, '## Next', '| `lib/other.ts` | another table |'];
  const findings = checkRequestPath([{ path: architecturePath, lines }], sources);
  return findings.map(({ line, message }) => `${line}: ${message}`);
}

describe('request path', () => {
  const longest = 'a'.padEnd(requestFilesMax, 'b');
  const cases: [string, string, string[]][] = [
    ['every file is imported or named', 'abcd', []],
    ['a file is skipped', 'acd', ['4: no earlier file imports or names lib/d.ts']],
    ['only a later file leads there', 'adb', ['3: no earlier file imports or names lib/d.ts']],
    ['a file is gone', 'ax', ['3: lib/x.ts is not a source file']],
    ['the list is gone', '', [`1: no files are listed below "${listHeading}"`]],
    ['as many files as allowed', longest, []],
    ['one more', `${longest}c`, ['37: a request passes 36 files, the limit is 35']],
  ];
  for (const [situation, letters, expected] of cases) {
    test(`${situation} → ${expected.length === 0 ? 'accepted' : 'reported'}`, () => {
      assert.deepEqual(messages(letters), expected);
    });
  }
});
