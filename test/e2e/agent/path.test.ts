/**
 * A path between nodes with a smaller MTU than the links at its ends, against the real kernel.
 * Needs root and the programs ip, bridge and nft. The test removes everything that it creates.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { OpenProbe } from '#machine/network/mesh/prober';
import { createNetworkTable, createTableNode } from '#proto/gen/shoal';
import { waitFor } from '../support/wait.ts';
import { createHosts, Host, narrowPath, prefix, removeHosts, SharedTables } from './fake-hosts.ts';
import { probeFrom } from './probe-from.ts';

const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };
/** On a busy machine the first probes may be lost; the agent repeats them after half a minute. */
const deadlineMs = 75_000;
const gatewayId = 'gategategategategategateg';
const tables = new SharedTables();
/** The sizes of answered probes. */
const answered = new Set<number>();
const openProbe = probeFrom(`${prefix}-h1`);
const watched: OpenProbe = (address, onAnswer) => {
  let asked = 0;
  const socket = openProbe(address, () => {
    answered.add(asked);
    onAnswer();
  });
  const ask = (bytes = 0): void => {
    asked = bytes;
    socket.ask(bytes === 0 ? undefined : bytes);
  };
  return { ask, close: () => socket.close() };
};
/** Only the first host sends probes. */
const hosts = [
  new Host(1, tables, watched),
  new Host(2, tables, () => ({ ask: () => undefined, close: () => undefined })),
];
const [one, two] = hosts as [Host, Host];
/** The MTU of the hosts' links without the tunnel headers. */
const mtu = 1_450;
const pathMtu = 1_400;

before(async () => {
  if (!isRoot) return;
  await createHosts(hosts);
  const nodes = hosts.map(({ nodeId, address, number }) =>
    createTableNode({
      nodeId,
      hostname: nodeId,
      address,
      number,
      gatewaySubnet: `10.255.${number}.0/24`,
    }),
  );
  const subnets = ['10.255.0.0/16'];
  const head = { networkId: gatewayId, name: 'ingress', version: 1, vni: 4096, gateway: true };
  tables.set([createNetworkTable({ ...head, subnets, mtu, nodes })]);
  for (const host of hosts) await host.networks.start();
  await waitFor('both kernels have the table', deadlineMs, async () =>
    hosts.every(({ networks }) => networks.report().applied.get(gatewayId) === 1),
  );
});

after(async () => {
  if (!isRoot) return;
  for (const host of hosts) await host.networks.stop();
  await removeHosts();
});

async function verified(): Promise<string> {
  return (await one.networks.verify()).get(gatewayId) ?? '';
}

test(
  'path: smaller MTU than its ends → warning with the largest size that works',
  options,
  async () => {
    await narrowPath(two, pathMtu);
    const warning = (await one.networks.verifyForManager()).get(gatewayId) ?? '';
    const found = Number(/Packets to node2 larger than (\d+) bytes/.exec(warning)?.[1]);
    // The tunnel adds 50 bytes of headers; a bridge accepts 4 more bytes for a VLAN tag.
    assert.ok(found > pathMtu - 54 && found <= pathMtu - 46, warning);
    assert.match(await verified(), /larger than .* are lost on the way/);
  },
);

test('path: carries the full size → no warning', options, async () => {
  await narrowPath(two, 1_500);
  answered.clear();
  await one.restart();
  await waitFor('the full size is answered', deadlineMs, async () => answered.has(mtu));
  assert.equal(await verified(), '');
});
