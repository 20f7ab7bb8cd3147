import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { timeOfLine } from '#model/logging/line-run';
import type { ArchivedLogQuery } from '#services/daemon/api/archive/types';
import { runs } from '#test/support/runs';
import { messageBytesMax } from '../limits.ts';
import { collect, lineMessage, lineTime, webTask } from '../testing/fixtures.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { decodeBatch, encodeBatch, type LogBatch, type OutputRun } from './log-message.ts';
import { readArchivedLog, readLoggedTasks } from './read-log.ts';

const { signal } = new AbortController();
const everything = { stdout: true, stderr: true, sinceMs: 0, untilMs: 0, after: '' };

function batchOf(run: OutputRun): LogBatch {
  return { task: webTask, attributes: { tag: 'x' }, isAfterGap: false, runs: [run] };
}

async function textOf(server: MemoryServer, query: Partial<ArchivedLogQuery>): Promise<string> {
  const task = { id: 't1', nodeId: 'n1', serviceId: 's1' };
  const whole = { ...everything, tail: undefined, ...query };
  const batches = await collect(readArchivedLog(server.connect(), task, whole, signal));
  return Buffer.concat(batches.flat().map(({ data }) => data)).toString();
}

test('log message: any bytes → the same after decoding, within the size limit', async () => {
  const texts = fc.string({ unit: 'binary' }).map((text) => Buffer.from(`\uFEFF${text}`));
  const bytes = fc.oneof(fc.uint8Array(), texts, fc.constant(new Uint8Array(64 * 1024)));
  const property = fc.property(bytes, (content) => {
    const data = Buffer.from(content);
    const batch = batchOf({ time: lineTime(1), stream: 'stderr', data, moreLines: 0 });
    const message = encodeBatch(batch);
    assert.deepEqual(decodeBatch(message), batch);
    assert.ok(Buffer.byteLength(message.body) < messageBytesMax);
  });
  await fc.assert(property, { seed: 14, numRuns: 30 });
});

test('archived log: any query → the lines that a plain filter selects', async () => {
  const stream = fc.constantFrom('stdout' as const, 'stderr' as const);
  const writes = fc.array(fc.tuple(stream, fc.nat(3), fc.nat(9)), {
    minLength: 1,
    maxLength: 30,
    size: 'max',
  });
  const limit = fc.oneof(fc.constant(0), fc.nat(30));
  const tail = fc.option(fc.nat(40), { nil: undefined });
  const queries = fc.record({ stderr: fc.boolean(), sinceMs: limit, untilMs: limit, tail });
  const property = fc.property(writes, queries, fc.nat(90), async (all, query, seen) => {
    const server = new MemoryServer(new FakeClock());
    const lines = all.flatMap(([stream, moreLines, others], ms) => {
      const texts = Array.from({ length: moreLines + 1 }, (_, line) => `${ms}.${line}\n`);
      const run = { time: lineTime(ms), stream, moreLines, data: Buffer.from(texts.join('')) };
      server.store('logs', encodeBatch(batchOf(run)));
      const other = lineMessage({ ...webTask, ID: 't2' }, ms, 'other\n');
      for (let count = 0; count < others; count++) server.store('logs', other);
      return texts.map((text, line) => ({ text, stream, ms, time: timeOfLine(run, line) }));
    });
    const after = lines[seen]?.time ?? '';
    const wanted = lines
      .filter(({ stream, time }) => time > after && (query.stderr || stream === 'stdout'))
      .filter(({ ms }) => ms >= query.sinceMs && ms <= (query.untilMs || ms))
      .map(({ text }) => text);
    const shown = wanted.slice(Math.max(0, wanted.length - (query.tail ?? wanted.length)));
    assert.equal(await textOf(server, { ...query, after }), shown.join(''));
  });
  await fc.assert(property, { seed: 14, numRuns: runs(300) });
});

test('archived log: messages of other programs → skipped; a gap → a line says so', async () => {
  const server = new MemoryServer(new FakeClock());
  const good = lineMessage(webTask, 1, 'a\n');
  const bodies = [
    ...['', 'null', '{"Task":1}', good.body.replace('"Lines":1', '"Lines":1e9')],
    ...[good.body.replace('"n1"', '"n2"'), good.body.replace('{', '{"AfterGap":true,')],
  ];
  for (const body of bodies) server.store('logs', { ...good, body });
  assert.match(await textOf(server, {}), /^\[earlier output was removed .*\]\na\n$/);
});

test('logged tasks: a name with wildcards or a time outside the log → nothing', async () => {
  const server = new MemoryServer(new FakeClock());
  const createdMs = Date.parse(webTask.CreatedAt);
  server.store('logs', lineMessage(webTask, createdMs + 5, 'a\n'));
  const find = (Service: string, range: object = {}): Promise<unknown[]> =>
    collect(
      readLoggedTasks(
        server.connect(),
        { Service },
        { ...everything, isWanted: () => true, ...range },
        signal,
      ),
    );
  assert.deepEqual(await find('web'), [webTask]);
  for (const name of ['*', '>', 'web.s1', '']) assert.deepEqual(await find(name), []);
  assert.deepEqual(await find('web', { sinceMs: createdMs + 6 }), []);
  assert.deepEqual(await find('web', { untilMs: createdMs - 1 }), []);
});
