import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { LostEntriesError, WalFailure } from '#manager/state/raft/wal/failure';
import { ManagerResumer } from './manager-resumer.ts';

const { signal } = new AbortController();

function walFailure(code: string): WalFailure {
  return new WalFailure('/raft/wal', 'write the log', Object.assign(new Error(code), { code }));
}

function setUp() {
  const clock = new FakeClock();
  const conditions = new NodeConditions({ log: nullLogger });
  const world = { freeBytes: 1e9, calls: [] as string[], errors: new Map<string, Error>() };
  const call = (name: string) => async (): Promise<void> => {
    world.calls.push(name);
    const error = world.errors.get(name);
    if (error !== undefined) throw error;
  };
  const resumer = new ManagerResumer('/raft', {
    clock,
    conditions,
    random: seededRandom(1),
    log: nullLogger,
    isRemoved: async () => false,
    disks: {
      tryWrite: async () => undefined,
      space: async () => ({ ...world, sizeBytes: 1e10, availableBytes: 0, freeInodes: 1e6 }),
    },
    restart: call('restart'),
    rejoin: call('rejoin'),
  });
  const summaries = (): string[] => conditions.all.map(({ summary }) => summary);
  return { clock, world, resumer, summaries };
}

test('manager: its disk is full → says so once, and starts again as soon as there is space', async () => {
  const { world, resumer, summaries } = setUp();
  world.freeBytes = 0;
  resumer.failed(walFailure('ENOSPC'));
  await assert.rejects(resumer.resume(signal), {
    code: 'unavailable',
    message:
      'this manager has stopped taking part: disk full: /raft; it returns by itself when the disk takes writes',
  });
  assert.deepEqual([world.calls, summaries()], [[], ['manager stopped (disk full: /raft)']]);
  world.freeBytes = 1e9;
  await resumer.resume(signal);
  assert.deepEqual([world.calls, summaries(), resumer.hasFailed], [['restart'], [], false]);
});

test('manager: a disk that keeps failing → fewer and fewer starts, without an end', async () => {
  const { clock, world, resumer } = setUp();
  world.errors.set('restart', walFailure('EIO'));
  for (let second = 0; second < 300; second++) {
    await assert.rejects(resumer.resume(signal), { code: 'unavailable', message: /EIO/ });
    clock.advance(1_000);
  }
  assert.ok(world.calls.length > 8 && world.calls.length < 25, `${world.calls.length} starts`);
});

test('manager: stopped by a bug → not started again', async () => {
  const { world, resumer } = setUp();
  resumer.failed(new Error('an assertion'));
  await assert.rejects(resumer.resume(signal), { code: 'data_loss', message: /restart shoald/ });
  assert.deepEqual(world.calls, []);
});

test('manager: its log has lost entries → waits for a leader, then joins as a new member', async () => {
  const { world, resumer, summaries } = setUp();
  world.errors.set('restart', new LostEntriesError('/raft/wal'));
  world.errors.set('rejoin', new ShoalError('unavailable', 'no leader'));
  const waiting = { code: 'unavailable', message: /lost its last entries.*once a majority/ };
  await assert.rejects(resumer.resume(signal), waiting);
  await assert.rejects(resumer.resume(signal), waiting);
  assert.deepEqual(summaries(), ['manager stopped (log damaged)']);
  world.errors.delete('rejoin');
  await resumer.resume(signal);
  assert.deepEqual([world.calls.at(-1), summaries(), resumer.hasFailed], ['rejoin', [], false]);
});
