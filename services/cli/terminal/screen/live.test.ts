/** Live lines, as a terminal emulator shows them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import xterm from '@xterm/xterm';
import { FakeClock } from '#lib/testing/fake-clock';
import type { LiveLine } from '#services/workflows/deploy/context';
import type { Output } from '../streams.ts';
import { frameMs } from './frame.ts';
import type { Live, Stream } from './live.ts';
import { terminalOutput } from './terminal.ts';

interface Screen extends Output {
  readonly live: Live;
  readonly clock: FakeClock;
  resize(columns: number): void;
  /** All rows after the next frame, also those that have scrolled away, without spinner and time. */
  rows(): Promise<string[]>;
}

function screenOf(cols: number, rows: number): Screen {
  const terminal = new xterm.Terminal({ cols, rows, convertEol: true });
  const write: Stream['write'] = (text) => terminal.write(text);
  const stream = { isTTY: true, rows, columns: cols, write };
  const clock = new FakeClock();
  const { live, ...output } = terminalOutput({ stdout: stream, stderr: stream, env: {} }, clock);
  assert.ok(live !== undefined);
  return {
    ...output,
    live,
    clock,
    resize: (columns) => {
      terminal.resize(columns, rows);
      stream.columns = columns;
    },
    rows: async () => {
      clock.advance(frameMs);
      await new Promise<void>((resolve) => terminal.write('', resolve));
      const { active } = terminal.buffer;
      return Array.from({ length: active.length }, (_, y) => active.getLine(y)?.translateToString())
        .map((row = '') => row.replace(/[⠀-⣿]/, '*').replace(/ +(\d+\.\ds *)?$/, ''))
        .filter((row) => row !== '');
    },
  };
}

function line(name: string, state: LiveLine['state'], text: string = state): LiveLine {
  return { key: name, name, state, text };
}

test('Live: changes and other output → one line each, below all that was printed', async () => {
  const { live, print, note, rows, clock } = screenOf(60, 10);
  live.show([line('db', 'working'), line('漢字', 'working', `a${'-'.repeat(60)}\nz`)]);
  const long = ` * 漢字  a${'-'.repeat(20)}…${'-'.repeat(19)}\\nz`;
  assert.deepEqual(await rows(), [' * db    working', long]);
  print('result\n');
  live.quote('job.0 |', 'one\u001b[2J');
  live.show([line('db', 'done'), line('web', 'working'), line('漢字', 'failed')]);
  await rows();
  note('warning: two\n');
  live.keep();
  note('Error: three\n');
  const above = ['result', 'job.0 | one\\u001b[2J', 'warning: two'];
  const kept = [' ✔ db    done', ' - web   working', ' ✘ 漢字  failed'];
  assert.deepEqual(await rows(), [...above, ...kept, 'Error: three']);
  assert.equal(clock.pendingCount, 0);
});

test('Live: more lines than rows → those that need a look, and all in the end', async () => {
  const { live, rows } = screenOf(60, 6);
  const done = Array.from({ length: 20 }, (_, n) => line(`s${n}`, 'done'));
  live.show([...done, line('new', 'working'), line('bad', 'troubled')]);
  const shown = [' * new  working', ' * bad  troubled', '   and 20 more, 20 of them done'];
  assert.deepEqual(await rows(), shown);
  live.keep();
  assert.equal((await rows()).length, 22);
});

test('Live: the terminal gets narrower and wider → no row is left or lost', async () => {
  const { live, note, rows, resize } = screenOf(80, 20);
  note('before\n');
  live.show([line('db', 'working'), line('web', 'working')]);
  await rows();
  for (const columns of [50, 100]) {
    resize(columns);
    assert.deepEqual(await rows(), ['before', ' * db   working', ' * web  working']);
  }
});
