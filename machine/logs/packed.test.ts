import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { Search } from '#model/logging/search';
import { createLogSearch } from '#proto/gen/shoal';
import { wholeLog } from '../runtime/log-query.ts';
import { never } from '../runtime/testing/runtime-suite.ts';
import type { LogQuery } from '../runtime/types.ts';
import { Compressor } from './compressor.ts';
import { Cursor, type LogPosition } from './cursor.ts';
import type { FrameStream } from './frame.ts';
import { logLimits } from './limits.ts';
import { pieceEnds } from './line-splitter.ts';
import { readLog } from './log-reader.ts';
import { LineTimes, renderFrames } from './raw-copier.ts';
import { SegmentWriter } from './segments.ts';

type Batch = readonly [stream: FrameStream, text: string, pauseMs: number];

/** Returns the number of the last file. */
async function write(
  folder: string,
  batches: readonly Batch[],
  segmentBytesMax: number,
): Promise<number> {
  const writer = await SegmentWriter.open(folder, {
    ...logLimits,
    segmentBytesMax,
    segmentsMax: 999,
  });
  const times = new LineTimes();
  let nowMs = 1_000;
  for (const [stream, text, pauseMs] of batches) {
    const [bytes, start] = [Buffer.from(text), writer.positions[stream]];
    nowMs += pauseMs;
    const frames = renderFrames(stream, bytes, pieceEnds(bytes, true), start, nowMs, times);
    await writer.append(stream, frames, start + bytes.length);
  }
  await writer.close();
  return writer.number;
}

function compress(folder: string, last: number): Promise<void> {
  return new Compressor(nullLogger).add(folder, last, { taskId: 't', slot: 1 });
}

async function framesFrom(folder: string, position?: LogPosition) {
  const cursor = new Cursor(folder, position);
  const frames = await Array.fromAsync(cursor.read(), ({ head, data, end }) => {
    return { head, text: data.toString(), segment: cursor.segment, offset: end };
  });
  await cursor.close();
  return frames;
}

async function read(folder: string, query: Partial<LogQuery>): Promise<string> {
  const batches = await Array.fromAsync(
    readLog(folder, { ...wholeLog, ...query }, undefined, never),
  );
  return Buffer.concat(batches.flat().map(({ data }) => data)).toString();
}

test('any log is compressed → the same frames from any position, and the writer continues', async () => {
  const text = fc.constantFrom(
    'a\n',
    '\n\n',
    'b\nc\nno end',
    `${'x'.repeat(40_000)}\n`,
    'y\n'.repeat(5_000),
  );
  const batch = fc.tuple(fc.constantFrom<FrameStream>('stdout', 'stderr'), text, fc.nat(1));
  const property = fc.asyncProperty(
    fc.array(batch, { minLength: 1 }),
    fc.nat(),
    async (batches, at) => {
      await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-packed-'));
      const folder = temporary.path;
      const last = await write(folder, batches, 400_000);
      const plain = await framesFrom(folder);
      const texts = plain.map((frame) => frame.text).join('');
      assert.equal(texts, batches.map(([, written]) => written).join(''));
      await compress(folder, last);
      assert.deepEqual(await framesFrom(folder), plain);
      const index = at % plain.length;
      assert.deepEqual(await framesFrom(folder, plain[index]), plain.slice(index + 1));
      const writer = await SegmentWriter.open(folder, logLimits);
      await writer.close();
      assert.equal(writer.positions.stdout + writer.positions.stderr, texts.length);
    },
  );
  await fc.assert(property, { numRuns: 10, seed: 114 });
});

test('long lines → a search sees them whole, and shows the rest of a longer one', async () => {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-packed-'));
  const folder = temporary.path;
  const lines = [70, 150, 190, 190, 600].map(
    (size, at) => `head${at}${'x'.repeat(size * 1_000)}tail${at}\n`,
  );
  const last = await write(
    folder,
    lines.map((line): Batch => ['stdout', line, 1]),
    4_000_000,
  );
  for (const _ of ['plain', 'compressed']) {
    for (const [at, line] of lines.entries()) {
      const text = at < 4 ? `^head${at}x+tail${at}$` : 'head4';
      const search = new Search(createLogSearch({ text, isRegexp: true }), systemClock);
      assert.ok((await read(folder, { search })) === line, text);
    }
    await compress(folder, last);
  }
});

test('a search in many files → context crosses their ends; since and tail count', async () => {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-packed-'));
  const folder = temporary.path;
  const batches = Array.from({ length: 40 }, (_, at): Batch => ['stdout', `${at}\n`, 1]);
  await compress(folder, (await write(folder, batches, 100)) - 1);
  const found = async (text: string, contextLines: number, query: Partial<LogQuery> = {}) => {
    const search = new Search(createLogSearch({ text, contextLines }), systemClock);
    return (await read(folder, { ...query, search })).trim().replaceAll('\n', ' ');
  };
  assert.equal(await found('20', 3), '17 18 19 20 21 22 23');
  assert.equal(await found('7', 0, { sinceMs: 1_018, untilMs: 1_028 }), '17 27');
  assert.equal(await found('7', 0, { tail: 3 }), '17 27 37');
  assert.equal(await found('7', 0, { tail: 0 }), '');
});
