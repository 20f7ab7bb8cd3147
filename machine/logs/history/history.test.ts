import assert from 'node:assert/strict';
import { appendFile, cp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { sleep, systemClock } from '#lib/clock';
import { sum } from '#lib/collections';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  createListKeptLogsRequest,
  createLogSearch,
  createLogSelection,
  createReadKeptLogsRequest,
  LogGapReason,
} from '#proto/gen/shoal';
import type { LogErasure } from '#proto/gen/swarm';
import type { KeptLine } from '../../runtime/log-history.ts';
import { rawPaths } from '../container-log.ts';
import { HistoryNode } from '../testing/history-node.ts';

const random = seededRandom(114);
const dayMs = 24 * 3_600_000;
const megabyte = 1024 * 1024;

function open(): Promise<HistoryNode> {
  return HistoryNode.open(new FakeClock(Date.UTC(2027, 0, 1)));
}

/** Lines of 1 KB that can hardly be compressed. */
function noise(count: number): string {
  return Array.from(
    { length: count },
    () => `${Buffer.from(random.bytes(750)).toString('base64')}\n`,
  ).join('');
}

async function filesOf({ root }: HistoryNode): Promise<string[]> {
  const entries = await readdir(root, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
}

function readAll({ history }: HistoryNode): AsyncGenerator<readonly KeptLine[]> {
  const selection = createLogSelection({ stdout: true, stderr: true });
  const request = createReadKeptLogsRequest({ selection, sinceMsByService: { web: 0 } });
  return history.read(request, AbortSignal.any([]));
}

/** Gives the node an erasure through its session, and waits until it has gone through the list. */
async function learn(node: HistoryNode, erasure: LogErasure): Promise<void> {
  node.history.setPolicy({
    retention: '30d',
    erasures: [erasure, { ...erasure, id: 'last', service: 'x' }],
  });
  const state = join(node.root, 'history', 'state.json');
  await node.until(async () => (await readFile(state, 'utf8')).includes('"last"'), 0);
}

async function reasonsOf(node: HistoryNode, service: string): Promise<LogGapReason[]> {
  return (await node.describe(service))?.gaps.map(({ reason }) => reason) ?? [];
}

test('any tasks write, end and move, with restarts → each line is found once, in order', async () => {
  const task = fc.nat(3);
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ task, lines: fc.constantFrom(1, 3, 900), isError: fc.boolean() }),
    },
    { weight: 2, arbitrary: fc.record({ removed: task }) },
    {
      weight: 1,
      arbitrary: fc.constantFrom('shelve' as const, 'restart' as const, 'day' as const),
    },
  );
  const property = fc.asyncProperty(
    fc.array(step, { maxLength: 25, size: 'max' }),
    fc.nat(),
    async (steps, cut) => {
      await using node = await open();
      const generations = [0, 0, 0, 0];
      const written: { readonly timeMs: number; readonly line: string }[] = [];
      for (const each of steps) {
        if (each === 'shelve') await node.shelveAll();
        else if (each === 'restart') await node.restart();
        else if (each === 'day') node.clock.advance(dayMs / 2);
        else if ('removed' in each) {
          const id = `t${each.removed}g${generations[each.removed]}`;
          if (!node.owners.has(id)) continue;
          await node.remove(id);
          generations[each.removed] = (generations[each.removed] ?? 0) + 1;
        } else {
          const id = `t${each.task}g${generations[each.task]}`;
          if (!node.owners.has(id)) await node.start(id, `s${each.task % 2}`);
          const lines = Array.from(
            { length: each.lines },
            (_, at) => `<${written.length + at}> ${'.'.repeat(99)}`,
          );
          await node.write(id, `${lines.join('\n')}\n`, each.isError ? 'stderr' : 'stdout');
          written.push(
            ...lines.map((line) => ({ timeMs: node.clock.now(), line: `${id} ${line}` })),
          );
        }
      }
      const all = written.map(({ line }) => line);
      const services = ['s0', 's1'];
      assert.deepEqual(await node.read(services), all);
      const sinceMs = written[cut % written.length]?.timeMs ?? 0;
      const later = written.filter(({ timeMs }) => timeMs >= sinceMs).map(({ line }) => line);
      assert.deepEqual(await node.read(services, { sinceMs }), later);
      const search = createLogSearch({ text: '7>' });
      const matches = all.filter((line) => line.includes('7>'));
      assert.deepEqual(await node.read(services, { search }), matches);
      assert.deepEqual(await node.read(services, { search }, { tail: 3 }), matches.slice(-3));
    },
  );
  await fc.assert(property, { numRuns: 12, seed: 114 });
});

