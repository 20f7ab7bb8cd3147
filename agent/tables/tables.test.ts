import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import {
  createNetworkTable,
  createRouteOptions,
  createTableChange,
  createTableEndpoint,
  createTableService,
  EndpointState,
} from '#proto/gen/shoal';
import { loadTables } from './table-file.ts';
import { NodeTables } from './tables.ts';
import { FakeTables } from './testing/fake-tables.ts';

const roundsMax = 20_000;
/** Limit for operations on real files, which a busy machine can delay. */
const filesMsMax = 20_000;

class Bench {
  readonly clock = new FakeClock();
  readonly manager = new FakeTables();
  readonly connected: string[] = [];
  diskDelay = Promise.resolve();
  readonly disk = new MemoryDisk({ delay: () => this.diskDelay });
  leader: string | undefined = 'm1:2377';
  version = 0;
  readonly tables: NodeTables;

  constructor() {
    this.tables = this.make();
  }

  make(): NodeTables {
    return new NodeTables(
      { dataRoot: '/data' },
      {
        disk: this.disk.mount(),
        clock: this.clock,
        random: seededRandom(1),
        log: nullLogger,
        connect: (address) => {
          this.connected.push(address);
          return this.manager.client();
        },
        leader: () => this.leader,
        describe: () => ({ wireguardKey: '', underlayMtu: 1500, lacks: ['nothing'] }),
        report: () => ({
          applied: new Map([['n1', this.version]]),
          gatewayAddresses: new Map([['t1', '10.255.0.2']]),
          silentNodes: [],
          verifications: new Map(),
        }),
      },
    );
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = performance.now() + filesMsMax;
    for (let round = 0; round < roundsMax || performance.now() < endMs; round++) {
      if (isTrue()) return;
      this.clock.advance(10);
      await settle();
    }
    throw new Error(`never happened: ${what}`);
  }
}

async function withBench(story: (bench: Bench) => Promise<void>): Promise<void> {
  const bench = new Bench();
  try {
    await bench.tables.start();
    await story(bench);
  } finally {
    await bench.tables.stop();
  }
}

const table = createNetworkTable({ networkId: 'n1', name: 'front', version: 1 });
const next = (fromVersion: number) =>
  createTableChange({ networkId: 'n1', fromVersion, toVersion: fromVersion + 1 });

test('node tables: a session → opens the stream, notifies listeners, sends a report', () =>
  withBench(async (bench) => {
    const { manager, tables } = bench;
    const heard: (readonly string[])[] = [];
    tables.onChange((ids) => heard.push(ids));
    await bench.until('opened', () => manager.streams.length === 1);
    assert.equal(tables.isConnected, false, 'nothing was heard yet');
    manager.pushTables(table);
    await bench.until('reported', () => manager.reports.length === 1);
    assert.deepEqual(heard, [['n1'], []], 'the table, then the open stream');
    assert.equal(tables.table('n1')?.name, 'front');
    assert.ok(tables.isConnected);
    assert.deepEqual(manager.requests[0]?.lacks, ['nothing']);
    assert.deepEqual(manager.reports[0]?.gatewayAddresses, { t1: '10.255.0.2' });
  }));

test('node tables: the disk hangs → changes take effect, and a protection is confirmed once saved', () =>
  withBench(async (bench) => {
    const { manager, tables, clock } = bench;
    const confirmed = (): number | undefined => manager.reports.at(-1)?.applied.n1;
    await bench.until('opened', () => manager.streams.length === 1);
    const thaw = Promise.withResolvers<void>();
    bench.diskDelay = thaw.promise;
    try {
      manager.pushTables({ ...table, gateway: true });
      await bench.until('heard', () => tables.isConnected);
      const routeOptions = createRouteOptions({ allow: ['10.0.0.0/8'] });
      const services = [createTableService({ serviceId: 's1', routeOptions })];
      manager.pushTables({ ...table, gateway: true, version: 2, services });
      await settle();
      assert.equal(tables.table('n1')?.version, 2, 'only the first message waits');
      bench.version = 2;
      tables.reportChanged();
      await clock.advanceAsync(10_000);
      assert.equal(confirmed(), 1);
    } finally {
      thaw.resolve();
    }
    await bench.until('confirmed', () => confirmed() === 2);
    const saved = await loadTables(bench.disk.mount(), '/data/network/tables.json', nullLogger);
    assert.equal(saved.get('n1')?.version, 2);
  }));

