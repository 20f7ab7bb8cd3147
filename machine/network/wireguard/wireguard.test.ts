import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { NetworkTable } from '#proto/gen/shoal';
import { createNetworkTable, createTableNode } from '#proto/gen/shoal';
import { NetworkExecutor } from '../executor.ts';
import { RepairSchedule } from '../repair-schedule.ts';
import { WireguardKey } from './key.ts';
import { wireguardNumberMax, wireguardTable } from './numbers.ts';
import type { WireguardMode } from './probe.ts';
import { FakeNode } from './testing/fake-node.ts';
import { NodeWireguard } from './wireguard.ts';

const link = 'shoal-wg';
const keys = {
  a: WireguardKey.generate(seededRandom(1)),
  b: WireguardKey.generate(seededRandom(2)),
  c: WireguardKey.generate(seededRandom(3)),
};

function tableOf(...names: readonly ('a' | 'b' | 'c')[]): NetworkTable {
  return createNetworkTable({
    networkId: 'n1',
    name: 'secret',
    encrypted: true,
    nodes: names.map((name, index) =>
      createTableNode({
        nodeId: name,
        hostname: `host-${name}`,
        number: index + 1,
        address: `192.0.2.${index + 1}`,
        wireguardKey: keys[name].publicKey,
      }),
    ),
  });
}

function bench(mode: WireguardMode = { kind: 'kernel' }, own: 'a' | 'b' = 'a') {
  const node = new FakeNode(link, keys[own].publicKey);
  const clock = new FakeClock();
  const state = {
    tables: [tableOf('a', 'b')] as readonly NetworkTable[],
    handshakes: [] as string[],
    answering: [] as string[],
    wakes: 0,
    connections: '',
  };
  const wireguard = new NodeWireguard(
    own,
    {
      mode,
      key: mode.kind === 'none' ? undefined : keys[own],
      link,
      underlayMtuBytes: 1500,
      pidFile: '/nowhere/wireguard.pid',
    },
    {
      disk: new MemoryDisk().mount(),
      repairs: new RepairSchedule({ clock, random: seededRandom(1), log: nullLogger }),
      run: node.run,
      readProcNet: async () => state.connections,
      startDetached: async () => assert.fail('the kernel needs no program'),
      executor: new NetworkExecutor(node),
      kernel: node.kernel,
      tables: {
        table: (id) => state.tables.find(({ networkId }) => networkId === id),
        tables: () => state.tables,
        onChange: () => () => undefined,
      },
      openProbe: (address, onAnswer, _, refusal) => {
        if (refusal === undefined) state.handshakes.push(address);
        return {
          ask: () => state.answering.includes(address) && onAnswer(),
          close: () => undefined,
        };
      },
      wake: () => state.wakes++,
      clock,
      random: seededRandom(1),
      log: nullLogger,
    },
  );
  return { node, state, wireguard, clock };
}

test('wireguard: node claims a peer’s key → the peer stays, also after a restart', async () => {
  const { node, state, wireguard } = bench();
  state.tables = [tableOf('a', 'b', 'c')];
  await wireguard.change();
  const [table] = state.tables;
  const nodes = (table?.nodes ?? []).map((each) =>
    each.nodeId === 'b' ? { ...each, wireguardKey: keys.c.publicKey } : each,
  );
  const stolen = table === undefined ? [] : [{ ...table, nodes }];
  const allowed = () => node.device?.peers.get(keys.c.publicKey)?.allowed;
  state.tables = stolen;
  await wireguard.change();
  assert.equal(allowed(), '169.254.2.3/32');
  const restarted = bench();
  restarted.node.makeLink();
  restarted.node.device = node.device;
  restarted.state.tables = stolen;
  await restarted.wireguard.change();
  assert.equal(restarted.node.device?.peers.get(keys.c.publicKey)?.allowed, '169.254.2.3/32');
});

test('wireguard: another program has its port → an error that names it, until it is free', async () => {
  const { node, state, wireguard } = bench();
  state.connections = 'header\n 1: 00000000:CA6D 00000000:0000 07 0:0 0:0 0 0 0 0';
  await assert.rejects(wireguard.change(), /port 51821\/udp is taken by/);
  assert.equal(node.own.state.links.has(link), false);
  state.connections = '';
  await wireguard.change();
  assert.equal(node.device?.port, '51821');
});

