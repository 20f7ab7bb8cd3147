import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import type { TerminalContext } from '#services/terminal/context';
import { acceptsLosses, answerMs } from './undo-question.ts';

function ask(
  input: Readable,
  data: string[],
  isAccepted = false,
  clock = new FakeClock(),
): Promise<boolean> {
  const context = { input: () => input, note: () => {}, console: () => ({ hasKeyboard: false }) };
  return acceptsLosses(
    context as unknown as TerminalContext,
    isAccepted,
    ['Replicas'],
    data,
    clock,
  );
}

test('undo without a terminal: an answer, or --yes → obeyed', async () => {
  assert.equal(await ask(Readable.from(['n\n']), []), false);
  assert.equal(await ask(Readable.from(['y\n']), ['volume']), true);
  assert.equal(await ask(Readable.from([]), ['volume'], true), true);
});

test('undo without a terminal: no input → changes may be lost, but no data', async () => {
  assert.equal(await ask(Readable.from([]), []), true);
  assert.equal(await ask(Readable.from([]), ['volume']), false);
  const clock = new FakeClock();
  const answer = ask(new PassThrough(), [], false, clock);
  clock.advance(answerMs);
  assert.equal(await answer, true);
});
