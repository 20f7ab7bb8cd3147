import assert from 'node:assert/strict';
import fs, { statSync } from 'node:fs';
import {
  appendFile,
  type FileHandle,
  mkdtemp,
  open,
  readdir,
  readFile,
  rm,
  stat,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { sum } from '#lib/collections';
import { nullLogger } from '#lib/log';
import { wholeLog } from '../runtime/log-query.ts';
import { instantClock } from '../runtime/testing/defaults.ts';
import { never } from '../runtime/testing/runtime-suite.ts';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import { Compressor } from './compressor.ts';
import { ContainerLog, continueRawFiles, createRawFiles, rawFolder } from './container-log.ts';
import { frameHeadBytes, readFrameHead, renderFrameTime, writeFrameHead } from './frame.ts';
import { backlogBytesMax, type LogLimits, limitsOf, logLimits } from './limits.ts';
import { lineBytesMax, pieceEnds } from './line-splitter.ts';
import { LogCollector, type WatchFolder } from './log-collector.ts';
import { readLog } from './log-reader.ts';
import { createBlock, LineTimes } from './raw-copier.ts';
import { firstLineMs, listSegments, removeSegment, segmentPath } from './segment-files.ts';
import { SegmentWriter } from './segments.ts';

const limits: LogLimits = {
  segmentBytesMax: 64 * 1024,
  segmentsMax: 3,
  batchBytesMax: 20 * 1024,
  batchPauseMs: 0,
  // Some tests copy the same output again.
  punchBytesMin: Number.POSITIVE_INFINITY,
};

const deps = { clock: instantClock, logger: nullLogger, block: createBlock(limits) };

async function inFolder(test: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-logs-'));
  try {
    await test(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function read(folder: string, query: Partial<LogQuery> = {}): Promise<string[]> {
  const lines: string[] = [];
  for await (const batch of readLog(folder, { ...wholeLog, ...query }, undefined, never)) {
    lines.push(...batch.map(({ data }) => Buffer.from(data).toString()));
  }
  return lines;
}

async function copyAll(folder: string, atEnd: boolean): Promise<void> {
  const log = await ContainerLog.open(folder, limits, deps);
  while (await log.copyBatch(atEnd));
  await log.close();
}

describe('line splitter', () => {
  const cases: [string, string, boolean, number[]][] = [
    ['whole lines', 'a\nbb\n', false, [2, 5]],
    ['incomplete line → no piece yet', 'a\nbb', false, [2]],
    ['incomplete line at the end → a piece', 'a\nbb', true, [2, 4]],
    ['empty lines', '\n\n', false, [1, 2]],
    ['nothing', '', true, []],
  ];
  for (const [title, text, atEnd, ends] of cases) {
    it(title, () => assert.deepEqual(pieceEnds(Buffer.from(text), atEnd), ends));
  }
  it('line of exactly the maximum length → one piece with its line feed', () => {
    const text = Buffer.from(`${'x'.repeat(lineBytesMax)}\ny\n`);
    assert.deepEqual(pieceEnds(text, false), [lineBytesMax + 1, lineBytesMax + 3]);
  });
  it('any bytes, read in any parts → pieces join to the input, none too long', async () => {
    const bytes = fc
      .array(fc.tuple(fc.integer({ min: 0, max: 40_000 }), fc.boolean()), { maxLength: 6 })
      .map((parts) => parts.map(([n, feed]) => 'x'.repeat(n) + (feed ? '\n' : '')).join(''));
    await fc.assert(
      fc.property(bytes, (text) => {
        const buffer = Buffer.from(text);
        const ends = pieceEnds(buffer, true);
        assert.equal(ends.at(-1) ?? 0, buffer.length);
        let start = 0;
        for (const end of ends) {
          assert.ok(end > start && end - start <= lineBytesMax + 1);
          start = end;
        }
      }),
    );
  });
});

it('frame: any head → read back unchanged; truncated → undefined', async () => {
  const kinds = fc.constantFrom('stdout', 'stderr', 'stdout-mark', 'stderr-mark');
  const record = fc.record(
    {
      kind: kinds as fc.Arbitrary<'stdout'>,
      length: fc.nat(2 ** 31 - 1),
      timeMs: fc.nat(2 ** 31 - 1).map((n) => n * 1000),
      timeNs: fc.nat(999_999),
      rawEnd: fc.nat(2 ** 31 - 1).map((n) => n * 10_000),
    },
    { noNullPrototype: true },
  );
  await fc.assert(
    fc.property(record, (head) => {
      const buffer = Buffer.alloc(frameHeadBytes);
      writeFrameHead(buffer, 0, head);
      assert.deepEqual(readFrameHead(buffer, 0), head);
      assert.equal(readFrameHead(buffer.subarray(1), 0), undefined);
    }),
  );
  assert.equal(readFrameHead(Buffer.alloc(frameHeadBytes), 0), undefined);
});

it('line times: many lines in one millisecond → strictly ascending', () => {
  const times = new LineTimes();
  const texts = [5, 5, 5, 4, 6].map((now) => {
    const head = { kind: 'stdout' as const, length: 0, rawEnd: 0, ...times.next(now) };
    return renderFrameTime(head);
  });
  assert.deepEqual(texts, [...texts].sort());
  assert.equal(new Set(texts).size, texts.length);
  assert.equal(texts[1], '1970-01-01T00:00:00.005000001Z');
});

describe('container log', () => {
  it('read in runs → a run ends with its stream, or with a piece of a long line', () =>
    inFolder(async (folder) => {
      const { stdout, stderr } = await createRawFiles(folder);
      const piece = 'x'.repeat(lineBytesMax);
      await appendFile(stdout, `a\nb\n${piece}c\nd\n`);
      await appendFile(stderr, 'e\nf');
      await copyAll(folder, true);
      const query = { acceptsRuns: true, tail: 6 };
      assert.deepEqual(await read(folder, query), [`b\n${piece}`, 'c\nd\n', 'e\nf']);
    }));

  it('written in parts, copied with restarts in between → each line once, in order', () =>
    inFolder(async (folder) => {
      const { stdout, stderr } = await createRawFiles(folder);
      const expected: string[] = [];
      for (let round = 0; round < 5; round++) {
        await appendFile(stdout, `line ${round}\nopen`);
        await appendFile(stderr, `error ${round}\n`);
        expected.push(`${round === 0 ? '' : 'open'}line ${round}\n`);
        await copyAll(folder, false);
      }
      assert.deepEqual(await read(folder, { stderr: false }), expected);
      await copyAll(folder, true);
      assert.deepEqual(await read(folder, { stderr: false }), [...expected, 'open']);
      assert.equal((await read(folder, { stdout: false })).length, 5);
    }));

  it('another run of the container → logged completely, even after a short first run', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      await writeFile(stdout, 'a long first line\n');
      await copyAll(folder, true);
      await rm(rawFolder(folder), { recursive: true });
      for (const line of ['2\n', '3\n']) {
        await continueRawFiles(folder, limits);
        await continueRawFiles(folder, limits);
        await appendFile(stdout, line);
        await copyAll(folder, true);
        await rm(rawFolder(folder), { recursive: true });
      }
      assert.deepEqual(await read(folder), ['a long first line\n', '2\n', '3\n']);
    }));

  it('truncated at any byte by a crash → no line lost or repeated', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      const lines = ['first\n', 'second\n', 'third\n'];
      await writeFile(stdout, lines.join(''));
      await copyAll(folder, false);
      const { size } = await stat(segmentPath(folder, 1));
      for (let cut = 0; cut < size; cut += 3) {
        await truncate(segmentPath(folder, 1), cut);
        await copyAll(folder, false);
        assert.deepEqual(await read(folder), lines, `cut at ${cut}`);
      }
    }));

  it('rotation → oldest files removed, size within the limit, positions kept', () =>
    inFolder(async (folder) => {
      const { stdout, stderr } = await createRawFiles(folder);
      await writeFile(stderr, 'once\n');
      await copyAll(folder, false);
      for (let round = 0; round < 10; round++) {
        const text = Array.from({ length: 1_000 }, (_, i) => `${round * 1_000 + i}\n`).join('');
        await appendFile(stdout, text);
        await copyAll(folder, false);
      }
      const numbers = (await read(folder)).map(Number);
      assert.equal(numbers.at(-1), 9_999);
      const [first = 0] = numbers;
      assert.ok(first > 0);
      assert.deepEqual(
        numbers,
        Array.from({ length: 10_000 - first }, (_, i) => first + i),
      );
      const sizes = (await listSegments(folder)).map(
        (number) => statSync(segmentPath(folder, number)).size,
      );
      assert.ok(sum(sizes) <= limits.segmentBytesMax * limits.segmentsMax);
      assert.deepEqual(await read(folder, { stdout: false }), [], 'copied once, long ago');
    }));

  it('a gzip file of an earlier version, and a disk that takes no byte → all lines are readable', (t) =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      const lines = Array.from({ length: 30_000 }, (_, index) => `${index}\n`);
      const large: LogLimits = { ...limits, segmentBytesMax: 1 << 24 };
      const log = await ContainerLog.open(folder, large, deps);
      await appendFile(stdout, lines.join(''));
      while (await log.copyBatch(false));
      await log.close();
      const path = segmentPath(folder, 1);
      const packed = gzipSync(await readFile(path));
      await writeFile(`${path}.gz`, packed);
      await rm(path);
      const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
      for (const name of ['write', 'writev'] as const) {
        t.mock.method(fs, name, (...all: unknown[]) => (all.at(-1) as (e: Error) => void)(full));
      }
      assert.deepEqual(await read(folder), lines);
      assert.deepEqual(await read(folder, { tail: 2 }), lines.slice(-2));
      assert.ok((await firstLineMs(folder, 1)) > 0, 'a reader may stop early');
      await truncate(`${path}.gz`, packed.length >> 1);
      await assert.rejects(read(folder), { code: 'Z_BUF_ERROR' });
    }));

  it('zeros that a power cut has left → a note on its own line; other zeros stay', async () => {
    const note = (bytes: number) =>
      `[${bytes} bytes of output were lost when the node went down]\n`;
    const zeros = (count: number) => '\0'.repeat(count);
    for (const [raw, isCutOff, expected] of [
      [`a\n${zeros(333)}`, true, ['a\n', note(333)]],
      [`a\0b\ncut${zeros(50_001)}`, true, ['a\0b\n', 'cut\n', note(50_000)]],
      [`${zeros(8_192)}later\n${zeros(9)}`, true, [note(8_192), 'later\n', note(9)]],
      [zeros(3), true, [note(3)]],
      [`a\n${zeros(333)}`, false, ['a\n', zeros(333)]],
    ] as const) {
      await inFolder(async (folder) => {
        await appendFile((await createRawFiles(folder)).stdout, raw);
        const log = await ContainerLog.open(folder, limits, { ...deps, isCutOff });
        for (const atEnd of [false, true]) while (await log.copyBatch(atEnd));
        await log.close();
        assert.deepEqual(await read(folder), expected);
      });
    }
  });

  it('rotation with compression → fewer bytes on disk, all lines readable from any place', () =>
    inFolder(async (folder) => {
      const compressing: LogLimits = { ...limits, segmentsMax: 9, isCompressed: true };
      const { stdout } = await createRawFiles(folder);
      const log = await ContainerLog.open(folder, compressing, deps);
      const lines = Array.from({ length: 5_000 }, (_, index) => `${index}\n`);
      for (let start = 0; start < lines.length; start += 1_000) {
        await appendFile(stdout, lines.slice(start, start + 1_000).join(''));
        while (await log.copyBatch(false));
      }
      await log.close();
      await new Compressor(nullLogger).add(folder, 1, { taskId: '', slot: 0 });
      assert.deepEqual(
        (await readdir(folder)).filter((name) => name < '2'),
        ['1.log.zst'],
      );
      assert.deepEqual(await read(folder), lines);
      assert.deepEqual(await read(folder, { tail: 2 }), lines.slice(-2));
      // After a power failure, the newest file may be missing.
      for (const number of (await listSegments(folder)).slice(1)) {
        await removeSegment(folder, number);
      }
      await rm(segmentPath(folder, 1), { force: true });
      const kept = (await read(folder)).length;
      await appendFile(stdout, 'last\n');
      await copyAll(folder, false);
      assert.deepEqual(await read(folder), [...lines, 'last\n']);
      assert.ok(kept < lines.length);
    }));

  it('too far behind → skips to the start of a line and notes it, keeps the newest lines', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      const pad = '.'.repeat(200);
      const text = Array.from({ length: 6_000 }, (_, index) => `${pad} ${index}\n`).join('');
      await writeFile(stdout, text);
      await copyAll(folder, false);
      const [note = '', next = '', ...rest] = await read(folder);
      assert.match(note, /^\[\d+ bytes of output/);
      assert.match(next, /^\.{200} \d+\n$/);
      assert.equal(rest.at(-1), `${pad} 5999\n`);
    }));

  it('query: tail, since, until, streams → only matching lines', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      await writeFile(stdout, '1\n2\n3\n');
      await copyAll(folder, false);
      assert.deepEqual(await read(folder, { tail: 2 }), ['2\n', '3\n']);
      assert.deepEqual(await read(folder, { tail: 9 }), ['1\n', '2\n', '3\n']);
      const ends: string[] = [];
      await read(folder, { tail: 0, onCaughtUp: (lastTime) => ends.push(lastTime) });
      assert.deepEqual(ends, ['2026-01-01T00:00:00.000000002Z']);
      assert.deepEqual(await read(folder, { stdout: false }), []);
      assert.deepEqual(await read(folder, { sinceMs: instantClock.now() + 1 }), []);
      for await (const [line] of readLog(folder, wholeLog, undefined, never)) {
        const { byteLength } = must(line, 'batches are never empty').data.buffer;
        const pool = Buffer.from('a').buffer;
        assert.ok(byteLength <= pool.byteLength, 'lines that wait take little memory');
      }
      assert.deepEqual(await read(folder, { untilMs: 1 }), []);
    }));

  it('tail without follow: lines are written meanwhile → only those that were there', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      await writeFile(stdout, '1\n2\n3\n');
      await copyAll(folder, false);
      const seen: string[] = [];
      const query = { ...wholeLog, tail: 2 };
      for await (const lines of readLog(folder, query, undefined, never)) {
        seen.push(...lines.map(({ data }) => Buffer.from(data).toString()));
        await appendFile(stdout, 'new\n');
        await copyAll(folder, false);
      }
      assert.deepEqual(seen, ['2\n', '3\n']);
    }));
});

