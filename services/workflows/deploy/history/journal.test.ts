import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { explain } from '#lib/errors';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { leaseMs, logLimits } from '#model/updates/deployment';
import { type Answer, Api, ApiError, type CallOptions } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';
import { Journal } from './journal.ts';

class Daemon extends Api {
  readonly clock = new FakeClock();
  readonly journal = new Journal({ stack: 's' }, { client: () => this, clock: this.clock });
  log = '';
  failure: ApiError | undefined;
  losesAnswers = false;

  override async open(
    _method: string,
    _target: string,
    { body, query }: CallOptions = {},
  ): Promise<Answer> {
    if (this.failure) throw this.failure;
    const { Text = '' } = body as { Text?: string };
    assert.ok(Text.length <= logLimits.pieceChars);
    const after = query?.repeatsAfter;
    if (after === undefined || !this.log.includes(Text, Number(after))) this.log += Text;
    if (this.losesAnswers) throw new ApiError(503, 'the leader has changed');
    const answer = JSON.stringify({ ID: 'a', Offset: this.log.length });
    return Object.assign(Readable.from([Buffer.from(answer)]), { headers: {} });
  }
}

test('journal: an election, and a secret in two pieces → each line arrives once, masked', async () => {
  const daemon = new Daemon();
  const { journal, clock } = daemon;
  journal.hide(() => ['swordfish']);
  await journal.keep(async () => {
    journal.write('early\r\n\x1b[31msword');
    await journal.open(daemon, {});
    await clock.advanceAsync(1_000);
    assert.equal(daemon.log, 'early\n');
    daemon.failure = new ApiError(503, 'no leader');
    journal.write('fish\nlast');
    await clock.advanceAsync(1_000);
    daemon.failure = undefined;
  });
  assert.equal(daemon.log, 'early\n***\nlast\n');
});

test('journal: answers get lost → no line is doubled, and equal lines all arrive', async () => {
  const daemon = new Daemon();
  const { journal, clock } = daemon;
  await journal.keep(async () => {
    await journal.open(daemon, {});
    for (const losesAnswers of [false, true, true, false]) {
      daemon.losesAnswers = losesAnswers;
      journal.write('waiting\n');
      await clock.advanceAsync(1_000);
    }
  });
  assert.equal(daemon.log, 'waiting\n'.repeat(4));
});

test('journal: the daemon stays away → the retries end, and the next output sends all lines', async () => {
  const daemon = new Daemon();
  const { journal, clock } = daemon;
  await journal.open(daemon, {});
  journal.handOver();
  daemon.failure = new ApiError(503, 'no leader');
  journal.write('first\n');
  for (let second = 0; second < 150; second++) await clock.advanceAsync(1_000);
  assert.equal(clock.pendingCount, 0);
  daemon.failure = undefined;
  journal.write('second\n');
  await clock.advanceAsync(1_000);
  assert.equal(daemon.log, 'first\nsecond\n');
});

test('journal: a flood of output → bounded, with its beginning and its end', async () => {
  const daemon = new Daemon();
  await daemon.journal.keep(async () => {
    await daemon.journal.open(daemon, {});
    for (let piece = 0; piece < 100; piece++)
      daemon.journal.write(`line ${piece}\n`.repeat(10_000));
  });
  assert.ok(daemon.log.length <= 2 * (logLimits.headBytes + logLimits.tailBytes));
  assert.deepEqual([daemon.log.slice(0, 7), daemon.log.slice(-8)], ['line 0\n', 'line 99\n']);
});

test('journal: cancelled during a silent build → the command ends with that reason', async () => {
  const daemon = new Daemon();
  const { journal, clock } = daemon;
  await journal.open(daemon, {});
  const building = journal.keep(() =>
    abortable(Promise.withResolvers().promise, journal.cancelled),
  );
  daemon.failure = new ApiError(400, 'ann has cancelled it', undefined, 'cancelled');
  await Promise.all([assert.rejects(building, /ann has cancelled/), clock.advanceAsync(leaseMs)]);
});

test('journal: a secret in each kind of output → the user sees only masks, and JSON stays whole', async () => {
  const daemon = new Daemon();
  const shown: string[] = [];
  const show = (...texts: readonly string[]): void => void shown.push(texts.join(' '));
  const plain: DeployContext = {
    ...{ client: () => daemon, nowMs: () => 0, sleep: async () => {}, onInterrupt: () => () => {} },
    print: show,
    note: show,
    live: { keep: () => {}, show: ([line]) => show(line?.text ?? ''), alert: show, quote: show },
  };
  const { print, note, live, printJson } = daemon.journal.attach(plain);
  daemon.journal.hide(() => ['swordfish', 'true', 'service']);
  const failing = daemon.journal.keep(async () => {
    print('sword');
    note('Go on? ');
    print('fish\n');
    live?.show([{ key: 'web', state: 'failed', text: 'swordfish' }]);
    live?.alert('web', 'swordfish');
    live?.quote('web.1', 'swordfish');
    printJson?.({ Kind: 'service', Old: true, New: 'swordfish' });
    note('last sword');
    throw new AggregateError([new Error('refused', { cause: new Error('swordfish') })]);
  });
  await assert.rejects(failing, ({ errors }) => explain(errors[0]) === 'refused: ***');
  const json = '{"Kind":"service","Old":true,"New":"***"}\n';
  assert.deepEqual(shown, ['Go on? ', '***\n', '***', 'web ***', 'web.1 ***', json, 'last sword']);
});
