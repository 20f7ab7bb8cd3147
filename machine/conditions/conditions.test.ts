import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { conditionsOf, describeLacks } from '#model/node/conditions';
import { createNode, createNodeCondition, createNodeDescription } from '#proto/gen/swarm';
import { probeBareNode } from '../network/probe/testing/probed-node.ts';
import { judgeFilling } from './disk-state.ts';
import { watchPeriodMs, writePeriodMs } from './disk-watch.ts';
import { conditionsShownMax, NodeConditions } from './node-conditions.ts';
import { rebootPeriodMs, rebootWatch } from './reboot-watch.ts';
import { piecesMax, Reserve } from './reserve.ts';
import { FakeDisk } from './testing/fake-disk.ts';

const mebibyte = 1024 * 1024;

async function watched(t: TestContext) {
  const clock = new FakeClock();
  const disk = new FakeDisk(clock);
  await disk.watch.start();
  t.after(() => disk.watch.stop());
  const after = async (change: Partial<FakeDisk>, ms = watchPeriodMs): Promise<string> => {
    Object.assign(disk, change);
    await clock.advanceAsync(ms);
    return disk.conditions.all.map(({ summary }) => summary).join();
  };
  await after({});
  return { disk, after, clock };
}

test('disk watch: space runs out and returns → full until there is twice the limit', async (t) => {
  const { disk, after } = await watched(t);
  assert.equal(await after({ freeBytes: 20 * mebibyte }), 'disk filling: /data');
  assert.equal(await after({ freeBytes: 15 * mebibyte }), 'disk full: /data');
  assert.equal(disk.watch.problem?.refusesTasks, true);
  assert.equal(await after({ freeBytes: 20 * mebibyte }), 'disk full: /data');
  assert.equal(await after({ freeBytes: 33 * mebibyte }), 'disk filling: /data');
});

test('disk watch: under a tenth is left → one condition that refuses nothing, until 15% are', async (t) => {
  const { disk, after } = await watched(t);
  let changes = 0;
  disk.conditions.watch(() => changes++);
  assert.equal(await after({ freeBytes: 1.1e9 }), '');
  for (const freeBytes of [0.9e9, 1.4e9, 0.2e9, 1.1e9]) {
    assert.equal(await after({ freeBytes }), 'disk filling: /data');
  }
  assert.deepEqual([changes, disk.conditions.all[0]?.refusesTasks], [1, false]);
  assert.equal(await disk.watch.check(), undefined);
  assert.equal(await after({ freeBytes: 1.6e9 }), '');
  for (const freeInodes of [190_000, 290_000]) {
    assert.equal(await after({ freeInodes }), 'disk filling (few inodes): /data');
  }
  assert.equal(await after({ freeInodes: 310_000 }), '');
});

test('disk watch: a spare copy → has room only if 15% stay free', async (t) => {
  const { disk, after } = await watched(t);
  await after({ freeBytes: 2e9 });
  assert.deepEqual(
    [await disk.watch.canSpare(0.4e9), await disk.watch.canSpare(0.6e9)],
    [true, false],
  );
});

test('disk watch: a quota on a disk that is filling → full', async (t) => {
  const { after } = await watched(t);
  const state = await after({ freeBytes: 0.5e9, writeProblem: 'full' }, 2 * writePeriodMs);
  assert.equal(state, 'disk full: /data');
});

test('filling: large, small and unlimited disks → judged by share and by room', () => {
  const judge = (sizeBytes: number, freeBytes: number): unknown =>
    judgeFilling({ sizeBytes, freeBytes, availableBytes: freeBytes, freeInodes: 1e6 }, undefined);
  assert.deepEqual([judge(4e12, 360e9), judge(4e12, 50e9)], [undefined, 'filling']);
  assert.deepEqual([judge(128e6, 20e6), judge(128e6, 12e6)], [undefined, 'filling']);
  assert.equal(judge(0, Number.POSITIVE_INFINITY), undefined);
});

test('disk watch: no inodes, read-only, a quota → each is named', async (t) => {
  const { after } = await watched(t);
  assert.equal(await after({ freeInodes: 3 }), 'disk full (no inodes): /data');
  assert.equal(await after({ freeInodes: 1e6, isReadOnly: true }), 'disk read-only: /data');
  assert.equal(await after({ isReadOnly: false }), '');
  const quota = await after({ writeProblem: 'full' }, writePeriodMs + watchPeriodMs);
  assert.equal(quota, 'disk full: /data');
  assert.equal(await after({}), 'disk full: /data');
  assert.equal(await after({ writeProblem: undefined }), '');
});

test('disk watch: a look that fails → the last known state stays', async (t) => {
  const { after } = await watched(t);
  await after({ freeBytes: 0 });
  assert.equal(await after({ failure: new Error('EMFILE') }), 'disk full: /data');
});

test('disk watch: a disk hangs → callers go on, and it is stalled until it answers', async (t) => {
  const { disk, after } = await watched(t);
  const answer = Promise.withResolvers<void>();
  disk.delay = answer.promise;
  const room = disk.watch.makeRoom();
  assert.equal(await after({ freeBytes: 0 }, 15_000), '', 'it may only be busy');
  await room;
  assert.equal(await after({}, 15_000), 'disk stalled: /data');
  assert.equal(disk.watch.problem?.refusesTasks, true);
  answer.resolve();
  assert.equal(await after({}, 2 * watchPeriodMs), 'disk full: /data');
});