/** A fake watcher whose notifications the test triggers. */
function handWatch(): { readonly watchFolder: WatchFolder; notify(folder: string): void } {
  const listeners = new Map<string, () => void>();
  return {
    watchFolder: (folder, onChange) => {
      listeners.set(folder, onChange);
      return { close: () => listeners.delete(folder) };
    },
    notify: (folder) => listeners.get(folder)?.(),
  };
}

describe('segments after failures', () => {
  const oneLine = (text: string, rawEnd: number): Buffer => {
    const frame = Buffer.alloc(frameHeadBytes + text.length);
    const times = { timeMs: 1, timeNs: 0 };
    writeFrameHead(frame, 0, { kind: 'stdout', length: text.length, rawEnd, ...times });
    frame.write(text, frameHeadBytes);
    return frame;
  };

  it('a full disk truncates a write → later lines are still readable', (t) =>
    inFolder(async (folder) => {
      const writer = await SegmentWriter.open(folder, limits);
      await writer.append('stdout', oneLine('one\n', 4), 4);
      const probe = await open(segmentPath(folder, 1));
      const files: FileHandle = Object.getPrototypeOf(probe);
      await probe.close();
      const append = t.mock.method(
        files,
        'appendFile',
        async function (this: FileHandle, bytes: Uint8Array) {
          await this.write(bytes, 0, bytes.length - 2);
          throw new Error('no space left');
        },
      );
      await assert.rejects(writer.append('stdout', oneLine('two\n', 8), 8), /no space left/);
      append.mock.restore();
      await writer.append('stdout', oneLine('two\n', 8), 8);
      await writer.append('stdout', oneLine('three\n', 14), 14);
      await writer.close();
      assert.deepEqual(await read(folder), ['one\n', 'two\n', 'three\n']);
    }));

  it('crash between creating a file and its first frame → copying continues', () =>
    inFolder(async (folder) => {
      const { stdout } = await createRawFiles(folder);
      await writeFile(stdout, 'one\n');
      await copyAll(folder, false);
      await writeFile(segmentPath(folder, 2), '');
      await appendFile(stdout, 'two\n');
      await copyAll(folder, false);
      assert.deepEqual(await read(folder), ['one\n', 'two\n']);
    }));
});

