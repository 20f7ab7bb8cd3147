import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { createNetworkTable, createTableNode } from '#proto/gen/shoal';
import {
  answerMs,
  PathProber,
  type PathTarget,
  pathPeriodMs,
  pathTargets,
  silentPeriodMs,
} from './path-prober.ts';
import { PathSearch, packetBytesMin, triesMax } from './path-search.ts';

test('path search: any path → its size, to within four bytes', async () => {
  const sizes = fc.integer({ min: packetBytesMin, max: 9_000 });
  await fc.assert(
    fc.property(sizes, sizes, fc.array(fc.boolean()), (desired, carried, mishaps) => {
      const search = new PathSearch(desired);
      let inRow = 0;
      for (let step = 0; step < 100; step++) {
        const { verdict } = search;
        if (verdict.kind !== 'ask') break;
        // Lose some packets by accident, but fewer in a row than count as lost.
        const isMishap = mishaps[step] === true && inRow + 1 < triesMax;
        inRow = isMishap ? inRow + 1 : 0;
        search.record(!isMishap && verdict.bytes <= carried);
      }
      const { verdict } = search;
      if (carried >= desired) assert.deepEqual(verdict, { kind: 'whole' });
      else {
        assert.equal(verdict.kind, 'narrow');
        const found = verdict.kind === 'narrow' ? verdict.bytes : 0;
        assert.ok(found <= carried && carried - found < 4, `${found} of ${carried}`);
      }
    }),
  );
});

test('path search: the full size is lost by accident → tried again, and the path is whole', () => {
  const search = new PathSearch(1_450);
  let mishaps = triesMax;
  for (let { verdict } = search; verdict.kind === 'ask'; { verdict } = search) {
    search.record(verdict.bytes < 1_450 || mishaps-- <= 0);
  }
  assert.deepEqual(search.verdict, { kind: 'whole' });
});

test('path search: the link is down for any part of the search → never narrow', () => {
  const packetsMax = 40;
  for (let from = 0; from < packetsMax; from++) {
    for (let to = from; to <= packetsMax; to++) {
      const search = new PathSearch(1_450);
      for (let at = 0; search.verdict.kind === 'ask'; at++) search.record(at < from || at >= to);
      assert.notEqual(search.verdict.kind, 'narrow', `packets ${from} to ${to} are lost`);
    }
  }
});

test('path search: small packets lost, too → silent', () => {
  const search = new PathSearch(1_450);
  for (let count = 0; count < triesMax; count++) search.record(false);
  assert.deepEqual(search.verdict, { kind: 'silent' });
});

function bench() {
  const clock = new FakeClock();
  /** The largest packet that arrives, by address; other addresses do not answer. */
  const carried = new Map<string, number>();
  const open = new Set<string>();
  const asked: string[] = [];
  let changes = 0;
  const prober = new PathProber({
    clock,
    open: (address, onAnswer) => {
      open.add(address);
      return {
        ask: (bytes = 0) => {
          asked.push(`${address} ${bytes}`);
          if (bytes <= (carried.get(address) ?? 0)) onAnswer();
        },
        close: () => open.delete(address),
      };
    },
    onChange: () => changes++,
  });
  const at = (hostname: string, address: string, bytes = 1_450): [string, PathTarget] => [
    `id-${hostname}`,
    { hostname, address, packetBytes: bytes },
  ];
  return { clock, carried, open, asked, prober, at, changes: () => changes };
}