test('many short tasks → a few files; each is found by its id, unless the caller reads it itself', async () => {
  await using node = await open();
  for (let count = 0; count < 120; count++) {
    await node.start(`job${count}x`, 'cron');
    await node.write(`job${count}x`, `run ${count}\n`);
    if (count < 119) await node.remove(`job${count}x`);
  }
  await node.shelveAll();
  assert.ok((await filesOf(node)).length < 10);
  assert.equal((await node.read(['cron'])).length, 120);
  assert.deepEqual(await node.read(['cron'], {}, { taskPrefix: 'job7x' }), ['job7x run 7']);
  const skippedTaskIds = ['job7x', 'job119x'];
  assert.equal((await node.read(['cron'], {}, { skippedTaskIds })).length, 119);
  const found = async (fields: object): Promise<number> =>
    (await node.history.list(createListKeptLogsRequest(fields), AbortSignal.any([]))).services
      .length;
  const lists = [
    { taskPrefix: 'job7x' },
    { taskPrefix: 'job7y' },
    { stack: 'shop' },
    { serviceName: 'x' },
  ];
  assert.deepEqual(await Promise.all(lists.map(found)), [1, 0, 1, 0]);
});

test('a crash after a log has moved, before its directory is gone → no line twice', async () => {
  await using node = await open();
  await node.start('a', 'web');
  await node.write('a', 'once\n');
  await node.remove('a');
  const [folder, copy] = [join(node.root, 'a'), join(node.root, 'history', '.copy')];
  await cp(folder, copy, { recursive: true });
  await node.shelveAll();
  await node.restart(() => cp(copy, folder, { recursive: true }));
  await node.shelveAll();
  assert.deepEqual(await node.read(['web']), ['a once']);
});

test('a log is due to move during a read → the read gets all of it', async () => {
  await using node = await open();
  await node.start('a', 'web');
  await node.write('a', noise(400));
  await node.remove('a');
  node.clock.advance(590_000);
  let bytes = 0;
  for await (const lines of readAll(node)) {
    bytes += sum(lines.map(({ data }) => data.length));
    node.clock.advance(120_000);
    await sleep(systemClock, 20);
  }
  assert.equal(bytes, 400 * 1_001);
  await node.shelveAll();
});

test('a client stalls → the logs move, or are removed, and its read says so', async () => {
  await using node = await open();
  await node.start('a', 'web');
  for (let round = 0; round < 8; round++) await node.write('a', noise(50));
  await node.remove('a');
  const moved = readAll(node);
  await moved.next();
  await node.shelveAll();
  await assert.rejects(moved.next(), /logs have moved/);
  const swept = readAll(node);
  await swept.next();
  node.space = { ...node.space, availableBytes: 0, freeBytes: 0 };
  await node.until(async () => (await node.read(['web'])).length === 0);
  const rest = (await Array.fromAsync(swept)).flat().map(({ data }) => data);
  assert.match(Buffer.concat(rest).toString(), /lines were removed from the disk/);
});

test('a removal is repeated, or a power cut follows it → the log is kept all the same', async () => {
  await using node = await open();
  for (const id of ['again', 'cut']) {
    await node.start(id, 'web');
    await node.write(id, 'line\n');
    await node.remove(id);
  }
  await node.restart(() => writeFile(join(node.root, 'cut', 'kept-until'), ''));
  await node.remove('again');
  await node.shelveAll();
  assert.deepEqual(await node.read(['web']), ['again line', 'cut line']);
});

test('a tail that needs too much memory → all lines', async () => {
  await using node = await open();
  await node.start('a', 'web');
  await node.write('a', `${'x'.repeat(9_999)}\n`.repeat(2_500).concat('end\n'));
  const counts = [500, 2_000].map(async (tail) => (await node.read(['web'], {}, { tail })).length);
  assert.deepEqual(await Promise.all(counts), [500, 2_501]);
});