test('node tables: another stream → tells the manager the known tables', () =>
  withBench(async (bench) => {
    const { manager, tables } = bench;
    await bench.until('opened', () => manager.streams.length === 1);
    assert.deepEqual(manager.requests[0]?.known, []);
    manager.pushTables(table);
    await bench.until('heard', () => tables.table('n1') !== undefined);
    tables.sessionChanged();
    await bench.until('opened again', () => manager.streams.length === 2);
    assert.deepEqual(manager.requests[1]?.known, ['n1']);
  }));

test('node tables: the gateway table → offered to a new leader only while it is recent', () =>
  withBench(async (bench) => {
    const { manager, tables, clock } = bench;
    await bench.until('opened', () => manager.streams.length === 1);
    manager.pushTables(table, { ...table, networkId: 'gw', gateway: true });
    await bench.until('heard', () => tables.isConnected);
    await clock.advanceAsync(40_000);
    assert.equal(tables.recentGatewayTable()?.networkId, 'gw');
    bench.leader = undefined;
    tables.sessionChanged();
    await bench.until('ended', () => !tables.isConnected);
    await clock.advanceAsync(20_000);
    assert.equal(tables.recentGatewayTable()?.networkId, 'gw');
    await clock.advanceAsync(20_000);
    assert.equal(tables.recentGatewayTable(), undefined);
  }));

test('node tables: many changes at once → one report; no difference → none', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.pushTables(table);
    await bench.until('reported', () => bench.manager.reports.length === 1);
    for (bench.version = 1; bench.version < 9; bench.version++) bench.tables.reportChanged();
    await bench.until('reported again', () => bench.manager.reports.length === 2);
    assert.deepEqual(bench.manager.reports[1]?.applied, { n1: 9 });
    bench.tables.reportChanged();
    await bench.clock.advanceAsync(1_000);
    assert.equal(bench.manager.reports.length, 2);
  }));

test('node tables: a report is refused → sent again', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.refusal = new ShoalError('unavailable', 'busy');
    bench.manager.pushTables(table);
    await bench.clock.advanceAsync(200);
    bench.manager.refusal = undefined;
    await bench.until('reported', () => bench.manager.reports.length === 1);
  }));

test('node tables: a gap → reopens the stream, and keeps the old table until then', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.pushTables(table);
    bench.manager.push({ changes: [next(5)] });
    await bench.until('opened again', () => bench.manager.streams.length === 2);
    assert.equal(bench.tables.table('n1')?.version, 1);
    bench.manager.pushTables({ ...table, version: 7 });
    bench.manager.push({ changes: [next(7)] });
    await bench.until('caught up', () => bench.tables.table('n1')?.version === 8);
  }));

test('node tables: another leader → the stream moves there; no session → no stream, tables stay', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.pushTables(table);
    await bench.until('heard', () => bench.tables.isConnected);
    bench.leader = 'm2:2377';
    bench.tables.sessionChanged();
    await bench.until('moved', () => bench.connected.length === 2);
    assert.deepEqual(bench.connected, ['m1:2377', 'm2:2377']);
    bench.leader = undefined;
    bench.tables.sessionChanged();
    await bench.clock.advanceAsync(5_000);
    assert.equal(bench.connected.length, 2);
    assert.equal(bench.tables.isConnected, false);
    assert.equal(bench.tables.table('n1')?.version, 1);
  }));

test('node tables: drained tasks → known until forgotten', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.push({ drained: ['t1'] });
    await bench.until('drained', () => bench.tables.isDrained('t1'));
    bench.tables.forgetDrained('t1');
    assert.equal(bench.tables.isDrained('t1'), false);
  }));

test('node tables: a drained task serves again → it is no longer drained', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.push({ drained: ['t1', 't2'] });
    await bench.until('drained', () => bench.tables.isDrained('t1'));
    const endpoints = [
      createTableEndpoint({ taskId: 't1', state: EndpointState.ENDPOINT_READY }),
      createTableEndpoint({ taskId: 't2', state: EndpointState.ENDPOINT_DRAINING }),
    ];
    bench.manager.pushTables({ ...table, endpoints });
    await bench.until('heard', () => bench.tables.table('n1') !== undefined);
    assert.equal(bench.tables.isDrained('t1'), false);
    assert.equal(bench.tables.isDrained('t2'), true);
  }));

test('node tables: restarted without managers → the same tables', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.pushTables(table);
    await bench.until('heard', () => bench.tables.table('n1') !== undefined);
    await bench.tables.stop();
    bench.leader = undefined;
    const again = bench.make();
    await again.start();
    assert.deepEqual(again.table('n1'), table);
    await again.stop();
  }));

