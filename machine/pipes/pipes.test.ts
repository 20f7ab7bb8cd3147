import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { Clock } from '#lib/clock';
import { createFifos, resizeFifo } from '#lib/linux/files';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { ProcessOutput } from '../runtime/process.ts';
import { Attachments } from './attachments.ts';
import { BulkPipes, bulkPipeBytes, bulkPipesMax } from './bulk-pipes.ts';
import { PipeEnds } from './fifo.ts';
import { OutputPump } from './output-pump.ts';
import { OutputQueue } from './output-queue.ts';
import { PipeWriter } from './pipe-writer.ts';

const chunk = (text: string) => ({ stream: 'stdout' as const, data: Buffer.from(text) });

/** Copies each chunk late, because its memory must stay as it is until the next one. */
async function textOf(output: ProcessOutput): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const { data } of output) {
    await new Promise((resolve) => setImmediate(resolve));
    chunks.push(Buffer.from(data));
  }
  return Buffer.concat(chunks).toString();
}

describe('output queue', () => {
  test('reader does not read → full; the process has ended → more fits', async () => {
    const queue = new OutputQueue();
    queue.push(chunk('x'.repeat(200_000)));
    let isReady = false;
    const ready = queue.ready().then(() => {
      isReady = true;
    });
    await settle();
    assert.equal(isReady, false);
    queue.raiseLimit();
    await ready;
    queue.end();
    assert.equal((await textOf(queue)).length, 200_000);
  });

  test('reader leaves the loop → never full again, and closed once', async () => {
    let closed = 0;
    const queue = new OutputQueue(() => closed++);
    queue.push(chunk('a'));
    for await (const { data } of queue) if (data.length > 0) break;
    queue.push(chunk('x'.repeat(200_000)));
    await queue.ready();
    queue.close();
    assert.equal(closed, 1);
  });
});

describe('attached clients', () => {
  test('attached before the start → output and end of that run; later ones wait for theirs', async () => {
    const attachments = new Attachments();
    const early = attachments.add('c', false);
    assert.equal(attachments.begin('c'), true);
    for (const reader of attachments.readers('c')) reader.push(chunk('one'));
    attachments.started('c');
    assert.equal(await early.started, true);
    const next = attachments.add('c', false);
    attachments.ended('c');
    assert.equal(await textOf(early.output), 'one');
    assert.equal(attachments.readers('c').length, 0);
    assert.equal(attachments.begin('c'), true);
    attachments.ended('c');
    assert.equal(await next.started, false);
    assert.equal(attachments.begin('c'), false);
  });
});

/** Every wait lasts one turn of the event loop. */
const hastyClock: Clock = {
  now: () => 0,
  monotonic: () => 0,
  schedule: (_delayMs, callback) => {
    const immediate = setImmediate(callback);
    return { cancel: () => clearImmediate(immediate) };
  },
};

for (const kind of ['small', 'enlarged']) {
  test(`pipes: ${kind} ones with a slow reader → all data arrives in order`, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-fifo-'));
    t.after(() => rm(folder, { recursive: true }));
    const [stdin, stdout] = [join(folder, 'in'), join(folder, 'out')];
    await createFifos([stdin, stdout]);
    const resize = t.mock.fn(resizeFifo);
    const bulkPipes =
      kind === 'small' ? undefined : new BulkPipes({ clock: hastyClock, resizeFifo: resize });
    const queue = new OutputQueue();
    const pump = new OutputPump(new PipeEnds({ stdout }), { readers: () => [queue], bulkPipes });
    const writer = new PipeWriter(stdin, bulkPipes);
    spawn('sh', ['-c', `exec cat <"${stdin}" >"${stdout}"`], { stdio: 'ignore' });
    const reading = textOf(queue);
    const parts = Array.from({ length: 20 }, (_, number) => `${number},`.repeat(number * 10_007));
    for (const part of parts) {
      await writer.write(Buffer.from(part));
      await Promise.all(resize.mock.calls.map(({ result }) => result));
    }
    await writer.flush();
    writer.close();
    await pump.ended;
    queue.end();
    assert.ok((await reading) === parts.join(''), 'the output differs from the input');
    assert.equal(resize.mock.callCount(), kind === 'small' ? 0 : 2);
  });
}

test('bulk pipes: more than the limit → the last is enlarged once another is closed', async () => {
  const pipes = new BulkPipes({ clock: new FakeClock(), resizeFifo: async () => {} });
  const others = Array.from({ length: bulkPipesMax }, (_, number) => pipes.open(`/${number}`));
  const last = pipes.open('/last');
  for (const pipe of [...others, last]) pipe.count(bulkPipeBytes);
  await settle();
  assert.ok(others.every((pipe) => pipe.isEnlarged()));
  assert.equal(last.isEnlarged(), false);
  others[0]?.close();
  last.count(1);
  await settle();
  assert.equal(last.isEnlarged(), true);
});