test('a noisy service → stays within the share, and takes no line of a quiet one', async () => {
  await using node = await open();
  node.history.setPolicy({ retention: '1%', erasures: [] });
  node.space = { ...node.space, sizeBytes: 100 * megabyte };
  await node.start('q', 'quiet');
  await node.write('q', noise(100));
  await node.remove('q');
  await node.shelveAll();
  await node.start('n', 'noisy');
  for (let round = 0; round < 8; round++) await node.write('n', noise(500));
  const usedBytes = async (): Promise<number> => {
    const logs = (await filesOf(node)).filter((path) => !path.includes('/raw/'));
    const sizes = await Promise.all(logs.map((path) => stat(path, { throwIfNoEntry: false })));
    return sum(sizes.map((found) => found?.size ?? 0));
  };
  // No time passes and the free space stays the same, as when a backlog of raw output is copied.
  await node.until(async () => (await usedBytes()) <= 1.25 * megabyte, 0);
  await node.until(async () => (await usedBytes()) <= megabyte, 600_000);
  assert.equal((await node.read(['quiet'])).length, 100);
  assert.ok((await node.read(['noisy'])).length > 500);
  assert.deepEqual(await reasonsOf(node, 'quiet'), []);
  assert.ok((await reasonsOf(node, 'noisy')).includes(LogGapReason.GAP_ROOM));
});

test('the disk fills → old logs go at the next look, and a running task keeps its last lines', async () => {
  await using node = await open();
  for (const id of ['old', 'runs']) {
    await node.start(id, 'web');
    await node.write(id, `${id}\n`);
  }
  await node.remove('old');
  await node.shelveAll();
  node.history.setPolicy({ retention: '100TB', erasures: [] });
  await sleep(systemClock, 100);
  const startMs = node.clock.now();
  node.space = { ...node.space, availableBytes: 0, freeBytes: 0 };
  await node.until(async () => (await node.read(['web'])).length === 1, 1_000);
  assert.deepEqual(await node.read(['web']), ['runs runs']);
  assert.ok(node.clock.now() - startMs < 3_000_000);
});

test('the retention → holds over a restart without a manager; a short jump of the clock removes nothing', async () => {
  await using node = await open();
  node.history.setPolicy({ retention: '30d', erasures: [] });
  await node.start('a', 'web');
  await node.write('a', 'line\n');
  await node.remove('a');
  await node.shelveAll();
  const sweepAt = async (days: number, waitMs: number): Promise<number> => {
    const clock = new FakeClock(Date.UTC(2027, 0, 1 + days));
    await node.restart(async () => Object.assign(node, { clock }));
    await node.until(async () => clock.now() > Date.UTC(2027, 0, 1 + days) + waitMs, 60_000);
    return (await node.read(['web'])).length;
  };
  assert.equal(await sweepAt(29, 7_200_000), 1);
  assert.equal(await sweepAt(4_000, 300_000), 1);
  await sweepAt(31, 0);
  await node.until(
    async () => (await readdir(join(node.root, 'history'))).join() === 'state.json',
    600_000,
  );
});

test('a service’s own max-size → limits each task, whose rest is kept; the gap is noted', async () => {
  await using node = await open();
  await node.start('a', 'web', {}, { driver: 'json-file', fileBytesMax: 100_000, filesMax: 2 });
  for (let round = 0; round < 5; round++) await node.write('a', noise(100));
  assert.deepEqual(await reasonsOf(node, 'web'), [LogGapReason.GAP_OPTIONS]);
  await node.remove('a');
  await node.shelveAll();
  const { length } = await node.read(['web']);
  assert.ok(length > 80 && length <= 200, `${length} lines`);
  assert.deepEqual(await reasonsOf(node, 'web'), [LogGapReason.GAP_OPTIONS]);
});

