import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Node, NodeRole } from '#proto/gen/swarm';
import { openDeployment } from '../course.ts';
import { removeDeployment } from '../records.ts';
import { logCopiesIn } from './copies.ts';
import { DeploymentLogs } from './keeper.ts';
import { appended, emptyLog, keptBytesMax, textFrom } from './text.ts';

const managers = ['m1', 'm2', 'm3'];

async function startWorld(t: TestContext) {
  const [clock, disk] = [new FakeClock(), new MemoryDisk().mount()];
  const store = createTestStore(clock);
  const record = await store.update((tx) => {
    for (const id of managers) tx.create('node', Node.create({ id, role: NodeRole.MANAGER }));
    return openDeployment(tx, { stack: 'shop', id: 'a' }, 0);
  });
  const pass = async (): Promise<void> => {
    for (let turn = 0; turn < 6; turn++) await clock.advanceAsync(1_000);
  };
  const never = (): Promise<never> => Promise.withResolvers<never>().promise;
  let [term, logs]: [number, DeploymentLogs | undefined] = [0, undefined];
  t.after(() => logs?.stop());
  const elect = async (...hung: readonly string[]): Promise<DeploymentLogs> => {
    await logs?.stop();
    const copiesOf = (id: string) =>
      hung.includes(id)
        ? { syncLogCopies: never, readLogCopy: never }
        : logCopiesIn(disk, `/${id}`);
    logs = new DeploymentLogs({ store, clock, log: nullLogger, term: ++term, copiesOf });
    logs.start();
    await pass();
    return logs;
  };
  const files = async (): Promise<string[]> =>
    (await Promise.all(managers.map((id) => disk.list(`/${id}`)))).flat();
  return { store, disk, record, pass, elect, files };
}

test('logs: each leader meets another hung manager → the log stays whole, and goes with its record', async (t) => {
  const { store, record, pass, elect, files } = await startWorld(t);
  const { version } = store;
  for (const hung of managers) {
    await (await elect(hung)).append('a', `${hung}\n`);
    await pass();
  }
  assert.equal(textFrom(await (await elect()).read('a'), 0), 'm1\nm2\nm3\n');
  assert.deepEqual([await files(), store.version], [['a.3.9', 'a.3.9', 'a.3.9'], version]);
  await store.update((tx) => removeDeployment(tx, record));
  await pass();
  assert.deepEqual(await files(), []);
});

test('logs: a piece is sent again, to the next leader → added only if the log lacks it', async (t) => {
  const { pass, elect } = await startWorld(t);
  const first = await elect();
  const offset = await first.append('a', 'same\n');
  await first.append('a', 'same\n');
  await pass();
  const next = await elect();
  await next.append('a', 'same\n', await next.append('a', 'same\n', offset));
  assert.equal(textFrom(await next.read('a'), 0), 'same\n'.repeat(3));
});

test('logs: most managers are silent → unknown, and not empty', async (t) => {
  const { elect } = await startWorld(t);
  await assert.rejects((await elect('m1', 'm2')).append('a', 'x\n'), /do not answer/);
});

test('logs: a copy is damaged → another one is read', async (t) => {
  const { disk, pass, elect } = await startWorld(t);
  await (await elect()).append('a', 'whole\n');
  await pass();
  await disk.overwrite('/m1/a.1.6', '', 0o600);
  assert.equal(textFrom(await (await elect()).read('a'), 0), 'whole\n');
});

test('logs: too much output → its first and last lines, and a reader that keeps up misses none', () => {
  let log = emptyLog;
  for (let piece = 0; piece < 40; piece++) {
    const [text, offset] = [`größe ${piece}\n`.repeat(5_000), log.bytes];
    log = appended(log, text);
    assert.equal(textFrom(log, offset), text);
  }
  assert.equal(log.data.length, keptBytesMax);
  const lines = textFrom(log, 0).trimEnd().split('\n');
  assert.deepEqual([lines[0], lines.at(-1)], ['größe 0', 'größe 39']);
  assert.match(
    lines.filter((line) => !/^größe \d+$/.test(line)).join(),
    /^\[at least \d+ bytes are left out\]$/,
  );
});
