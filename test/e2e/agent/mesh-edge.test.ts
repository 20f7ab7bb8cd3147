/** The paths from a node to routed tasks on a real kernel, with and without WireGuard. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { runCommand } from '#lib/process/command';
import { anyProgram } from '#lib/process/testing/any-program';
import { systemRandom } from '#lib/random';
import { WireguardKey } from '#machine/network/wireguard/key';
import { createNetworkTable, createTableEndpoint, createTableNode } from '#proto/gen/shoal';
import { waitFor } from '../support/wait.ts';
import {
  createHosts,
  Host,
  ipIn,
  must,
  netnsDirectory,
  prefix,
  removeHosts,
  type Service,
  SharedTables,
  serve,
} from './fake-hosts.ts';
import { probeFrom } from './probe-from.ts';

const hasWireguard = (await runCommand('wireguard-go', ['--version'], '')).code === 0;
const canRun = process.getuid?.() === 0 && hasWireguard;
const options = { skip: canRun ? false : 'needs root and wireguard-go', timeout: 90_000 };

const tables = new SharedTables();
const hosts = [1, 2].map((number) => {
  const key = WireguardKey.generate(systemRandom);
  return new Host(number, tables, probeFrom(`${prefix}-h${number}`), true, key);
});
const [edge, far] = hosts as [Host, Host];
const [task, bystander] = ['a'.repeat(64), 'b'.repeat(64)];
let server: Service | undefined;
let version = 0;

const addressOfTask = (): string => far.networks.find(task)?.address.v4 ?? '';

/** The edge is on no network of the task. Resolves to its path, once both nodes have the table. */
async function publish(isEncrypted: boolean | undefined) {
  const nodes = hosts.map(({ nodeId, address, number, key }) =>
    createTableNode({
      nodeId,
      hostname: nodeId,
      address,
      number,
      gatewaySubnet: `10.255.${number}.0/24`,
      wireguardKey: key?.publicKey ?? '',
      isEdge: true,
    }),
  );
  const row = { taskId: 'web', serviceId: 'web', nodeId: far.nodeId, addresses: [addressOfTask()] };
  const endpoint = createTableEndpoint({ ...row, isEncrypted: isEncrypted ?? false });
  const head = { version: ++version, mtu: 1370, nodes };
  const gateway = { networkId: 'gateway', gateway: true, vni: 4096, subnets: ['10.255.0.0/16'] };
  const secret = { networkId: 'secret', encrypted: true, vni: 4097, nodes: nodes.slice(1) };
  tables.set([
    createNetworkTable({
      ...head,
      ...gateway,
      endpoints: isEncrypted === undefined ? [] : [endpoint],
    }),
    createNetworkTable({ ...head, ...secret }),
  ]);
  await waitFor('both nodes have the table', 20_000, async () =>
    hosts.every(({ networks }) => networks.edge.table?.version === version),
  );
  return edge.networks.edge.pathTo(endpoint);
}

/** The first line from the task, or the reason for none. */
async function connect(netns: string, localAddress?: string, waitMs = 8_000): Promise<string> {
  const program = `
    const end = (text) => { console.log(String(text).trim()); process.exit(); };
    setTimeout(end, ${waitMs}, 'timeout');
    require('net').connect(${JSON.stringify({ host: addressOfTask(), port: 80, localAddress })})
      .on('data', end).on('error', (e) => end(e.code));`;
  return (
    await must('nsenter', [`--net=${netnsDirectory}/${netns}`, 'node', '-e', program])
  ).trim();
}

/** How many TCP segments leave the nodes during `work`, bare or in the plain tunnel. */
async function clearSegments(work: () => Promise<void>): Promise<number> {
  // The protocol of the inner packet follows the headers of UDP, VXLAN and Ethernet.
  const table = `table ip spy
    delete table ip spy
    table ip spy { chain out { type filter hook postrouting priority 300;
      oifname eth0 meta l4proto tcp counter
      oifname eth0 udp dport 4789 @th,312,8 6 counter
    }; }\n`;
  for (const { run } of hosts) assert.equal((await run('nft', ['-f', '-'], table)).stderr, '');
  await work();
  let count = 0;
  for (const { run } of hosts) {
    const { stdout } = await run('nft', ['list', 'table', 'ip', 'spy'], '');
    for (const [, packets] of stdout.matchAll(/packets (\d+)/g)) count += Number(packets);
  }
  return count;
}

