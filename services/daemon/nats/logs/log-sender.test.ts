import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { ContainerLog, createRawFiles } from '#machine/logs/container-log';
import { logLimits } from '#machine/logs/limits';
import { readLog } from '#machine/logs/log-reader';
import { createBlock } from '#machine/logs/raw-copier';
import { webTask } from '../testing/fixtures.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { decodeBatch } from './log-message.ts';
import { LogSender, type LogSenderDeps } from './log-sender.ts';

const limits = { ...logLimits, segmentBytesMax: 64 * 1024, batchBytesMax: 20 * 1024 };

test('log sender: the rotation removes files → a gap only if it had not sent them', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-sender-'));
  t.after(() => rm(folder, { recursive: true }));
  const clock = new FakeClock();
  const server = new MemoryServer(clock);
  const { stdout } = await createRawFiles(folder);
  const block = createBlock(limits);
  const log = await ContainerLog.open(folder, limits, { clock, logger: nullLogger, block });
  t.after(() => log.close());
  let gaps = 0;
  const deps: LogSenderDeps = {
    clock,
    containers: {
      inspect: async () => undefined,
      logAttributes: async () => ({}),
      logs: (_, query, signal) => readLog(folder, query, undefined, signal),
    },
    isActive: () => false,
    pace: { run: (send) => send() },
    onGap: () => void gaps++,
  };
  const lines = `${'x'.repeat(999)}\n`.repeat(40);
  const writeAndSend = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      await appendFile(stdout, lines);
      while (await log.copyBatch(false));
    }
    const broker = server.connect();
    const sender = new LogSender({ task: webTask, containerId: 'c', ageMsMax: 0 }, deps);
    await sender.send({ broker, signal: broker.closed, onProgress: () => undefined });
  };
  for (let round = 0; round < 4; round++) await writeAndSend(2);
  const sent = server.messages('logs').flatMap((message) => decodeBatch(message)?.runs ?? []);
  assert.equal(sent.map(({ data }) => data).join(''), lines.repeat(8));
  assert.equal(gaps, 0);
  const next = server.messages('logs').length;
  await writeAndSend(8);
  assert.equal(gaps, 1);
  assert.equal(
    server.messages('logs').findIndex((each) => decodeBatch(each)?.isAfterGap),
    next,
  );
});
