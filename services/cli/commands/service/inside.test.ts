import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Console } from '../../terminal/console.ts';
import { shoal } from '../../testing/shoal.ts';

test('service exec: at a terminal → input and a terminal, unless a flag or a redirection decides', async () => {
  const cases: readonly (readonly [line: string, console: Partial<Console>, streams: string])[] = [
    ['db psql', {}, 'it'],
    ['db -u app -- psql -t', {}, 'it'],
    ['-i db psql', {}, 'i'],
    ['-t db psql', {}, 't'],
    ['-d db psql', {}, ''],
    ['-T db psql', {}, ''],
    ['db -T psql', {}, ''],
    ['db psql', { hasKeyboard: false }, ''],
    ['db psql', { size: () => undefined }, ''],
    ['db psql', { showsErrors: false }, ''],
    ['db psql', { isInBackground: () => true }, ''],
  ];
  for (const [line, console, streams] of cases) {
    const words = ['service', 'exec', ...line.split(' ')];
    const { seen } = await shoal(words, { isTerminal: true, console });
    const expected = { AttachStdin: streams.includes('i'), Tty: streams.includes('t') };
    assert.partialDeepStrictEqual(seen[0]?.body, expected, line);
  }
});