describe('log limits of a container', () => {
  const driver = 'json-file';
  it('none → the node’s limits', () => {
    assert.equal(limitsOf(logLimits, { driver }), logLimits);
    assert.equal(limitsOf(logLimits, undefined), logLimits);
  });
  it('any size and number of files → total never above it, except for tiny logs', async () => {
    const size = fc.integer({ min: 1, max: 2 ** 32 });
    const count = fc.integer({ min: 1, max: 9_999 });
    await fc.assert(
      fc.property(size, count, (fileBytesMax, filesMax) => {
        const found = limitsOf(logLimits, { driver, fileBytesMax, filesMax });
        const smallest = found.segmentsMax * 4 * (lineBytesMax + 1);
        const total = found.segmentsMax * found.segmentBytesMax;
        assert.ok(total <= Math.max(smallest, fileBytesMax * filesMax));
        assert.ok(found.segmentsMax >= 2);
        assert.equal(backlogBytesMax(found), total);
      }),
    );
  });
  it('small limit → old lines are removed, new ones kept', () =>
    inFolder(async (root) => {
      const watchFolder: WatchFolder = () => ({ close: () => {} });
      const keeper = new LogCollector({ root, limits: logLimits }, { ...deps, watchFolder });
      const stopping = new AbortController();
      const running = keeper.run(stopping.signal);
      const { stdout } = await keeper.create('c');
      const line = `${'x'.repeat(1_023)}\n`;
      await writeFile(stdout, `${line.repeat(1_000)}last\n`);
      await keeper.follow('c', { driver, fileBytesMax: 200_000, filesMax: 2 });
      await keeper.finish('c');
      stopping.abort();
      await running;
      const lines = await read(keeper.folder('c'));
      assert.equal(lines.at(-1), 'last\n');
      assert.ok(lines.length > 150 && lines.length < 450, `${lines.length} lines`);
    }));
});

