import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { ModelFloating } from '#machine/floating/testing/model-floating';
import { noAddresses } from '#machine/floating/types';
import { vrrpNodesMax } from '#model/edge/floating';
import { handicapOf } from '#model/node/fitness';
import { NetworkTable, TableFloating, TableNode, TableRoute, TableService } from '#proto/gen/shoal';
import { FloatingLoop } from './floating-loop.ts';
import { type FloatingPlan, type FloatingSituation, planFloating } from './floating-plan.ts';

const options = { nodeId: 'n1', dataRoot: '/data' };

function rowOf(number: number): TableFloating {
  return TableFloating.create({
    addresses: ['192.0.2.200'],
    routerId: 7,
    source: `192.0.2.${number}`,
  });
}

function tableOf(numbers: readonly number[]): NetworkTable {
  const nodes = numbers.map((number) =>
    TableNode.create({ nodeId: `n${number}`, number, floating: rowOf(number) }),
  );
  return NetworkTable.create({ gateway: true, nodes });
}

function planOf(change: Partial<FloatingSituation>, number = 1): FloatingPlan {
  const own = [
    { device: 'eth0', address: '10.0.0.1/8' },
    { device: 'eth1', address: `192.0.2.${number}/24` },
  ];
  return planFloating({
    ...{ nodeId: `n${number}`, table: tableOf([1, 2, 3]), row: rowOf(number), own, held: [] },
    ...{ hasKeepalived: true, isActive: true, isIsolated: false, expectsProxy: true, ...change },
  });
}

