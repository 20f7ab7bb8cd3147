import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Console, TerminalSize } from '../../terminal/console.ts';
import { followSize } from './session.ts';

test('the window changes twice, and the first request is slow → the last size arrives last', async () => {
  let size = { rows: 40, columns: 90 };
  let changed = (): void => undefined;
  const console = {
    size: () => size,
    onResize: (callback: () => void) => {
      changed = callback;
      return () => undefined;
    },
  } as Console;
  const arrived: number[] = [];
  const resize = async ({ columns }: TerminalSize): Promise<void> => {
    for (let turn = 0; columns === 90 && turn < 3; turn++) await nextTurn();
    arrived.push(columns);
  };
  followSize(console, { hasTerminal: true, resize });
  changed();
  await nextTurn();
  size = { rows: 40, columns: 100 };
  changed();
  while (arrived.length < 2) await nextTurn();
  assert.deepEqual(arrived, [90, 100]);
});