test('an erasure → empties running, removed and moved logs of that name, once, and no others', async () => {
  await using node = await open();
  await node.start('moved', 'web', { serviceId: 'first' });
  for (const id of ['removed', 'runs']) await node.start(id, 'web');
  await node.start('other', 'db');
  for (const id of ['moved', 'removed', 'runs']) await node.write(id, `${noise(100)}hunter2\n`);
  await node.write('other', 'stays\n');
  await node.remove('moved');
  await node.shelveAll();
  await node.remove('removed');
  const erasure = { id: 'e1', service: 'web', serviceId: '', requestedAtMs: node.clock.now() };
  await appendFile(rawPaths(node.logs.folder('runs')).stderr, `${noise(100)}hunter2\n`);
  await writeFile(join(node.root, 'history', 'first', 'recent.zst.tmp'), 'hunter2');
  await rm(join(node.root, 'history', 'first', 'recent.zst'), { force: true });
  // The leader's clock is behind.
  await node.history.erase({ ...erasure, requestedAtMs: 0 });
  for (const path of await filesOf(node))
    assert.ok(!(await readFile(path)).includes('hunter2'), path);
  await node.write('runs', 'later\n');
  await node.restart();
  await learn(node, erasure);
  await node.write('runs', 'last\n');
  assert.deepEqual(await node.read(['first', 'web', 'db']), [
    'other stays',
    'runs later',
    'runs last',
  ]);
  assert.deepEqual(await reasonsOf(node, 'first'), [LogGapReason.GAP_ERASED]);
});

test('the buffer of a log driver that users cannot read → never read, but erased', async () => {
  await using node = await open();
  await node.start('a', 'web', { isHidden: true });
  await node.write('a', 'hunter2\n');
  assert.deepEqual(await node.read(['web']), []);
  await node.history.erase({ id: 'e1', service: 'web', serviceId: '', requestedAtMs: 0 });
  for (const path of await filesOf(node))
    assert.ok(!(await readFile(path)).includes('hunter2'), path);
});

test('the node leaves its swarm → no log stays', async () => {
  await using node = await open();
  for (const id of ['moved', 'removed']) {
    await node.shelveAll();
    await node.start(id, 'web');
    await node.write(id, 'line\n');
    await node.remove(id);
  }
  await node.history.leave();
  await node.shelveAll();
  assert.deepEqual(await filesOf(node), [join(node.root, 'history', 'state.json')]);
});

test('an erasure arrives late → it takes the old files, also of an ended task, and spares later ones', async () => {
  await using node = await open();
  const erasure = { id: 'e1', service: 'web', serviceId: '', requestedAtMs: node.clock.now() };
  await node.start('ended', 'web');
  await node.write('ended', 'hunter2\n');
  await node.logs.finish('ended');
  node.clock.advance(20 * dayMs);
  for (const id of ['moved', 'runs']) {
    await node.start(id, 'web');
    await node.write(id, 'later\n');
  }
  await node.remove('moved');
  await node.shelveAll();
  await node.logs.reopen('ended');
  await learn(node, erasure);
  await node.write('ended', 'second run\n');
  assert.deepEqual(await node.read(['web']), ['moved later', 'runs later', 'ended second run']);
});

test('the files of version 0.6.0 → are searched, also after they have moved; the upgrade is noted', async () => {
  await using node = await open();
  await node.start('a', 'web', {}, { driver: 'json-file', fileBytesMax: 70_000, filesMax: 9 });
  await node.write('a', `needle 1\n${noise(100)}needle 2\n`);
  await node.restart(async () => {
    const first = join(node.root, 'a', '1.log');
    await writeFile(`${first}.gz`, gzipSync(await readFile(first)));
    await rm(first);
    await rm(join(node.root, 'history'), { recursive: true, force: true });
  });
  const search = createLogSearch({ text: 'needle' });
  assert.deepEqual(await node.read(['web'], { search }), ['a needle 1', 'a needle 2']);
  const { upgradedAtMs } = await node.history.list(
    createListKeptLogsRequest({}),
    AbortSignal.any([]),
  );
  assert.equal(upgradedAtMs, node.clock.now());
  await node.remove('a');
  await node.shelveAll();
  assert.deepEqual(await node.read(['web'], { search }), ['a needle 1', 'a needle 2']);
});

test('any byte of a compressed file is damaged → a search says so, and finds the other files’ lines', async () => {
  await using node = await open();
  await node.start('a', 'web');
  await node.write('a', `needle 1\n${noise(70)}needle 2\n`);
  await node.remove('a');
  await node.shelveAll();
  const [path = ''] = (await filesOf(node)).filter((name) => name.endsWith('-a-1.zst'));
  const whole = await readFile(path);
  for (const at of [0, 5, 100, whole.length - 1]) {
    await writeFile(path, whole.with(at, (whole[at] ?? 0) ^ 0xff));
    const lines = await node.read(['web'], { search: createLogSearch({ text: 'needle' }) });
    assert.deepEqual(lines.sort(), ['a [a part of this log is damaged on the disk]', 'a needle 2']);
  }
});