test('wireguard: encrypted network → rules, then interface, configuration and routes', async () => {
  const { node, state, wireguard } = bench();
  await wireguard.change();
  assert.deepEqual(node.changes, [
    'rules',
    'link delete',
    'link add',
    'configuration',
    'link set',
    'link set',
    'address replace',
    'route replace',
  ]);
  assert.equal(await wireguard.verify(), '');
  assert.deepEqual(state.handshakes, ['169.254.2.2']);
  assert.ok(!node.arguments.join('\n').includes(keys.a.reveal()), 'no argument has the key');
  node.changes.length = 0;
  await wireguard.ready(tableOf('a', 'b'));
  assert.deepEqual(node.changes, [], 'nothing is left to do');
});

test('wireguard: two new peers → one starts the handshake, the other tries later', async () => {
  const { state, wireguard, clock } = bench({ kind: 'kernel' }, 'b');
  state.tables = [tableOf('a', 'b', 'c')];
  await wireguard.change();
  assert.deepEqual(state.handshakes, ['169.254.2.3']);
  clock.advance(500);
  assert.deepEqual(state.handshakes, ['169.254.2.3', '169.254.2.1']);
});

test('wireguard: nodes join and leave → peers and routes follow, handshakes only with new ones', async () => {
  const { node, state, wireguard } = bench();
  await wireguard.change();
  state.tables = [tableOf('a', 'b', 'c')];
  await wireguard.change();
  assert.deepEqual(state.handshakes, ['169.254.2.2', '169.254.2.3']);
  assert.equal(await wireguard.verify(), '');
  state.tables = [tableOf('a')];
  await wireguard.change();
  assert.equal(node.device?.peers.size, 0);
  assert.deepEqual([...node.own.state.routes], []);
  assert.equal(await wireguard.verify(), '');
});

test('wireguard: changed by hand → reported and repaired; new handshakes where keys were lost', async () => {
  const { node, state, wireguard } = bench();
  await wireguard.change();
  node.own.apply({
    kind: 'change-tables',
    changes: [{ kind: 'delete-table', table: { family: 'inet', name: wireguardTable } }],
  });
  node.own.state = { ...node.own.state, routes: new Map() };
  assert.equal(
    await wireguard.verify(),
    `repaired: missing nft table inet shoal_wg\nrepaired: missing route 169.254.2.2 dev ${link}`,
  );
  assert.equal(await wireguard.verify(), '');
  assert.deepEqual(state.handshakes, ['169.254.2.2'], 'the peer kept its keys');
  node.device?.peers.clear();
  assert.equal(await wireguard.verify(), 'repaired: missing WireGuard peer host-b');
  assert.equal(state.handshakes.length, 2);
  node.loseLink();
  assert.equal(await wireguard.verify(), `repaired: missing link ${link}`);
  assert.equal(await wireguard.verify(), '');
  assert.equal(state.handshakes.length, 3);
});

test('wireguard: interface of an earlier run → kept without new handshakes; other key → with them', async () => {
  const { node, state, wireguard } = bench();
  node.makeLink();
  await wireguard.change();
  assert.equal(state.handshakes.length, 1, 'it had no key');
  assert.ok(!node.changes.includes('link add'));
  const next = bench();
  next.node.own.state = node.own.state;
  next.node.device = node.device;
  await next.wireguard.change();
  assert.deepEqual(next.state.handshakes, []);
});

test('wireguard: no encrypted network left → removed after retain, rules last', async () => {
  const { node, state, wireguard } = bench();
  await wireguard.change();
  state.tables = [];
  assert.equal(wireguard.isNeeded, false);
  await wireguard.change();
  assert.ok(node.device !== undefined, 'containers of an earlier run may need it');
  node.changes.length = 0;
  await wireguard.retain();
  assert.deepEqual(node.changes, ['link delete', 'no rules']);
  await wireguard.change();
  assert.equal(node.changes.length, 2, 'it is removed once');
  state.tables = [tableOf('a', 'b')];
  await wireguard.change();
  assert.equal(await wireguard.verify(), '');
});

