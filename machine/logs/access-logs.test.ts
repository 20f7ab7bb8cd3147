import assert from 'node:assert/strict';
import { readdir, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sum } from '#lib/collections';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeCondition } from '#proto/gen/swarm';
import { wholeLog } from '../runtime/log-query.ts';
import { accessLogLimits, filesToKeep } from './access-retention.ts';
import { openAccessLogs, sentLine } from './testing/access-logs.ts';

const small = {
  bytesMax: 200_000,
  segmentBytesMax: 9_000,
  waitingBytesMax: 9_000,
  trimBytes: 20_000,
};

function pathsOf(lines: readonly string[]): string[] {
  return lines.map((line) => JSON.parse(line)[3]);
}

function flood(serviceId: string, firstMs: number, length: number): string[] {
  return Array.from({ length }, (_, at) =>
    sentLine(serviceId, firstMs + at, `a.test/${firstMs + at}`),
  );
}

async function bytesIn(folder: string): Promise<number> {
  const names = await readdir(folder, { recursive: true });
  return sum(await Promise.all(names.map(async (name) => (await stat(join(folder, name))).size)));
}

test('retention: any logs → within the limit, and a log below an equal share stays whole', async () => {
  const sizes = fc.array(fc.array(fc.integer({ min: 1, max: 100 })), { minLength: 1 });
  const property = fc.property(sizes, fc.nat(2_000), (all, bytesMax) => {
    const files = (own: number[]) => own.map((bytes, number) => ({ number, bytes, modifiedMs: 0 }));
    const logs = new Map(all.map((own, id) => [`${id}`, files(own)]));
    const counts = filesToKeep(logs, { bytesMax, keepMs: 1 }, 0);
    const kept = all.map((own, id) => own.slice(own.length - (counts.get(`${id}`) ?? 0)));
    assert.ok(sum(kept.flat()) <= bytesMax);
    for (const [id, own] of all.entries()) {
      if (sum(own) <= bytesMax / all.length) assert.deepEqual(kept[id], own);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('access logs: lines of two services and others → each log has its own, by their time', async (t) => {
  const { logs, folder, read } = await openAccessLogs(t, new FakeClock());
  const others = ['- [1,"a.test"]', '../x [1,"a.test"]', 'a text', ''];
  logs.add([sentLine('a', 1_000, 'a.test/1'), ...others, sentLine('b', 1_000, 'b.test/2')]);
  logs.add([sentLine('a', 2_000, 'a.test/3')]);
  await logs.rest();
  assert.deepEqual(await readdir(folder), ['a', 'b']);
  assert.deepEqual(pathsOf(await read('a')), ['/1', '/3']);
  assert.deepEqual(pathsOf(await read('a', { sinceMs: 1_001 })), ['/3']);
  assert.deepEqual(pathsOf(await read('b')), ['/2']);
  await assert.rejects(read('../b'), /is not the ID of a service/);
});

test('access logs: a flood → within the limit; a quiet log stays; the tail spans files', async (t) => {
  const { logs, folder, read } = await openAccessLogs(t, new FakeClock(), small);
  logs.add([sentLine('quiet', 1, 'q.test/only')]);
  for (let firstMs = 0; firstMs < 3_000; firstMs += 60) {
    logs.add(flood('busy', firstMs, 60));
    await logs.rest();
  }
  assert.ok((await bytesIn(folder)) <= small.bytesMax);
  assert.deepEqual(pathsOf(await read('quiet')), ['/only']);
  const busy = await read('busy');
  assert.equal(pathsOf(busy).at(-1), '/2999');
  for (const tail of [1, 60, 61, 200, 9_999]) {
    assert.deepEqual(await read('busy', { tail }), busy.slice(-tail));
  }
});

test('access logs: many services with one line each → within the limit', async (t) => {
  const { logs, folder } = await openAccessLogs(t, new FakeClock(), small);
  logs.add(Array.from({ length: 60 }, (_, id) => sentLine(`s${id}`, 1, 'a.test/')));
  await logs.rest();
  assert.ok((await bytesIn(folder)) <= small.bytesMax);
});

test('access logs: the disk is slow, full or damaged → lines are dropped with a warning', async (t) => {
  const clock = new FakeClock();
  const disk: { problem: NodeCondition | undefined } = { problem: undefined };
  const { logs, folder, read, warnings } = await openAccessLogs(t, clock, small, disk);
  const add = async (lines: readonly string[]): Promise<void> => {
    clock.advance(60_000);
    logs.add(lines);
    await logs.rest();
  };
  await add(flood('a', 0, 1_000));
  assert.ok((await bytesIn(join(folder, 'a'))) < small.waitingBytesMax + 100);
  disk.problem = NodeCondition.create({ message: 'the disk is full' });
  await add([sentLine('b', 1, 'b.test/lost')]);
  disk.problem = undefined;
  await writeFile(join(folder, 'c'), '');
  await add([sentLine('c', 2, 'c.test/lost'), sentLine('b', 2, 'b.test/kept')]);
  assert.deepEqual(pathsOf(await read('b')), ['/kept']);
  assert.match(warnings.join('\n'), /^the disk is too slow\nthe disk is full\n.*\/c\b/);
});

test('access logs: no line for a week → the log is removed, and its followers end', async (t) => {
  const clock = new FakeClock();
  const { logs, folder } = await openAccessLogs(t, clock);
  logs.start();
  logs.add([sentLine('gone', 1, 'a.test/'), sentLine('used', 1, 'b.test/')]);
  await logs.rest();
  const lines = logs.read('gone', { ...wholeLog, follow: true }, t.signal)[Symbol.asyncIterator]();
  assert.equal((await lines.next()).done, false);
  await utimes(join(folder, 'gone/1.log'), 0, (clock.now() - accessLogLimits.keepMs) / 1_000);
  await utimes(join(folder, 'used/1.log'), 0, clock.now() / 1_000);
  clock.advance(3_600_000);
  assert.equal((await lines.next()).done, true);
  assert.deepEqual(await readdir(folder), ['used']);
});
