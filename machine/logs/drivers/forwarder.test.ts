import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { ContainerLog, createRawFiles } from '../container-log.ts';
import { type LogLimits, logLimits } from '../limits.ts';
import { lineBytesMax } from '../line-splitter.ts';
import { createBlock } from '../raw-copier.ts';
import { Forwarder } from './forwarder.ts';
import { Pace } from './pace.ts';
import type { LogSink, RetryRules, SentLine } from './types.ts';

const small: LogLimits = { ...logLimits, segmentBytesMax: 64 * 1024, segmentsMax: 2 };
const limits = { ...small, batchBytesMax: 20 * 1024, punchBytesMin: Number.POSITIVE_INFINITY };

/** A log server in memory. */
class FakeServer implements LogSink {
  readonly lines: SentLine[] = [];
  /** How many of the next calls fail. Their lines arrive nevertheless, as after a lost answer. */
  failures = 0;
  isClosed = false;
  onLines: () => void = () => {};

  async send(lines: readonly SentLine[]): Promise<void> {
    if (this.isClosed) throw new Error('closed');
    if (this.failures > 0) {
      this.failures--;
      throw new Error('away');
    }
    this.lines.push(...lines);
    this.onLines();
  }

  close(): void {
    this.isClosed = true;
  }

  get texts(): readonly string[] {
    return this.lines.map(({ text }) => text.toString());
  }
}

class World {
  readonly folder: string;
  log: ContainerLog | undefined;

  constructor(folder: string) {
    this.folder = folder;
  }

  async write(text: string): Promise<void> {
    const { stdout } = await createRawFiles(this.folder);
    await appendFile(stdout, text);
    const deps = { clock: instantClock, logger: nullLogger, block: createBlock(limits) };
    this.log ??= await ContainerLog.open(this.folder, limits, deps);
    while (await this.log.copyBatch(false));
  }

  forwarder(sink: LogSink, retry: Partial<RetryRules> = {}): Forwarder {
    return new Forwarder(
      { folder: this.folder, retry: { retriesMax: undefined, retryMs: undefined, ...retry } },
      {
        clock: instantClock,
        random: seededRandom(1),
        logger: nullLogger,
        sink,
        pace: new Pace(instantClock),
        changes: () => this.log,
      },
    );
  }

  /** The container ends. */
  async end(): Promise<void> {
    await this.log?.complete();
    this.log = undefined;
  }
}