test('node tables: killed before the tables are saved → restored from the journal', () =>
  withBench(async (bench) => {
    await bench.until('opened', () => bench.manager.streams.length === 1);
    bench.manager.pushTables(table);
    bench.manager.push({ changes: [next(1)] });
    await bench.until('heard', () => bench.tables.table('n1')?.version === 2);
    const files = await bench.disk.mount().list('/data/network');
    assert.deepEqual(files, ['tables.journal'], 'nothing is saved yet');
    bench.leader = undefined;
    const again = bench.make();
    await again.start();
    assert.equal(again.table('n1')?.version, 2);
    await again.stop();
    assert.deepEqual(await bench.disk.mount().list('/data/network'), ['tables.json']);
  }));

test('node tables: changes of a large table → only the journal grows, until it is as large', () =>
  withBench(async (bench) => {
    const { manager, tables, clock } = bench;
    const saved = async (): Promise<number | undefined> =>
      (await loadTables(bench.disk.mount(), '/data/network/tables.json', nullLogger)).get('n1')
        ?.version;
    const endpoints = Array.from({ length: 40 }, (_, at) =>
      createTableEndpoint({ taskId: `t${at}` }),
    );
    await bench.until('opened', () => manager.streams.length === 1);
    manager.pushTables({ ...table, endpoints });
    await bench.until('heard', () => tables.isConnected);
    await clock.advanceAsync(5_000);
    for (let version = 1; version <= 20; version++) {
      assert.equal(await saved(), 1);
      const setEndpoints = [createTableEndpoint({ taskId: 't0', slot: version })];
      manager.push({ changes: [{ ...next(version), setEndpoints }] });
      await bench.until('heard', () => tables.table('n1')?.version === version + 1);
      await clock.advanceAsync(5_000);
    }
    assert.equal(await saved(), 21);
    manager.push({ changes: [{ ...next(21), removedEndpoints: ['t1'] }] });
    await bench.until('heard', () => tables.table('n1')?.version === 22);
    await clock.advanceAsync(5_000);
    const expected = tables.table('n1');
    bench.disk.powerCut(seededRandom(2));
    bench.leader = undefined;
    const again = bench.make();
    await again.start();
    assert.deepEqual(again.table('n1'), expected, 'the journal survives a power cut');
    await again.stop();
  }));

test('node tables: a power cut right after a new protection → the node still has it', () =>
  withBench(async (bench) => {
    const { manager, tables } = bench;
    await bench.until('opened', () => manager.streams.length === 1);
    manager.pushTables(table);
    const setServices = [createTableService({ routeOptions: createRouteOptions({ limit: 1 }) })];
    manager.push({ changes: [{ ...next(1), setServices }] });
    await bench.until('heard', () => tables.table('n1')?.version === 2);
    bench.disk.powerCut(seededRandom(2));
    bench.leader = undefined;
    const again = bench.make();
    await again.start();
    await again.stop();
    assert.deepEqual(again.table('n1')?.services, setServices);
  }));

test('node tables: a task is not healthy after a reboot → no connections here, managers are told', () =>
  withBench(async (bench) => {
    const { manager, tables } = bench;
    await bench.until('opened', () => manager.streams.length === 1);
    const { ENDPOINT_READY, ENDPOINT_STARTING } = EndpointState;
    const endpoints = ['t1', 't2'].map((taskId) =>
      createTableEndpoint({ taskId, state: ENDPOINT_READY }),
    );
    manager.pushTables({ ...table, endpoints });
    await bench.until('reported', () => manager.reports.length === 1);
    const heard: (readonly string[])[] = [];
    tables.onChange((ids) => heard.push(ids));
    const states = () => tables.table('n1')?.endpoints.map(({ state }) => state);
    tables.setHealthy('t1', false);
    assert.deepEqual(states(), [ENDPOINT_STARTING, ENDPOINT_READY]);
    await bench.until('told', () => manager.reports.at(-1)?.unhealthyTasks[0] === 't1');
    tables.setHealthy('t1', true);
    assert.deepEqual(states(), [ENDPOINT_READY, ENDPOINT_READY]);
    await bench.until('told again', () => manager.reports.at(-1)?.unhealthyTasks.length === 0);
    tables.setHealthy('t2', true);
    assert.deepEqual(heard, [['n1'], ['n1']]);
  }));

test('node tables: a damaged file → set aside, and the node starts', async () => {
  const bench = new Bench();
  bench.disk.place('/data/network/tables.json', '{"version":1,"tab');
  await bench.tables.start();
  assert.deepEqual(bench.tables.tables(), []);
  assert.deepEqual(bench.disk.paths(), ['/data/network/tables.json.damaged']);
  await bench.tables.stop();
});
