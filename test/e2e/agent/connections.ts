/** Open connections while their task stops, or its node is cut off or lost. Uses the overlay fixture. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { gatewayAddress6Of } from '#model/network/gateway-ipv6';
import { EndpointState, type TableEndpoint } from '#proto/gen/shoal';
import {
  ask,
  askUdp,
  client,
  clientAddress,
  must,
  netnsDirectory,
  realKernel,
  serve,
  setCable,
} from './fake-hosts.ts';
import {
  address6,
  clientTask,
  namespaceOf,
  one,
  options,
  publish,
  sandboxOf,
  tables,
  two,
  until,
  vip,
  vip6,
  webs,
} from './overlay-fixture.ts';

const [local, remote] = webs;
const draining = { state: EndpointState.ENDPOINT_DRAINING };

/** Makes `remote` the only task of its service, and changes or removes its rows. */
function publishRemote(change: Partial<TableEndpoint> | 'removed'): Promise<void> {
  return publish((table) => ({
    ...table,
    endpoints: table.endpoints.flatMap((row) => {
      if (row.taskId !== remote.taskId) return { ...row, serviceId: '' };
      const addresses = table.gateway
        ? row.addresses.flatMap((v4) => [v4, gatewayAddress6Of(v4)])
        : row.addresses;
      return change === 'removed' ? [] : { ...row, addresses, ...change };
    }),
  }));
}

type Target = readonly [host: string, port: number, udp?: 'udp4'];

interface Clients {
  /** Waits until each connection has got an answer or an error, which must match. */
  expect(pattern: RegExp): Promise<void>;
  speak(): void;
}

async function connect(t: TestContext, netns: string, ...targets: Target[]): Promise<Clients> {
  const program = `for (const [host, port, udp] of ${JSON.stringify(targets)}) {
    const s = udp ? require('dgram').createSocket(udp) : new (require('net').Socket)();
    s.connect(port, host, () => udp && s.send('x'));
    for (const event of ['data', 'message', 'error'])
      s.on(event, (what) => console.log(host, String(what).trim()));
    process.stdin.on('data', () => (udp ? s.send('x') : s.write('hold')));
  }`;
  const child = spawn('nsenter', [`--net=${netnsDirectory}/${netns}`, 'node', '-e', program]);
  t.after(() => child.kill('SIGKILL'));
  const lines: string[] = [];
  createInterface(child.stdout).on('line', (line) => lines.push(line));
  const expect = async (pattern: RegExp): Promise<void> => {
    await until(
      `${pattern} from ${targets.join(' ')}`,
      () => lines.length >= targets.length,
      40_000,
    );
    for (const line of lines.splice(0)) assert.match(line, pattern);
  };
  await expect(/task/);
  return { expect, speak: () => child.stdin.write('x') };
}

/** Connects to `remote` by TCP in every way: from a container, from a node and from outside. */
async function connectAll(t: TestContext): Promise<Clients[]> {
  t.after(async () => {
    await setCut(false);
    await publish();
  });
  await publishRemote({});
  const inside = [vip, vip6, remote.address, address6(remote)].map((host): Target => [host, 80]);
  return Promise.all([
    connect(t, namespaceOf(clientTask), ...inside, [one.address, 8080]),
    connect(t, one.netns, ['127.0.0.1', 8080]),
    connect(t, client, [one.address, 8080], [one.address6, 8080]),
  ]);
}

async function setCut(isCut: boolean): Promise<void> {
  await setCable(two, !isCut);
  const isSilent = (): boolean => one.networks.report().silentNodes.includes(two.nodeId);
  await until(`node2 is silent: ${isCut}`, () => isSilent() === isCut, 30_000);
}

async function expectAnswers(all: readonly Clients[]): Promise<void> {
  for (const each of all) each.speak();
  for (const each of all) await each.expect(/task/);
}

/** Waits until the clients, which send nothing, are reset, and `local` has no client any more. */
async function expectResets(all: readonly Clients[]): Promise<void> {
  for (const each of all) await each.expect(/ECONNRESET/);
  await expectClients(namespaceOf(local), 0);
}

async function expectClients(netns: string, count: number, peer = /./): Promise<void> {
  const list = ['-N', netns, '-Htn', 'state', 'established', 'sport = :80'];
  const found = async (): Promise<string[]> =>
    (await must('ss', list)).split('\n').filter((line) => peer.test(line));
  await until(
    `the server has ${count} clients`,
    async () => (await found()).length === count,
    40_000,
  );
}