async function inWorld(story: (world: World) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-forward-'));
  try {
    await story(new World(folder));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const { signal } = new AbortController();

test('forwarder: lines before and while it runs → sent in order, ends after the last one', () =>
  inWorld(async (world) => {
    const server = new FakeServer();
    await world.write('one\ntwo\n');
    const running = world.forwarder(server).run(signal);
    await world.write('three\nrest');
    await world.end();
    await running;
    assert.deepEqual(server.texts, ['one', 'two', 'three']);
    assert.ok(server.isClosed);
  }));

test('forwarder: the server is away → the same lines again, and none twice', () =>
  inWorld(async (world) => {
    const server = new FakeServer();
    server.failures = 5;
    await world.write('one\ntwo\n');
    await world.end();
    await world.forwarder(server).run(signal);
    assert.deepEqual(server.texts, ['one', 'two']);
  }));

test('forwarder: a limit of retries → gives the lines up and continues', () =>
  inWorld(async (world) => {
    const server = new FakeServer();
    server.failures = 3;
    const long = `${'x'.repeat(1_000)}\n`.repeat(60);
    await world.write(`first\n${long}last\n`);
    await world.end();
    await world.forwarder(server, { retriesMax: 2 }).run(signal);
    assert.ok(!server.texts.includes('first'));
    assert.equal(server.texts.at(-1), 'last');
  }));

test('forwarder: stopped and started again → continues after the last line; a damaged file → from the start', () =>
  inWorld(async (world) => {
    await world.write('one\n');
    const stopping = new AbortController();
    const first = new FakeServer();
    first.onLines = () => stopping.abort();
    await world.forwarder(first).run(stopping.signal);
    await world.write('two\n');
    await world.end();
    const second = new FakeServer();
    await world.forwarder(second).run(signal);
    assert.deepEqual([first.texts, second.texts], [['one'], ['two']]);
    await writeFile(join(world.folder, 'sent'), '{"segm');
    const third = new FakeServer();
    await world.forwarder(third).run(signal);
    assert.deepEqual(third.texts, ['one', 'two']);
  }));

test('forwarder: away for longer than the log reaches back → a note with the lost bytes, then the rest', () =>
  inWorld(async (world) => {
    const line = (index: number): string => `${String(index).padStart(99, '.')}\n`;
    await world.write(line(0));
    const stopping = new AbortController();
    const first = new FakeServer();
    first.onLines = () => stopping.abort();
    await world.forwarder(first).run(stopping.signal);
    for (let round = 0; round < 20; round++) {
      const lines = Array.from({ length: 100 }, (_, index) => line(1 + round * 100 + index));
      await world.write(lines.join(''));
    }
    await world.end();
    const server = new FakeServer();
    await world.forwarder(server).run(signal);
    const [note = '', next = '', ...rest] = server.texts;
    const lost = Number(/^\[(\d+) bytes of output were removed/.exec(note)?.[1]);
    assert.equal(lost, (Number(next.replaceAll('.', '')) - 1) * 100);
    assert.equal(rest.at(-1), line(2_000).trim());
  }));

test('forwarder: any order of output, failures, restarts and crashes → no line is missing, each first arrival in order', async () => {
  const steps = fc.constantFrom('write', 'write', 'fail', 'restart', 'crash');
  const story = async (history: readonly string[]): Promise<void> =>
    inWorld(async (world) => {
      const server = new FakeServer();
      let written = 0;
      let saved: Buffer | undefined;
      const session = async (isLast: boolean): Promise<void> => {
        const stopping = new AbortController();
        const lines = server.lines.length;
        server.isClosed = false;
        // Stops after the next lines, as their place is being saved.
        server.onLines = () => {
          if (!isLast && server.lines.length > lines) stopping.abort();
        };
        await world.forwarder(server).run(stopping.signal);
      };
      const path = join(world.folder, 'sent');
      for (const step of [...history, 'write']) {
        if (step === 'fail') server.failures++;
        if (step === 'write') await world.write(`${written++}\n`);
        if (written === 0 || step === 'write' || step === 'fail') continue;
        saved = await systemDisk.read(path);
        await world.write(`${written++}\n`);
        await session(false);
        // The place of the last lines was not on the disk yet.
        if (step === 'crash') await (saved ? writeFile(path, saved) : rm(path));
      }
      await world.end();
      await session(true);
      const arrived = [...new Set(server.texts)];
      assert.deepEqual(
        arrived,
        Array.from({ length: written }, (_, index) => String(index)),
      );
    });
  await fc.assert(fc.property(fc.array(steps, { maxLength: 9 }), story), { numRuns: 8 });
});

test('pace: containers send at once → after a burst, the event loop is free half of the time', async () => {
  const clock = new FakeClock();
  const pace = new Pace(clock);
  const starts: number[] = [];
  const send = async (): Promise<void> => {
    starts.push(clock.monotonic());
    clock.advance(10);
    // A slow server does not hold up the others.
    await Promise.withResolvers<void>().promise;
  };
  for (let index = 0; index < 4; index++) void pace.run(send, signal);
  await clock.advanceAsync(100);
  assert.deepEqual(starts, [0, 10, 30, 50]);
});

test('forwarder: a line longer than a message → pieces with a common id', () =>
  inWorld(async (world) => {
    const server = new FakeServer();
    await world.write(`${'x'.repeat(2 * lineBytesMax + 5)}\nshort\n`);
    await world.end();
    await world.forwarder(server).run(signal);
    const partials = server.lines.map(({ partial }) => partial);
    const id = 'stdout-0';
    assert.deepEqual(partials, [
      { id, ordinal: 1, isLast: false },
      { id, ordinal: 2, isLast: false },
      { id, ordinal: 3, isLast: true },
      undefined,
    ]);
  }));
