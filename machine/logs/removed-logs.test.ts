import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { RemovedLogs } from './removed-logs.ts';

const second = 1_000;

async function open(t: { after(end: () => Promise<void>): void }) {
  const root = await mkdtemp(join(tmpdir(), 'shoal-logs-'));
  t.after(() => rm(root, { recursive: true }));
  const clock = new FakeClock();
  const removed: string[] = [];
  const logs = {
    folder: (id: string): string => join(root, id),
    retire: async (): Promise<void> => undefined,
    remove: async (id: string): Promise<void> => void removed.push(id),
  };
  const start = (signal = new AbortController().signal): RemovedLogs =>
    new RemovedLogs({ clock, logger: nullLogger, logs, shelve: async () => true }, signal);
  const add = (id: string): Promise<void> => mkdir(join(root, id));
  return { clock, removed, start, add };
}

test('log of a removed container: kept for its time, also over a restart → then deleted', async (t) => {
  const { clock, removed, start, add } = await open(t);
  await add('a');
  const stop = new AbortController();
  await start(stop.signal).keep('a', 10 * second);
  clock.advance(4 * second);
  stop.abort();
  const next = start();
  assert.deepEqual([await next.adopt('a'), next.has('a')], [true, true]);
  clock.advance(5 * second);
  assert.deepEqual(removed, []);
  clock.advance(2 * second);
  assert.deepEqual([removed, next.has('a')], [['a'], false]);
  assert.equal(await start().adopt('a'), false);
});

test('logs of removed containers: no log → nothing; very many → the oldest is deleted', async (t) => {
  const { removed, start, add } = await open(t);
  const logs = start();
  await logs.keep('missing', second);
  assert.equal(logs.has('missing'), false);
  for (let index = 0; index <= 100; index++) {
    await add(`c${index}`);
    await logs.keep(`c${index}`, second);
  }
  assert.deepEqual(removed, ['c0']);
});
