/** Tables on a terminal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import * as fc from 'fast-check';
import { renderTable } from '../table.ts';
import { briefOf, toneOf } from './columns.ts';
import { fitTable } from './fit.ts';
import { paragraph, widthOf, withColour, withoutColour } from './text.ts';

const heads = ['ID', 'NAME', 'IMAGE', 'STATE', 'PORTS', 'ERROR'];

test('fitTable: enough room → the layout of a pipe', () => {
  const rows = [['a1', 'web', 'nginx:1', 'Running', '', 'none']];
  assert.equal(fitTable({ heads, rows }, 80, withoutColour), renderTable(heads, rows));
});

test('fitTable: too little room → a shorter image, and ports and the error below', () => {
  const image = 'registry.example.com/team/web:1.2';
  const error = 'the disk is full, and has been for a while';
  const rows = [['a1', '漢字', image, 'Failed 2 minutes ago', '*:8080->80/tcp', error]];
  assert.deepEqual(fitTable({ heads, rows }, 44, withoutColour).split('\n'), [
    'ID  NAME  IMAGE                STATE',
    'a1  漢字  registry.…m/web:1.2  Failed 2m ago',
    '  └ PORTS: *:8080->80/tcp',
    '    the disk is full, and has been for a',
    '    while',
    '',
  ]);
});

test('fitTable: any cells and width → no line is too wide, and only images lose text', async () => {
  const unit = fc.constantFrom('a', 'b', ' ', '漢', '👍', 'e\u0301', '\n', '\u001b[2J');
  const cell = fc.string({ unit, maxLength: 20 });
  const row = fc.array(cell, { minLength: heads.length, maxLength: heads.length });
  const count = (text: string): number => text.split('漢').length - 1;
  const property = fc.property(
    fc.array(row, { maxLength: 3 }),
    fc.integer({ min: 12, max: 130 }),
    (cells, width) => {
      const rows = cells.map((each) => each.with(2, each[2]?.replaceAll('漢', '字') ?? ''));
      const plain = fitTable({ heads, rows }, width, withoutColour);
      const coloured = fitTable({ heads, rows }, width, withColour);
      for (const line of (plain + coloured).split('\n')) assert.ok(widthOf(line) <= width, line);
      assert.ok(!plain.includes('\u001b'));
      assert.equal(count(plain), count(rows.join()));
      assert.equal(count(stripVTControlCharacters(coloured)), count(rows.join()));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('toneOf: states and counts → their colours', () => {
  const tones = {
    good: ['Running 2m ago', 'Ready', 'Up 1 second (healthy)', '2/2', '0/0 (1/1 completed)'],
    bad: ['Failed 1s ago', 'Down', 'Exited (1) 2s ago', 'Up 1m (unhealthy)', '0/2'],
    doubtful: ['Ready 2s ago', 'Drain', 'Running → Shutdown', '1/2', '0/1 (0/1 completed)'],
    faint: ['Shutdown 2m ago', 'Exited (0) 2s ago', '0/0'],
  };
  for (const [tone, texts] of Object.entries(tones)) {
    for (const text of texts) assert.equal(toneOf('STATUS', text), tone, text);
  }
  assert.equal(toneOf('NAME', 'Failed'), undefined);
});

test('briefOf: durations → abbreviated, but not in names', () => {
  const times = ['About an hour ago', 'in 3 months', '5 minutes ago', 'Less than a second ago'];
  const brief = times.map((text) => briefOf('CREATED', text));
  assert.deepEqual(brief, ['1h ago', 'in 3mo', '5m ago', '0s ago']);
  assert.equal(briefOf('NAME', '2 days'), '2 days');
});

test('paragraph: a long message → breaks at spaces, but not in a command', () => {
  const message = 'it has failed; "shoal service logs web" says why';
  assert.equal(paragraph(message, 28), 'it has failed;\n  "shoal service logs web"\n  says why');
  assert.equal(paragraph('    shoal node ls', 10), '    shoal node ls');
});