describe('log collector', () => {
  it('followed → lines arrive while the container runs; finished → raw files removed', () =>
    inFolder(async (root) => {
      const { watchFolder, notify } = handWatch();
      const keeper = new LogCollector({ root, limits }, { ...deps, watchFolder });
      const stopping = new AbortController();
      const running = keeper.run(stopping.signal);
      const { stdout } = await keeper.create('c');
      await keeper.follow('c');
      const lines = keeper.read('c', { ...wholeLog, follow: true }, never)[Symbol.asyncIterator]();
      const next = async (): Promise<readonly string[]> => {
        const batch: readonly LogLine[] = (await lines.next()).value ?? [];
        return batch.map(({ data }) => String(data));
      };
      await writeFile(stdout, 'one\n');
      notify(rawFolder(keeper.folder('c')));
      assert.deepEqual(await next(), ['one\n']);
      await appendFile(stdout, 'two\nrest');
      await keeper.finish('c');
      assert.deepEqual([...(await next()), ...(await next())], ['two\n', 'rest']);
      assert.equal((await lines.next()).done, true);
      assert.deepEqual(await readdir(keeper.folder('c')), ['1.log']);
      stopping.abort();
      await running;
    }));

  it('collector restarted → copies what was written meanwhile', () =>
    inFolder(async (root) => {
      const session = async (work: (keeper: LogCollector) => Promise<void>): Promise<void> => {
        const { watchFolder } = handWatch();
        const keeper = new LogCollector({ root, limits }, { ...deps, watchFolder });
        const stopping = new AbortController();
        const running = keeper.run(stopping.signal);
        await work(keeper);
        stopping.abort();
        await running;
      };
      const folder = join(root, 'c');
      await session(async (keeper) => {
        await writeFile((await keeper.create('c')).stdout, 'before\n');
        await keeper.follow('c');
      });
      await appendFile(join(rawFolder(folder), 'stdout'), 'meanwhile\n');
      await session(async (keeper) => {
        assert.deepEqual(await keeper.list(), ['c']);
        await keeper.follow('c');
        await keeper.finish('c');
        assert.deepEqual(await read(folder), ['before\n', 'meanwhile\n']);
        await keeper.remove('c');
        assert.deepEqual(await keeper.list(), []);
      });
    }));

  it('reader aborts → its loop ends', () =>
    inFolder(async (root) => {
      const { watchFolder } = handWatch();
      const keeper = new LogCollector({ root, limits }, { ...deps, watchFolder });
      const stopping = new AbortController();
      const running = keeper.run(stopping.signal);
      await keeper.follow('c');
      const abort = new AbortController();
      const query = { ...wholeLog, follow: true };
      const next = keeper.read('c', query, abort.signal)[Symbol.asyncIterator]().next();
      abort.abort();
      assert.equal((await next).done, true);
      stopping.abort();
      await running;
    }));
});
