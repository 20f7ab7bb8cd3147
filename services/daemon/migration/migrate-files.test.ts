import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { loadTables } from '#agent/tables/table-file';
import type { Disk } from '#lib/disk/disk';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger as log } from '#lib/log';
import { seededRandom } from '#lib/random';
import { openRecords } from '#machine/containers/standalone/records';
import { onNetworks, plainRecord } from '#machine/containers/standalone/testing/records';
import {
  createNetworkTable,
  createTableComposeNames,
  createTableEndpoint,
  createTableFloating,
  createTableNode,
  createTableService,
} from '#proto/gen/shoal';
import { runs } from '#test/support/runs';
import { migrateFiles } from './migrate-files.ts';

const options = { seed: 1, numRuns: runs(100) };
const tablesPath = '/data/network/tables.json';

const [floating, compose] = [{ routerId: 3 }, { stack: 'shop', links: [] }];
const oldTable = {
  networkId: 'net1',
  nodes: [{ floating }],
  endpoints: [{ taskId: 't' }],
  services: [{ compose }],
};
const newTable = createNetworkTable({
  networkId: 'net1',
  nodes: [createTableNode({ floating: createTableFloating(floating) })],
  endpoints: [createTableEndpoint({ taskId: 't' })],
  services: [createTableService({ compose: createTableComposeNames(compose) })],
});

const containers = fc.record({
  kind: fc.constantFrom('own', 'host', 'none'),
  targets: fc.subarray(['back']),
  isOnBridge: fc.constantFrom(undefined, true, false),
});
const nodes = fc.record({
  containers: fc.array(containers, { maxLength: 3 }),
  table: fc.constantFrom(oldTable, newTable),
  hasChecksum: fc.boolean(),
});
type OldNode = typeof nodes extends fc.Arbitrary<infer T> ? T : never;

function placeFiles(disk: MemoryDisk, { containers, table, hasChecksum }: OldNode): MemoryDisk {
  const checksum = hasChecksum ? crc32(JSON.stringify([table])) : undefined;
  disk.place(tablesPath, JSON.stringify({ version: 1, checksum, tables: [table] }));
  for (const [at, { kind, targets, isOnBridge }] of containers.entries()) {
    const place = { ...onNetworks(...targets), kind, isOnBridge };
    const record = { version: 1, ...plainRecord({ id: `c${at}` }), place };
    disk.place(`/data/standalone/c${at}.json`, JSON.stringify(record));
  }
  return disk;
}

/** The readers of version 0.6.0 are the same, except that they also take the older forms. */
async function assertRead(disk: Disk, { containers }: OldNode): Promise<void> {
  const tables = await loadTables(disk, tablesPath, log);
  assert.deepEqual([...tables.values()], JSON.parse(JSON.stringify([newTable])));
  const records = await openRecords('/data/standalone', { disk, log });
  assert.deepEqual(
    records.all(),
    containers.map(({ kind, targets, isOnBridge = kind === 'own' && targets.length === 0 }, at) =>
      plainRecord({ id: `c${at}`, place: { ...onNetworks(...targets), kind, isOnBridge } }),
    ),
  );
}

test('migration of files: any old forms → read as before, and the next start writes nothing', async () => {
  const property = fc.property(nodes, async (node) => {
    const disk = placeFiles(new MemoryDisk(), node);
    await migrateFiles('/data', disk.mount(), log);
    const { syncCount } = disk;
    disk.powerCut(seededRandom(1));
    await assertRead(disk.mount(), node);
    await migrateFiles('/data', disk.mount(), log);
    assert.equal(disk.syncCount, syncCount);
  });
  await fc.assert(property, options);
});

test('migration of files: a power cut at any point → the next start finishes it', async () => {
  const property = fc.property(nodes, fc.nat(40), fc.nat(), async (node, cutAt, seed) => {
    let operations = 0;
    const disk: MemoryDisk = new MemoryDisk({
      delay: async () => {
        if (operations++ === cutAt) disk.powerCut(seededRandom(seed));
      },
    });
    await migrateFiles('/data', placeFiles(disk, node).mount(), log);
    operations = Number.POSITIVE_INFINITY;
    await assertRead(await migrateFiles('/data', disk.mount(), log), node);
  });
  await fc.assert(property, options);
});

test('migration of files: a full disk → the new forms are read, until a file is replaced', async () => {
  const property = fc.property(nodes, async (node) => {
    const full = placeFiles(new MemoryDisk({ refusal: () => 'ENOSPC' }), node);
    const disk = await migrateFiles('/data', full.mount(), log);
    await assertRead(disk, node);
    full.place(tablesPath, 'newer');
    assert.equal(String(await disk.read(tablesPath)), 'newer');
  });
  await fc.assert(property, options);
});

for (const operation of ['list', 'read'] as const) {
  test(`migration of files: ${operation} fails during the start → a warning, and the new forms are read`, async () => {
    const property = fc.property(nodes, async (node) => {
      const healthy = placeFiles(new MemoryDisk(), node).mount();
      let isFailing = true;
      const flaky = (path: string) =>
        isFailing ? Promise.reject(new Error('EIO')) : healthy[operation](path);
      const warnings: string[] = [];
      const warn = (message: string): void => void warnings.push(message);
      const disk = await migrateFiles(
        '/data',
        { ...healthy, [operation]: flaky },
        { ...log, warn },
      );
      isFailing = false;
      assert.ok(warnings.length > 0);
      await assertRead(disk, node);
    });
    await fc.assert(property, options);
  });
}

for (const [path, text] of [
  [tablesPath, JSON.stringify({ version: 1, checksum: 1, tables: [oldTable] })],
  [tablesPath, JSON.stringify({ version: 2, tables: [oldTable] })],
  [tablesPath, '{"version":1,"tab'],
  ['/data/standalone/c.json', '{"version":1,"id":"c"}'],
] as const) {
  test(`migration of files: damaged or unknown, as in ${text.slice(0, 25)} → left alone`, async () => {
    const disk = new MemoryDisk();
    disk.place(path, text);
    const content = await (await migrateFiles('/data', disk.mount(), log)).read(path);
    assert.equal(String(content), text);
  });
}
