import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  type NetworkTable,
  type TableNode,
} from '#proto/gen/shoal';
import { desiredMesh, tunnelSenders } from '../mesh/desired.ts';
import { desiredOverlay } from '../overlay/desired.ts';
import { keepNoLink } from '../sandbox/difference.ts';
import { tunnelAddress, tunnelHardware } from '../sandbox/numbers.ts';
import type { SandboxState } from '../sandbox/state.ts';
import { planChanges } from '../sandbox/testing/plans.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import { desiredWireguard } from './desired.ts';
import { WireguardKey } from './key.ts';
import { wireguardAddress, wireguardNumberMax } from './numbers.ts';

const none: ReadonlySet<string> = new Set();
const prefixes = ['10.77.0.', 'fd77::', '203.0.113.', '2001:db8::'];
const isPublic = ({ address }: TableNode): boolean => address.startsWith('20');

const swarms = fc
  .array(
    fc.record({
      prefix: fc.constantFrom(...prefixes),
      hasKey: fc.boolean(),
      firstNumber: fc.constantFrom(1, 1, 1, wireguardNumberMax),
    }),
    { minLength: 1, maxLength: 5 },
  )
  .map((machines) =>
    machines.map(({ prefix, hasKey, firstNumber }, at) => {
      const row = createTableNode({
        nodeId: `n${at}`,
        number: firstNumber + at,
        address: `${prefix}${at + 1}`,
        gatewaySubnet: `10.240.${2 * at}.0/23`,
        wireguardKey: hasKey ? WireguardKey.generate(seededRandom(at + 1)).publicKey : '',
      });
      return { ...row, isEncrypted: isPublic(row) };
    }),
  );

function tablesOf(nodes: readonly TableNode[]): Record<'gateway' | 'overlay', NetworkTable> {
  const mtu = nodes.some(isPublic) ? 1370 : 1450;
  const endpoints = nodes.map(({ nodeId }, at) =>
    createTableEndpoint({ taskId: `t${at}`, nodeId, addresses: [`10.0.1.${at + 2}`] }),
  );
  return {
    gateway: createNetworkTable({
      vni: 4096,
      gateway: true,
      subnets: ['10.240.0.0/12'],
      mtu,
      nodes,
    }),
    overlay: createNetworkTable({ vni: 4097, subnets: ['10.0.1.0/24'], mtu, nodes, endpoints }),
  };
}

function statesOf(nodes: readonly TableNode[], own: TableNode, hasEgressHook: boolean) {
  const { gateway, overlay } = tablesOf(nodes);
  const options = { nodeId: own.nodeId, tunnelPort: 4789, hasEgressHook, hasIpv6: true };
  return {
    mesh: desiredMesh(gateway, own, none, options).state,
    overlay: must(desiredOverlay(overlay, [], none, options), 'the node has a row').state,
  };
}

/** Follows all routes to the peer as the kernel does. Returns the ports and addresses of the packets. */
function packetsTo(state: SandboxState, peer: TableNode): string[] {
  const entries = [...state.tunnels.values()].filter(
    ({ hardware }) => hardware === tunnelHardware(peer.number),
  );
  for (const { via, device } of state.routes.values()) {
    if (via === tunnelAddress(peer.number)) assert.equal(device, entries[0]?.device);
  }
  return entries.map(({ device, address }) => {
    const { mtu, tunnel } = must(state.links.get(device), 'the entry has its link');
    assert.equal(mtu, 1450, 'the tunnel takes the packets of containers that ran before');
    return `${tunnel?.port} from ${tunnel?.local} to ${address}`;
  });
}

function expectedPackets(own: TableNode, peer: TableNode): string[] {
  if (!isPublic(own) && !isPublic(peer)) {
    const isOneFamily = own.address.includes(':') === peer.address.includes(':');
    return isOneFamily ? [`4789 from ${own.address} to ${peer.address}`] : [];
  }
  if (Math.max(own.number, peer.number) > wireguardNumberMax) return [];
  return [`4790 from ${wireguardAddress(own.number)} to ${wireguardAddress(peer.number)}`];
}

async function eachPair(
  check: (nodes: TableNode[], own: TableNode, peer: TableNode) => void,
): Promise<void> {
  const property = fc.property(swarms, (nodes) => {
    for (const own of nodes) for (const peer of nodes) if (peer !== own) check(nodes, own, peer);
  });
  await fc.assert(property, { seed: 26, numRuns: 50 });
}

test('public paths: any swarm → tunnels cross public addresses only inside WireGuard, and private ones stay plain', async () => {
  await eachPair((nodes, own, peer) => {
    for (const hasEgressHook of [true, false]) {
      for (const state of Object.values(statesOf(nodes, own, hasEgressHook)))
        assert.deepEqual(packetsTo(state, peer), expectedPackets(own, peer));
    }
  });
});

test('public paths: any swarm → the other end is a WireGuard peer, and its plain packets are dropped', async () => {
  await eachPair((nodes, own, peer) => {
    const { gateway } = tablesOf(nodes);
    const isPublicPath = isPublic(own) || isPublic(peer);
    assert.equal(tunnelSenders(gateway, own).encryptedPeers?.includes(peer.address), isPublicPath);
    const { peers = [] } = desiredWireguard([gateway], own.nodeId, 1500) ?? {};
    const isUsable = peer.wireguardKey !== '' && expectedPackets(own, peer).length > 0;
    assert.deepEqual(
      peers.filter(({ endpoint }) => endpoint === peer.address).map((one) => one.isPublic),
      isPublicPath && isUsable ? [true] : [],
    );
  });
});

test('public paths: any swarm → the answers of a published port return by the link to their node', async () => {
  await eachPair((nodes, own, peer) => {
    const { mesh } = statesOf(nodes, own, true);
    const entry = [...mesh.tunnels.values()].find(
      ({ hardware }) => hardware === tunnelHardware(peer.number),
    );
    if (entry === undefined) return;
    const tables = [...mesh.rules.values()]
      .filter(({ mark = 0, mask = -1 }) => ((0x01_00_00_00 + peer.number) & mask) === mark)
      .map(({ table }) => table);
    const routes = [...mesh.routes.values()].filter(({ table = 0 }) => tables.includes(table));
    assert.deepEqual(
      routes.map(({ device }) => device),
      [entry.device, entry.device],
    );
  });
});

test('public paths: a running network is encrypted → routes move before the plain link goes, and containers keep their MTU', () => {
  const container = {
    containerId: 'c'.repeat(64),
    namespace: 'c',
    device: 'eth0',
    addresses: ['10.0.1.2'],
  };
  const desiredWith = (isEncrypted: boolean) => {
    const nodes = [1, 2].map((number) =>
      createTableNode({
        nodeId: `n${number}`,
        number,
        address: `203.0.113.${number}`,
        isEncrypted,
      }),
    );
    const table = { ...tablesOf(nodes).overlay, mtu: isEncrypted ? 1370 : 1450 };
    const options = { nodeId: 'n1', tunnelPort: 4789 };
    return must(desiredOverlay(table, [container], none, options), 'the node has a row');
  };
  const text = renderSteps(planChanges(desiredWith(false), desiredWith(true), 'S', keepNoLink));
  assert.match(
    text,
    /link add vx04097 .*route replace 10\.0\.1\.3 .* vx04097 .*link delete vx4097/s,
  );
  assert.doesNotMatch(text, /route delete|v-c/);
});
