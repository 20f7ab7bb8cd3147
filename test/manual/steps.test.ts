import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { stepsOf, withAddition } from './steps.ts';

function block(language: string, text: string): string {
  return `\n\`\`\`${language}\n${text}\`\`\`\n`;
}

test('steps: each kind of block → its files and commands, in order', () => {
  const page = [
    block('', 'apt install shoal\n'),
    block('yaml', '# Add to a.yml\nb: 1\n'),
    block('console', '$ one \\\n  --flag\n$1 a line\nw1# two\n'),
    block('sh', 'three\n'),
    block('text', 'done\n'),
  ].join('');
  assert.deepEqual(
    stepsOf(page).filter(({ kind }) => kind !== 'prose'),
    [
      { kind: 'file', name: 'a.yml', text: '# Add to a.yml\nb: 1\n', isAddition: true },
      { kind: 'command', host: undefined, command: 'one \\\n  --flag', output: '$1 a line\n' },
      { kind: 'command', host: 'w1', command: 'two', output: '' },
      { kind: 'command', host: undefined, command: 'three\n', output: 'done\n' },
    ],
  );
});

test('steps: a file without a name, or a command without a prompt → an error', () => {
  assert.throws(() => stepsOf(block('yaml', 'b: 1\n')), /must begin with its name/);
  assert.throws(() => stepsOf(block('console', 'shoal status\n')), /must begin with a prompt/);
});

test('steps: the stack file of the guide to stacks, with its backups and drill → the example shop', () => {
  const read = (path: string): string =>
    readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  const filesOf = (page: string): string[] =>
    stepsOf(page).flatMap((step) =>
      step.kind === 'file' && step.name === 'compose.yml' ? step.text : [],
    );
  const [firstSteps = ''] = read('docs/guides/stacks.md').split('## Change it');
  const [backups = ''] = filesOf(read('docs/guides/backups.md'));
  const [drill = ''] = filesOf(read('docs/guides/copies.md'));
  assert.deepEqual(
    parse([...filesOf(firstSteps), backups, drill].reduce(withAddition)),
    parse(read('examples/shop/compose.yml'), { merge: true }),
  );
});
