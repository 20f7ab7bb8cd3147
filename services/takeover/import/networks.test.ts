import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { allocateNetwork } from '#manager/tasks/allocator/network/allocate';
import { Releases } from '#manager/tasks/allocator/releases';
import { gatewayRangeOf } from '#model/network/gateway-range';
import { isEncrypted, vniOf, vniOption } from '#model/network/network';
import {
  Driver,
  IPAMConfig,
  IPAMOptions,
  Network,
  NetworkSpec,
  NodeStatus,
} from '#proto/gen/swarm';
import { findingJson } from '#services/daemon/takeover/finding';
import type { Inventory } from '#services/daemon/takeover/steps';
import { convertState } from './convert.ts';
import { inventory, local, named, node, overlay, swarm } from './testing/docker-swarm.ts';
import { viewOf } from './view.ts';

function convert(network: Network, inventories: readonly Inventory[] = []) {
  const { store, findings } = convertState(swarm({ networks: [network] }), inventories);
  const object = must(
    store.networks.find(({ id }) => id === network.id),
    'it is converted',
  );
  return {
    object,
    told: findings
      .map(findingJson)
      .map(({ severity, problem }) => `${severity}: ${problem}`)
      .join(),
  };
}

function subnets(...texts: readonly string[]): { ipam: IPAMOptions } {
  const configs = texts.map((subnet) => IPAMConfig.create({ subnet }));
  return { ipam: IPAMOptions.create({ configs }) };
}

test('VXLAN ids: any of Docker → distinct ones that Docker does not use', async () => {
  const vni = fc.oneof(
    fc.integer({ min: 1, max: 4_200 }),
    fc.integer({ min: 2 ** 23 - 4_200, max: 2 ** 23 + 4_200 }),
    fc.constantFrom(2 ** 23, 2 ** 23 - 1, 2 ** 24 - 1),
  );
  const property = fc.property(fc.uniqueArray(vni, { maxLength: 8 }), (used) => {
    const networks = used.map((one) => overlay(`net${one}`, one));
    const given = convertState(swarm({ networks }), []).store.networks.map(vniOf);
    assert.equal(new Set([...used, ...given]).size, 2 * used.length + 1);
    assert.ok(given.every((one = 0) => one >= 1 && one < 2 ** 24));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('VXLAN ids: both systems create networks later → no id changes or collides', () => {
  const [a, b, c] = [overlay('a', 4097), overlay('b', 4098), overlay('c', 4099)];
  const before = convertState(swarm({ networks: [a, b] }), []).store.networks;
  const after = convertState(swarm({ networks: [b, c] }), []).store.networks;
  assert.deepEqual(
    after.slice(0, 2).map(vniOf),
    [before[0], before[2]].map((one) => one && vniOf(one)),
  );
  assert.equal(after[0]?.id, before[0]?.id, 'the missing ingress network has the same id');
  const wanted = Network.create({ id: 'own', spec: NetworkSpec.create() });
  const own = allocateNetwork(viewOf({ network: before }), wanted, new Releases(() => 0));
  assert.ok(![...after, a, b, c].map(vniOf).includes(vniOf(own)));
});

test('overlay: two subnets and requested ids → families, IPv4 first, one other id', () => {
  const options = { [vniOption]: '300,301' };
  const driverConfig = Driver.create({ options });
  const spec = { ...subnets('fd00::/64', '10.9.0.0/24'), ipv6Enabled: true, driverConfig };
  const { object, told } = convert({ ...overlay('net', 300, spec), driverState: driverConfig });
  assert.deepEqual(
    object.ipam?.configs.map(({ family }) => family),
    [4, 6],
  );
  assert.equal(object.driverState?.options[vniOption], String(2 ** 23 - 300));
  assert.equal(told, '');
});

test('overlay: encrypted=false → encrypted, as in Docker, and the ports to open', () => {
  const driverConfig = Driver.create({ options: { encrypted: 'false' } });
  const { object, told } = convert(overlay('net', 4097, { driverConfig }));
  assert.ok(isEncrypted(object.spec));
  assert.match(told, /^differs: .*WireGuard/);
});

test('ingress: with a subnet, or marked by the old label → the gateway network', () => {
  const old = { annotations: named('ingress', { 'com.docker.swarm.internal': 'true' }) };
  for (const spec of [{ ingress: true, ...subnets('10.255.0.0/16') }, old]) {
    const { object, told } = convert(overlay('ingress', 4096, spec));
    assert.deepEqual(
      [object.spec?.ingress, object.ipam?.configs[0]?.subnet, told],
      [true, '10.240.0.0/12', ''],
    );
  }
});

test('networks that Shoal cannot have → each blocks, with the reason', () => {
  const cases: readonly (readonly [Network, RegExp])[] = [
    [overlay('net', 4097, subnets('192.168.1.0/24')), /node n1 has the address/],
    [local('net', 'bridge'), /not bridge/],
    [local('net', 'ipvlan'), /use macvlan/],
    [local('net', 'weave:latest'), /not weave/],
  ];
  for (const [network, reason] of cases) {
    assert.match(convert(network).told, /^blocks/);
    assert.match(convert(network).told, reason);
  }
});

const lan = local('lan', 'macvlan', { network: 'settings' });

function withSettings(nodeId: string, range: string, parent = 'eth0'): Inventory {
  const pools = [{ subnet: '192.168.1.0/24', gateway: '192.168.1.254', range }];
  return inventory(nodeId, { networkSettings: [{ name: 'settings', options: { parent }, pools }] });
}

test('macvlan: ranges of the nodes fill a block → one network with that range', () => {
  const ranges = ['192.168.1.64/28', '192.168.1.96/27', '192.168.1.80/28'];
  const { object, told } = convert(
    lan,
    ranges.map((range, at) => withSettings(`n${at + 1}`, range)),
  );
  assert.equal(told, '');
  assert.equal(object.ipam?.configs[0]?.range, '192.168.1.64/26');
  assert.deepEqual(
    [object.spec?.network, object.driverState?.options],
    [undefined, { parent: 'eth0' }],
  );
});

test('macvlan: settings without a gateway → its default address is reserved', () => {
  const pools = [{ subnet: '192.168.1.0/24', gateway: '', range: '' }];
  const networkSettings = [{ name: 'settings', options: { parent: 'eth0' }, pools }];
  const { object } = convert(lan, [inventory('n1', { networkSettings })]);
  assert.equal(object.ipam?.configs[0]?.gateway, '192.168.1.1');
});

test('macvlan: the nodes disagree or have no settings → blocks, unless some are not examined', () => {
  const first = withSettings('n1', '192.168.1.64/28');
  const told = (...inventories: readonly Inventory[]): string => convert(lan, inventories).told;
  assert.match(told(first, withSettings('n2', '192.168.1.96/28')), /^blocks.*ranges/);
  assert.match(told(first, withSettings('n2', '192.168.1.64/28', 'eth1')), /^blocks.*options/);
  assert.match(told(inventory('n1'), inventory('n2'), inventory('n3')), /^blocks: No node/);
  assert.match(told(inventory('n1')), /^differs.*not examined/);
});

test('ingress: Docker uses the default gateway range → another range, and no finding', () => {
  const networks = [overlay('net', 4097, subnets('10.250.0.0/24'))];
  const nodes = [node('n1', { status: NodeStatus.create({ addr: '10.224.0.4' }) })];
  const { store, findings } = convertState(swarm({ networks, nodes }), []);
  assert.deepEqual(
    [gatewayRangeOf(viewOf({ network: store.networks })), findings],
    ['10.208.0.0/12', []],
  );
});
