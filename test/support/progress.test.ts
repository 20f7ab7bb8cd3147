import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../package/tools.ts';
import { Progress } from './progress.ts';

test('progress: many files → a line at the start, every few seconds, and at the end', () => {
  const lines: string[] = [];
  let nowMs = 70_000;
  const progress = new Progress(1200, { now: () => nowMs, print: (line) => lines.push(line) });
  for (let step = 0; step < 600; step++) {
    nowMs += 20;
    progress.add(2);
  }
  assert.deepEqual(lines, [
    'running 1200 test files',
    '500 of 1200 files done after 5 s',
    '1000 of 1200 files done after 10 s',
    '1200 of 1200 files done after 12 s',
  ]);
});

test('progress: a real run → counts each file, and the same tests as without markers', async () => {
  const node = [process.execPath, '--conditions=source'];
  const files = ['test/support/output-queue.test.ts', 'test/support/test-groups.test.ts'];
  const output = await run([...node, 'test/run.ts', ...files]);
  assert.match(output, /^2 of 2 files done /m);
  const plain = await run([...node, '--test', '--test-reporter=tap', ...files]);
  const [, passed] = /^# pass (\d+)$/m.exec(plain) ?? [];
  assert.match(output, new RegExp(`^${passed} passed, 0 failed`, 'm'));
});