test('disk watch: a stalled disk answers, but late each time → it stays stalled', async (t) => {
  const { after } = await watched(t);
  let answer = Promise.withResolvers<void>();
  await after({ delay: answer.promise }, 30_000);
  for (let round = 0; round < 3; round++) {
    answer.resolve();
    answer = Promise.withResolvers<void>();
    assert.equal(await after({ delay: answer.promise }, 12_000), 'disk stalled: /data');
  }
  answer.resolve();
  assert.equal(await after({}, 2 * watchPeriodMs), '');
});

test('disk watch: writes take seconds, always or in bursts → slow after about a minute, until they are quick', async (t) => {
  for (const [stallMs, periodMs] of [[1_500], [7_000], [4_600, 5_000], [3_000, 3_300]] as const) {
    const { disk, after, clock } = await watched(t);
    const writeMs = (): number => stallMs - (periodMs ? clock.now() % periodMs : 0);
    assert.equal(await after({ writeMs }, 25_000), '');
    assert.equal(await after({}, 65_000), 'disk slow: /data', `${stallMs} ms`);
    assert.equal(disk.watch.problem, undefined, 'the node still takes tasks');
    assert.equal(await after({ writeMs: () => 0 }, 20_000), 'disk slow: /data');
    assert.equal(await after({}, 40_000), '');
    await after({ writes: 0 }, 2 * writePeriodMs);
    assert.ok(disk.writes <= 2, 'writes are rare again');
  }
});

test('disk watch: a short stall now and then, or a single long one → never slow', async (t) => {
  for (const [stallMs, periodMs] of [
    [3_000, 10_000],
    [120_000, 3_600_000],
  ] as const) {
    const { disk, after, clock } = await watched(t);
    const [types, startMs] = [new Set<string>(), clock.now()];
    disk.conditions.watch(({ condition }) => types.add(condition.type));
    await after({ writeMs: () => stallMs - ((clock.now() - startMs) % periodMs) }, 600_000);
    assert.deepEqual([...types], stallMs > 60_000 ? ['disk-stalled'] : []);
  }
});

test('disk watch: removals on a full disk → the reserve is spent as needed, and filled later', async (t) => {
  const { disk, after } = await watched(t);
  await disk.watch.makeRoom();
  await after({ freeBytes: 0 });
  assert.equal(disk.pieces, piecesMax, 'whatever filled the disk would take the space');
  await disk.watch.makeRoom();
  await disk.watch.makeRoom();
  assert.equal(disk.pieces, piecesMax - 1);
  disk.freeInodes = 0;
  await disk.watch.makeRoom();
  assert.ok(disk.freeInodes > 1);
  await after({ freeBytes: 1e9, freeInodes: 1e6 });
  assert.equal(disk.pieces, piecesMax);
});

test('reboot watch: the file comes and goes → so does a condition that refuses no task', async (t) => {
  const clock = new FakeClock();
  const disk = new MemoryDisk().mount();
  const conditions = new NodeConditions({ log: nullLogger });
  const watch = rebootWatch({ clock, log: nullLogger, disk, conditions });
  watch.start();
  t.after(() => watch.stop());
  const later = async (): Promise<unknown> => {
    await clock.advanceAsync(2 * rebootPeriodMs);
    return conditions.all.map(({ summary, refusesTasks }) => [summary, refusesTasks]);
  };
  assert.deepEqual(await later(), []);
  await disk.makeDirectory('/run', 0o755);
  await disk.create('/run/reboot-required', '', 0o644);
  assert.deepEqual(await later(), [['reboot required', false]]);
  await disk.remove('/run/reboot-required');
  assert.deepEqual(await later(), []);
});

test('reserve: filled, spent and filled again → all files are back', async () => {
  const disk = new MemoryDisk().mount();
  const folder = '/data/reserve';
  const reserve = new Reserve(folder, { disk, random: systemRandom });
  assert.equal(await reserve.spend(), false);
  await reserve.fill();
  assert.equal(await reserve.spend(), true);
  assert.equal((await disk.list(folder)).length, piecesMax - 1);
  await reserve.fill();
  assert.equal((await disk.list(folder)).length, piecesMax);
});

test('conditions: very many → the list is cut, but keeps those that refuse tasks', () => {
  const conditions = new NodeConditions({ log: nullLogger });
  let changes = 0;
  conditions.watch(() => changes++);
  for (let n = 0; n < 30; n++) conditions.set(`${n}`, createNodeCondition({ message: `${n}` }));
  const full = createNodeCondition({ message: 'full', refusesTasks: true });
  conditions.set('disk', full);
  conditions.set('disk', { ...full });
  assert.equal(changes, 31);
  assert.equal(conditions.all.length, conditionsShownMax + 1);
  assert.equal(conditions.all[0], full);
  assert.equal(conditions.all.at(-1)?.summary, '21 more problems');
});

test('conditions: every sentence of the network probe → a summary of its own words', async () => {
  const { lacks } = await probeBareNode();
  const node = createNode({ description: createNodeDescription(describeLacks(lacks)) });
  const all = conditionsOf(node, () => true);
  assert.equal(all.length, lacks.length);
  for (const { summary } of all) assert.doesNotMatch(summary, /^Without/);
  assert.deepEqual(
    new Set(conditionsOf(node, () => false).map(({ summary }) => summary)),
    new Set(['cannot start containers', 'containers reach no outside address']),
  );
});

test('conditions: an expected check → unchecked until its first result, also a good one', () => {
  const conditions = new NodeConditions({ log: nullLogger });
  conditions.expect('proxy', 'edge');
  assert.equal(conditions.unchecked[0]?.code, 'edge');
  conditions.set('proxy', undefined);
  assert.deepEqual(conditions.unchecked, []);
});