test('path prober: path loses large packets → warning with the size that works, until it is fixed', () => {
  const { clock, carried, open, asked, prober, at, changes } = bench();
  carried.set('b', 1_450).set('c', 1_380);
  prober.setTargets(new Map([at('w1', 'b'), at('w2', 'c')]));
  prober.start();
  clock.advance(answerMs * triesMax * 20);
  assert.deepEqual(asked.slice(0, 2), ['b 576', 'b 1450']);
  assert.equal(prober.warnings.length, 1);
  assert.match(prober.warnings[0] ?? '', /Packets to w2 larger than 13\d\d bytes.*up to 1450/);
  const ofOverlay = (mtu: number, nodeId: string): number =>
    prober.warningsFor({ mtu, nodes: [createTableNode({ nodeId: `id-${nodeId}` })] }).length;
  assert.deepEqual(
    [ofOverlay(1_450, 'w2'), ofOverlay(1_300, 'w2'), ofOverlay(1_450, 'w1')],
    [1, 0, 0],
  );
  assert.equal(changes(), 1);
  assert.equal(open.size, 0);
  carried.set('c', 1_500);
  clock.advance(pathPeriodMs);
  assert.deepEqual(prober.warnings, []);
  assert.equal(changes(), 2);
  prober.stop();
  assert.equal(clock.pendingCount, 0);
});

test('path prober: asked to measure → twenty narrowed paths are found within six seconds', async () => {
  const { clock, carried, prober, at } = bench();
  const names = Array.from({ length: 20 }, (_, number) => `w${number}`);
  for (const name of names) carried.set(name, 1_450);
  prober.setTargets(new Map(names.map((name) => at(name, name))));
  prober.start();
  await prober.measureAll();
  assert.deepEqual(prober.warnings, []);
  for (const name of names) carried.set(name, 600);
  const measured = prober.measureAll();
  assert.equal(prober.pendingCount, names.length);
  clock.advance(5_500);
  assert.deepEqual([prober.warnings.length, prober.pendingCount], [names.length, 0]);
  await measured;
  prober.stop();
  assert.equal(clock.pendingCount, 0);
});

test('path prober: node does not answer → probed again soon, no warning', () => {
  const { clock, carried, asked, prober, at } = bench();
  prober.start();
  prober.setTargets(new Map([at('w1', 'b')]));
  clock.advance(answerMs * triesMax);
  assert.equal(asked.length, triesMax);
  assert.deepEqual(prober.warnings, []);
  carried.set('b', 1_400);
  clock.advance(silentPeriodMs + answerMs * triesMax * 20);
  assert.match(prober.warnings[0] ?? '', /w1/);
  prober.setTargets(new Map());
  assert.deepEqual(prober.warnings, []);
  prober.stop();
});

test('path prober: one node stays down → the other paths are still probed', () => {
  const { clock, carried, prober, at } = bench();
  carried.set('c', 1_380);
  prober.setTargets(new Map([at('w1', 'b'), at('w2', 'c')]));
  prober.start();
  clock.advance(answerMs * triesMax * 20);
  assert.match(prober.warnings[0] ?? '', /w2/);
  carried.set('c', 1_500);
  clock.advance(pathPeriodMs);
  assert.deepEqual(prober.warnings, []);
  carried.set('c', 1_380);
  clock.advance(pathPeriodMs + answerMs * triesMax * 20);
  assert.match(prober.warnings[0] ?? '', /w2/);
  prober.stop();
});

test('path prober: stopped during a search → no socket or timer left', () => {
  const { clock, open, prober, at } = bench();
  prober.setTargets(new Map([at('w1', 'b')]));
  prober.start();
  assert.equal(open.size, 1);
  prober.stop();
  assert.equal(open.size + clock.pendingCount, 0);
});

test('path prober: targets → all other nodes of the gateway network, with its MTU', () => {
  const node = (nodeId: string, number: number) =>
    createTableNode({
      nodeId,
      hostname: `host-${nodeId}`,
      address: `192.0.2.${number}`,
      gatewaySubnet: `10.255.${number}.0/24`,
    });
  const nodes = [node('a', 1), node('b', 2), { ...node('c', 3), gatewaySubnet: '' }];
  const table = createNetworkTable({ gateway: true, mtu: 1_450, nodes });
  const target = { address: '10.255.2.1', hostname: 'host-b', packetBytes: 1_450 };
  assert.deepEqual(pathTargets([table], 'a'), new Map([['b', target]]));
  assert.deepEqual(pathTargets([], 'a'), new Map());
});