function connectFromRemote(t: TestContext): Promise<Clients> {
  return connect(t, namespaceOf(remote), [local.address, 80], [address6(local), 80]);
}

/** The nodes then challenge their servers, which ignore a further challenge for half a second. */
function reconnect(): void {
  for (const isConnected of [false, true]) {
    tables.isConnected = isConnected;
    tables.notify();
  }
}

export function openConnections(): void {
  test('last port removed → reset at both ends; outgoing ones stay', options, async (t) => {
    t.after((await serve(client, 'task outside', 80)).stop);
    t.after(() => publish());
    await publishRemote({});
    const incoming = await connect(t, client, [one.address, 8080], [two.address, 8080]);
    const outgoing = await connect(t, namespaceOf(remote), [clientAddress, 80]);
    reconnect();
    await publish((table) => (table.gateway ? { ...table, endpoints: [], services: [] } : table));
    await incoming.expect(/ECONNRESET/);
    await expectClients(namespaceOf(remote), 0);
    await expectAnswers([outgoing]);
  });

  test('no ready task → only new ones refused; task ends → idle ones reset', options, async (t) => {
    const tcp = await connectAll(t);
    const udp = await connect(
      t,
      namespaceOf(clientTask),
      [vip, 80, 'udp4'],
      [one.address, 8080, 'udp4'],
    );
    const outgoing = await connectFromRemote(t);
    const unhealthy = { state: EndpointState.ENDPOINT_STARTING };
    for (const change of [draining, unhealthy, { ...draining, isGivenUp: true }]) {
      await publishRemote(change);
      await expectAnswers([...tcp, udp, outgoing]);
    }
    assert.deepEqual(await ask(namespaceOf(clientTask), vip6, 80), ['ECONNREFUSED']);
    assert.deepEqual(await askUdp(namespaceOf(clientTask), vip, 80), ['ECONNREFUSED']);
    await publishRemote('removed');
    await expectResets(tcp);
  });

  test('node cut off → they last; its task given up → idle ones reset', options, async (t) => {
    const all = await connectAll(t);
    const outgoing = await connectFromRemote(t);
    await setCut(true);
    await publishRemote(draining);
    for (const each of all) each.speak();
    await setCut(false);
    for (const each of all) await each.expect(/still/);
    const addresses = [remote.address, address6(remote)];
    await realKernel.apply(sandboxOf(one), [{ kind: 'check-connections', addresses }]);
    await expectAnswers([...all, outgoing]);

    await setCut(true);
    await publishRemote({ ...draining, isGivenUp: true });
    await expectResets(all);
    assert.deepEqual(await ask(namespaceOf(clientTask), remote.address, 80), ['EHOSTUNREACH']);

    await setCut(false);
    await publishRemote({});
    const peers = [local.address, address6(local)];
    await realKernel.apply(sandboxOf(two), [{ kind: 'check-connections', addresses: peers }]);
    await outgoing.expect(/ECONNRESET/);
  });

  test('published port reset in a cut → its task learns that on return', options, async (t) => {
    const ports: Target[] = [
      [one.address, 8080],
      [one.address6, 8080],
    ];
    const inClient = ['netns', 'exec', client, 'nft'];
    t.after(() => publish());
    await publishRemote({});
    const lost = await connect(t, client, ...ports);
    await setCut(true);
    await publishRemote({ ...draining, isGivenUp: true });
    await lost.expect(/ECONNRESET/);
    // Minutes later the node has forgotten the connection, and the client's firewall has, too.
    await must('ip', ['netns', 'exec', `${one.prefix}gw`, 'conntrack', '--flush']);
    const firewall = 'chain input { type filter hook input priority 0; tcp sport 80 drop; }';
    await must('ip', [...inClient, `table inet firewall { ${firewall}; }`]);
    t.after(() => must('ip', [...inClient, 'delete table inet firewall']));
    await setCut(false);
    await publishRemote({});
    const kept = await connect(t, client, ...ports);
    reconnect();
    await expectClients(namespaceOf(remote), ports.length, /[.:]77\]?:/);
    await expectAnswers([kept]);
  });
}