before(async () => {
  if (!canRun) return;
  await createHosts(hosts);
  for (const host of hosts) {
    await host.run(anyProgram('sysctl'), ['-w', 'net.ipv4.conf.all.rp_filter=1'], '');
    await ipIn(host.netns, 'route add default via 192.0.2.77');
    await host.networks.start();
  }
  await publish(undefined);
  const own = { kind: 'own', networks: [] } as const;
  await far.networks.attach(task, { ...own, taskId: 'web', isInternal: true });
  await edge.networks.attach(bystander, { ...own, taskId: 'other', isInternal: false });
  await edge.networks.retain([bystander]);
  server = await serve(far.container(task), 'web', 80);
});

after(async () => {
  if (!canRun) return;
  await server?.stop();
  for (const { networks } of hosts) {
    await networks.stop();
    await networks.clear();
  }
  await removeHosts();
});

test('edge: a task of a plain, internal network → reached in the tunnel', options, async () => {
  assert.deepEqual(await publish(false), { address: addressOfTask(), source: '' });
  const reach = async () => assert.equal(await connect(edge.netns), 'web 10.255.1.1');
  assert.ok((await clearSegments(reach)) > 0);
});

test('edge: a task of an encrypted network → reached through WireGuard only', options, async () => {
  assert.deepEqual(await publish(true), { address: addressOfTask(), source: '169.254.2.1' });
  const reach = async () =>
    assert.equal(await connect(edge.netns, '169.254.2.1'), 'web 169.254.2.1');
  assert.equal(await clearSegments(reach), 0);
  assert.equal(await connect(edge.container(bystander)), 'ECONNREFUSED');
  for (const { networks } of hosts)
    assert.deepEqual([...(await networks.verify()).values()].filter(Boolean), []);
  assert.deepEqual(edge.networks.warnings, []);
});

test('edge: the routing rule is deleted → nothing is sent until the repair', options, async () => {
  await ipIn(edge.netns, 'rule delete pref 76');
  const fail = async () => assert.equal(await connect(edge.netns, '169.254.2.1', 300), 'timeout');
  assert.equal(await clearSegments(fail), 0);
  await edge.networks.verify();
  assert.equal(await connect(edge.netns, '169.254.2.1'), 'web 169.254.2.1');
});

test(
  'edge: a connection outlasts its route → neither end sends in the clear',
  options,
  async () => {
    const run = (netns: string, program: string) =>
      spawn('nsenter', [`--net=${netnsDirectory}/${netns}`, 'node', '-e', program]);
    const talk = `(s) => { s.on('error', () => {}); setInterval(() => s.write('x'), 5); }`;
    const listen = `require('net').createServer(${talk}).listen(81, () => console.log('up'))`;
    const signal = AbortSignal.timeout(20_000);
    const children = [run(far.container(task), listen)];
    try {
      await once(children[0]?.stdout ?? assert.fail(), 'data', { signal });
      const target = JSON.stringify({
        host: addressOfTask(),
        port: 81,
        localAddress: '169.254.2.1',
      });
      const dial = `(${talk})(require('net').connect(${target}).once('data', () => console.log('up')))`;
      children.push(run(edge.netns, dial));
      await once(children[1]?.stdout ?? assert.fail(), 'data', { signal });
      const count = await clearSegments(async () => {
        await publish(undefined);
        // Both ends repeat their segments meanwhile.
        assert.equal(await connect(edge.netns, '169.254.2.1'), 'EADDRNOTAVAIL');
        for (const { networks } of hosts) await networks.verify();
      });
      assert.equal(count, 0);
    } finally {
      for (const child of children) child.kill('SIGKILL');
    }
  },
);
