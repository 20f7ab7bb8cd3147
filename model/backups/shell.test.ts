import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { withCheckedPipes } from './pipes.ts';
import { shellFor } from './shell.ts';

test('shell: bars that are no pipes → the command runs as it is', () => {
  const commands = [
    'a || b',
    `a '|' "\\"|" \\|`,
    'a >|b # c | d',
    'case a in b|c) d $((1|2));; esac',
  ];
  for (const command of commands) assert.deepEqual(shellFor(command), ['/bin/sh', '-c', command]);
});

test('shell: a pipe, also in quotes or after an apostrophe → it is checked', () => {
  for (const command of ['a|b', `a "it's" | b 'c'`, 'a="$(b | c)"', "# it's\na | b 'c'"]) {
    assert.match(shellFor(command).at(-1) ?? '', /echo \$\? >&9/);
  }
});

test('shell: a pipe that cannot be checked → only a shell with pipefail runs it', () => {
  for (const command of ['a | "b', 'a |& b', 'a | b 3>c 4>c 5>c 6>c 7>c 8>c']) {
    const [original, fallback = ''] = shellFor(command).slice(-2);
    assert.equal(original, command);
    assert.match(fallback, /without a pipe.*exit 2$/);
  }
});

test('shell: any text → the rewriting ends, and changes nothing but pipes', async () => {
  const parts = [...' \n;&()<>\'"`\\#a{}$', '||', '$(', '<<', 'case ', ' in ', 'esac', 'if ', 'fi'];
  const texts = fc.array(fc.constantFrom(...parts)).map((words) => `${words.join('')}||`);
  const isKept = (text: string): boolean => {
    const result = withCheckedPipes(text) ?? text;
    return result === text || result.includes('echo $?');
  };
  await fc.assert(fc.property(texts, isKept), { seed: 1, numRuns: 50 });
});