test('floating: any nodes → those that speak VRRP know exactly each other, and are equals', async () => {
  const swarms = fc.uniqueArray(fc.integer({ min: 1, max: 99 }), {
    minLength: 1,
    maxLength: 30,
    size: 'max',
  });
  const property = fc.property(swarms, (numbers) => {
    const plans = numbers.map((number) =>
      planOf({ table: tableOf(number % 2 ? numbers : numbers.toReversed()) }, number),
    );
    const all = plans.flatMap(({ desired }) => desired.vrrp ?? []);
    assert.equal(all.length, Math.min(numbers.length, vrrpNodesMax));
    for (const { source, peers, priority } of all) {
      assert.deepEqual([source, ...peers].sort(), all.map((one) => one.source).sort());
      assert.equal(priority, all[0]?.priority);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('floating: a node that cannot take part → it changes nothing, and says why', () => {
  const on = (address: string): Partial<FloatingSituation> => ({
    own: [{ device: 'eth0', address }],
  });
  const cases = [
    [on('10.0.0.1/8'), /no interface in the subnet of 192.0.2.200/],
    [on('192.0.2.200/24'), /already configured on eth0/],
    [{ hasKeepalived: false, packageManager: 'dnf' }, /dnf install keepalived/],
    // Its peers do not know its new address yet.
    [on('192.0.2.9/24'), /^$/],
  ] as const;
  for (const [change, problem] of cases) {
    const { desired, report } = planOf(change);
    assert.deepEqual([desired, report.canHold], [noAddresses, false]);
    assert.match(report.problem, problem);
  }
});

test('floating: no subnet for a further address → the node holds the others, as a last resort', () => {
  const { desired, report } = planOf({
    row: { ...rowOf(1), addresses: ['192.0.2.200', '2001:db8::1'] },
  });
  assert.deepEqual(desired.addresses, [{ device: 'eth1', address: '192.0.2.200/32' }]);
  assert.ok(Number(desired.vrrp?.priority) < Number(planOf({}).desired.vrrp?.priority));
  assert.match(report.problem, /2001:db8::1/);
});

test('floating: a boot without a leader → it waits, then takes part until it is dismissed', async (t) => {
  const [clock, floating] = [new FakeClock(), new ModelFloating()];
  floating.own = [{ device: 'eth0', address: '192.0.2.1/24' }];
  const saved = [tableOf([1, 2])];
  const tables = {
    tables: () => saved,
    onChange: () => () => undefined,
    isConnected: false,
    reportChanged: () => undefined,
  };
  const edge = { isDismissed: false, isUnfit: false };
  const deps = { clock, disk: new MemoryDisk().mount(), log: nullLogger, floating, tables, edge };
  const loop = new FloatingLoop(options, {
    ...deps,
    isSilent: () => false,
    onReport: () => undefined,
  });
  const isAppliedAfter = async (ms: number): Promise<boolean> => {
    await clock.advanceAsync(ms);
    return floating.applied !== noAddresses;
  };
  await loop.load();
  assert.equal(loop.report?.source, '192.0.2.1');
  loop.start();
  t.after(() => loop.stop());
  assert.equal(await isAppliedAfter(5_000), false);
  assert.equal(await isAppliedAfter(7_000), true);
  saved.pop();
  assert.equal(await isAppliedAfter(2_000), true, 'an unknown table is not an empty one');
  edge.isDismissed = true;
  assert.equal(await isAppliedAfter(2_000), false);
});

test("floating: the leader's verdicts → closed ports come last, even after a node that leaves", () => {
  const priorities = [
    { isPreferred: true },
    {},
    { handicap: handicapOf(['broken-link']) },
    { isLeaving: true },
    { handicap: handicapOf(['closed-ports']) },
  ].map((change) => Number(planOf({ row: { ...rowOf(1), ...change } }).desired.vrrp?.priority));
  assert.deepEqual(priorities, [254, 250, 245, 210, 190]);
});

test('floating: a node stands aside, and the leader is lost → it takes part again', async (t) => {
  const [clock, floating] = [new FakeClock(), new ModelFloating()];
  floating.own = [{ device: 'eth0', address: '192.0.2.1/24' }];
  const nodes = [TableNode.create({ nodeId: 'n1', floating: { ...rowOf(1), standsAside: true } })];
  const saved = [NetworkTable.create({ gateway: true, nodes })];
  const ignore = (): void => undefined;
  const tables = {
    tables: () => saved,
    onChange: () => ignore,
    isConnected: true,
    reportChanged: ignore,
  };
  const edge = { isDismissed: false, isUnfit: false };
  const deps = { clock, disk: new MemoryDisk().mount(), log: nullLogger, floating, tables, edge };
  const loop = new FloatingLoop(options, { ...deps, isSilent: () => false, onReport: ignore });
  loop.start();
  t.after(() => loop.stop());
  await clock.advanceAsync(30_000);
  tables.isConnected = false;
  await clock.advanceAsync(10_000);
  assert.equal(floating.applied, noAddresses);
  await clock.advanceAsync(10_000);
  assert.equal(floating.applied.vrrp?.priority, 250);
});

test('floating: the first route → the check begins once the proxy has had time to start', async (t) => {
  const [clock, floating] = [new FakeClock(), new ModelFloating()];
  floating.own = [{ device: 'eth0', address: '192.0.2.1/24' }];
  let table = tableOf([1]);
  const ignore = (): void => undefined;
  const tables = {
    tables: () => [table],
    onChange: () => ignore,
    isConnected: true,
    reportChanged: ignore,
  };
  const edge = { isDismissed: false, isUnfit: false };
  const deps = { clock, disk: new MemoryDisk().mount(), log: nullLogger, floating, tables, edge };
  const loop = new FloatingLoop(options, { ...deps, isSilent: () => false, onReport: ignore });
  loop.start();
  t.after(() => loop.stop());
  await clock.advanceAsync(30_000);
  table = { ...table, services: [TableService.create({ routes: [TableRoute.create()] })] };
  const checks = [];
  for (let look = 0; look < 2; look++) {
    await clock.advanceAsync(6_000);
    checks.push(floating.applied?.vrrp?.check);
  }
  assert.deepEqual(checks, ['none', 'passes']);
});

test('floating: a peer is removed → it is outbid, also after a reboot, until it takes part again', async (t) => {
  const [clock, disk, floating] = [new FakeClock(), new MemoryDisk().mount(), new ModelFloating()];
  await disk.makeDirectory('/data/worker', 0o700);
  floating.own = [{ device: 'eth0', address: '192.0.2.1/24' }];
  let table = tableOf([1, 2, 3]);
  const ignore = (): void => undefined;
  const tables = {
    tables: () => [table],
    onChange: () => ignore,
    isConnected: true,
    reportChanged: ignore,
  };
  const edge = { isDismissed: false, isUnfit: false };
  const deps = { clock, disk, log: nullLogger, floating, tables, edge };
  const boot = async (): Promise<FloatingLoop> => {
    const loop = new FloatingLoop(options, { ...deps, isSilent: () => false, onReport: ignore });
    await loop.load();
    loop.start();
    t.after(() => loop.stop());
    return loop;
  };
  const outbidIn = async (seconds: number): Promise<string[]> => {
    floating.outbidden.length = 0;
    for (let second = 0; second < seconds; second++) await clock.advanceAsync(1_000);
    return [...new Set(floating.outbidden)];
  };
  const first = await boot();
  assert.deepEqual(await outbidIn(5), []);
  table = tableOf([1, 2]);
  for (const seconds of [1, 1, 60, 10]) assert.deepEqual(await outbidIn(seconds), ['192.0.2.3']);
  await first.stop();
  table = tableOf([1]);
  await boot();
  assert.deepEqual(await outbidIn(2), ['192.0.2.2', '192.0.2.3']);
  table = tableOf([1, 2, 3]);
  assert.deepEqual(await outbidIn(20), []);
});