test('wireguard: configuration refused → error with the reason; works when repeated', async () => {
  const { node, wireguard } = bench();
  node.complaint = 'Invalid argument';
  await assert.rejects(wireguard.change(), /refuses its configuration: Invalid argument/);
  node.complaint = undefined;
  await wireguard.change();
  assert.equal(await wireguard.verify(), '');
});

test('wireguard: node cannot encrypt → error with the reason, nothing created', async () => {
  const { node, wireguard } = bench({ kind: 'none', reason: 'no module, no program' });
  await wireguard.change();
  await assert.rejects(
    wireguard.ready(tableOf('a', 'b')),
    /secret is encrypted, and node a has no WireGuard: no module, no program; nothing of it/,
  );
  assert.deepEqual(node.changes, []);
  assert.equal(await wireguard.verify(), '');
  const { wireguard: far } = bench();
  const [own, ...others] = tableOf('a', 'b').nodes;
  assert.ok(own !== undefined);
  const table = { ...tableOf(), nodes: [{ ...own, number: wireguardNumberMax + 1 }, ...others] };
  await assert.rejects(far.ready(table), /has number 42752, and only 42751 nodes can encrypt/);
});

function gatewayOf(isEncrypted: boolean, ...names: readonly ('a' | 'b' | 'c')[]): NetworkTable {
  const table = tableOf(...names);
  const nodes = table.nodes.map((row) => ({ ...row, isEncrypted }));
  return { ...table, nodes, encrypted: false, gateway: true };
}

for (const isAdopted of [true, false]) {
  test(`wireguard: a trial, ${isAdopted ? 'then' : 'but no'} encryption → names the silent nodes; the interface ${isAdopted ? 'stays' : 'goes'}`, async () => {
    const { node, state, wireguard, clock } = bench();
    state.tables = [gatewayOf(false, 'a', 'b', 'c')];
    state.answering = ['169.254.2.2'];
    await wireguard.retain();
    assert.deepEqual([await wireguard.silentPeers(), node.device], [[], undefined]);
    await wireguard.beginTrial();
    const silent = wireguard.silentPeers();
    await clock.advanceAsync(10_000);
    assert.deepEqual(
      (await silent).map(({ nodeId }) => nodeId),
      ['c'],
    );
    node.changes.length = 0;
    state.tables = [gatewayOf(isAdopted, 'a', 'b', 'c')];
    await clock.advanceAsync(60_000);
    assert.equal(state.wakes, 1);
    await wireguard.change();
    assert.deepEqual(node.changes, isAdopted ? [] : ['link delete', 'no rules']);
  });
}

test('wireguard: machines have joined again → their former rows are not silent nodes', async () => {
  const { state, wireguard, clock } = bench();
  const table = gatewayOf(true, 'a', 'b', 'c');
  const former = table.nodes.map((row) => {
    return { ...row, nodeId: `former ${row.nodeId}`, number: row.number + 10, wireguardKey: '' };
  });
  state.tables = [{ ...table, nodes: [...table.nodes, ...former] }];
  state.answering = ['169.254.2.2'];
  await wireguard.change();
  const silent = wireguard.silentPeers();
  await clock.advanceAsync(10_000);
  assert.deepEqual(
    (await silent).map(({ nodeId }) => nodeId),
    ['c', 'former c'],
  );
});

test('wireguard: node cannot encrypt → a warning only while it has public paths, and no trial', async () => {
  const { state, wireguard } = bench({ kind: 'none', reason: 'no module' });
  await assert.rejects(wireguard.beginTrial(), /has no WireGuard: no module/);
  const codesWith = (table: NetworkTable): string[] => {
    state.tables = [table];
    return wireguard.warnings.map(({ code }) => code);
  };
  assert.deepEqual(codesWith(gatewayOf(true, 'a')), []);
  assert.deepEqual(codesWith(gatewayOf(false, 'a', 'b')), []);
  assert.deepEqual(codesWith(gatewayOf(true, 'a', 'b')), ['closed-paths']);
});

test("wireguard: the machine has a connection to a peer's address → no interface, and says why", async () => {
  const { state, node, wireguard } = bench();
  state.connections = '0: 0500000A:C350 0202FEA9:0CBC 01 00000000:00000000 00:00000000 00000000';
  await assert.rejects(wireguard.change());
  assert.match(wireguard.problem, /could not set up WireGuard: .* would take 169\.254\.2\.2,/);
  assert.equal(node.device, undefined);
});
