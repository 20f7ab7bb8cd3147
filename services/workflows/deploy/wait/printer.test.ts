import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Loose } from '#services/daemon/api/testing/harness';
import { Printer, stepShownAfterMs } from './printer.ts';

test('progress in a log: a task passes quick steps → only counts, reasons and slow steps get a line', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const context: Loose = { nowMs: () => nowMs, note: (text: string) => lines.push(text.trim()) };
  const printer = new Printer(context, { name: undefined, isQuiet: false });
  const show = (line: string, forMs: number): void => {
    for (const endMs = nowMs + forMs; nowMs <= endMs; nowMs += 250) printer.progress(line);
  };
  for (const step of ['', ' (preparing)', '', ' (prepared)', ' (starting)']) {
    show(`0 of 2 tasks updated${step}`, 500);
  }
  show('0 of 2 tasks updated (starting)', stepShownAfterMs);
  show('0 of 2 tasks updated (waiting for port 80)', 0);
  show('1 of 2 tasks updated', 0);
  assert.deepEqual(lines, [
    '0 of 2 tasks updated',
    '0 of 2 tasks updated (starting)',
    '0 of 2 tasks updated (waiting for port 80)',
    '1 of 2 tasks updated',
  ]);
});
