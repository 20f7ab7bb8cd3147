import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError, ShoalError } from '#lib/errors';
import { Driver, type NetworkSpec } from '#proto/gen/swarm';
import { bridgeSpec, fakeBridges, idleSandboxes, requestOf } from './testing/fake-bridges.ts';

function withOption(name: string, value: string): NetworkSpec {
  const options = { [`com.docker.network.${name}`]: value };
  return { ...bridgeSpec('n'), driverConfig: Driver.create({ options }) };
}

test('create: several at once → default blocks that neither the node nor another one uses', async () => {
  const bridges = fakeBridges();
  const made = await Promise.all(['a', 'b'].map((name) => bridges.create(bridgeSpec(name))));
  assert.deepEqual(
    made.flatMap(({ pools }) => pools.map(({ subnet, gateway }) => `${subnet} ${gateway}`)),
    ['172.18.0.0/16 172.18.0.1', '172.20.0.0/16 172.20.0.1'],
  );
  for (let count = 2; count < 29; count++) await bridges.create(bridgeSpec(`n${count}`));
  await assert.rejects(bridges.create(bridgeSpec('more')), /fully subnetted.*--subnet/);
});

test('create: impossible specs → refused with the reason, and nothing is kept', async () => {
  const bridges = fakeBridges();
  // The node's route to 10.0.0.0/8 is wider and leads to a router.
  await bridges.create(bridgeSpec('first', { subnet: '10.5.0.0/16' }));
  const cases: readonly [NetworkSpec, RegExp][] = [
    [bridgeSpec('first'), /name first already exists/],
    [bridgeSpec(' '), /printable characters/],
    [bridgeSpec('n', { subnet: '10.5.1.0/24' }), /overlaps network first/],
    [bridgeSpec('n', { subnet: '172.17.1.0/24' }), /overlaps network bridge/],
    [bridgeSpec('n', { subnet: '172.19.0.0/25' }), /overlaps the node's route to 172.19.0.0/],
    [bridgeSpec('n', { subnet: '127.1.0.0/16' }), /reserved addresses/],
    [bridgeSpec('n', { subnet: '10.6.0.0/24', gateway: '10.7.0.1' }), /gateway 10.7.0.1 is not/],
    [bridgeSpec('n', { subnet: '10.6.0.0/24' }, { subnet: '10.7.0.0/24' }), /one IPv4 subnet/],
    [withOption('bridge.name', 'eth0'), /eth0 is taken/],
    [withOption('bridge.name', 'a\nb'), /not an interface name/],
    [withOption('bridge.enable_icc', 'no'), /want true or false/],
    [withOption('bridge.enable_ip_masquerade', 'false'), /is not available/],
    [withOption('bridge.gateway_mode_ipv4', 'routed'), /"routed" is not available/],
  ];
  for (const [spec, message] of cases) await assert.rejects(bridges.create(spec), message);
  assert.equal(bridges.list().length, 1);
});

test('create: the kernel refuses → the network does not exist', async () => {
  const apply = (): Promise<void> => Promise.reject(new ShoalError('internal', 'no bridges'));
  const bridges = fakeBridges({ sandboxes: { ...idleSandboxes, apply } });
  await assert.rejects(bridges.create(bridgeSpec('n')), /no bridges/);
  assert.deepEqual(bridges.list(), []);
});

test('find: a name that is the beginning of an id → not that network', async () => {
  const bridges = fakeBridges();
  const { id } = await bridges.create(bridgeSpec('n'));
  const found = [2, 12, 64].map((length) => bridges.find(id.slice(0, length))?.name);
  assert.deepEqual(found, [undefined, 'n', 'n']);
});

test('join: a container that has ended → keeps neither its address nor the network', async () => {
  const up = new Set(['a', 'b']);
  const bridges = fakeBridges({ isUp: (id) => up.has(id) });
  const { id } = await bridges.create(bridgeSpec('n'));
  await bridges.join('n', requestOf('a'));
  await assert.rejects(bridges.join('n', requestOf('b', '172.18.0.2')), /container a has 172/);
  up.delete('a');
  await bridges.join('n', requestOf('b', '172.18.0.2'));
  await assert.rejects(bridges.remove(id), /active endpoints: stop or disconnect b$/);
  up.delete('b');
  await bridges.remove(id);
});

test('join and leave: any rounds of concurrent calls → an address has one owner, who keeps it', async () => {
  const pool = { subnet: '10.1.0.0/29', range: '10.1.0.4/30', reserved: { printer: '10.1.0.5' } };
  const step = fc.oneof(
    fc.constantFrom('leave', 'any'),
    fc.nat(8).map((host) => `10.1.0.${host}`),
  );
  const anyRounds = fc.array(fc.array(step, { maxLength: 6 }));
  const property = fc.property(anyRounds, async (rounds) => {
    const bridges = fakeBridges();
    const { id } = await bridges.create(bridgeSpec('n', pool));
    const owned = (): Map<string, string | undefined> =>
      new Map(bridges.find('n')?.endpoints.map((each) => [each.containerId, each.addresses[0]]));
    const act = async (wish: string, index: number): Promise<void> => {
      const name = `c${index}`;
      if (wish === 'leave') return bridges.leave(id, name);
      const expected = owned().get(name) ?? (wish === 'any' ? '10.1.0.[46]' : wish);
      await bridges.join('n', wish === 'any' ? requestOf(name) : requestOf(name, wish)).then(
        () => assert.match(owned().get(name) ?? '', new RegExp(expected)),
        (error: unknown) => assert.ok(isShoalError(error) && !owned().has(name)),
      );
    };
    for (const round of rounds) {
      await Promise.all(round.map(act));
      assert.equal(new Set(owned().values()).size, owned().size);
      for (const address of owned().values()) assert.match(address ?? '', /^10\.1\.0\.[2346]$/);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('create: the operator’s pools → subnets of both families come from them', async () => {
  const pools = [
    { base: '10.9.0.0/23', size: 24 },
    { base: 'fd09::/48', size: 64 },
  ];
  const host = { links: [], routes: [] };
  const addressing = { pools, reserved: [], bridge: undefined };
  const readNode = async () => ({ host, localBlock: '10.9.0.0/24', needed: [], addressing });
  const bridges = fakeBridges({ readNode });
  const network = await bridges.create({ ...bridgeSpec('a'), ipv6Enabled: true });
  assert.deepEqual(
    network.pools.map(({ subnet }) => subnet),
    ['10.9.1.0/24', 'fd09::/64'],
  );
  await assert.rejects(bridges.create(bridgeSpec('b')), /fully subnetted.*default-address-pools/);
});

test('create: a subnet without an address → a free one of that size, or of the default size', async () => {
  const bridges = fakeBridges();
  const subnetsOf = async (...subnets: readonly string[]): Promise<string> => {
    const spec = bridgeSpec(`n${bridges.list().length}`, ...subnets.map((subnet) => ({ subnet })));
    const { pools } = await bridges.create({ ...spec, ipv6Enabled: subnets.length > 1 });
    return pools.map(({ subnet }) => subnet).join(' ');
  };
  assert.equal(await subnetsOf('0.0.0.0/26'), '172.18.0.0/26');
  assert.match(await subnetsOf('0.0.0.0/26', '::/80'), /^172.18.0.64\/26 fd[\w:]+\/80$/);
  assert.equal(await subnetsOf('0.0.0.0/0'), '172.20.0.0/16');
  await assert.rejects(subnetsOf('0.0.0.0/9'), /wider than the node's address pools/);
});

test('create: taken over from Docker → may have the subnet of a route, but no other overlap', async () => {
  const bridges = fakeBridges();
  const take = (subnet: string) =>
    bridges.create(bridgeSpec(subnet.slice(-2), { subnet }), { isTakenOver: true });
  await assert.rejects(take('172.19.0.0/25'), /overlaps the node's route/);
  // The block of the network `bridge` has no route yet.
  await take('172.17.0.0/16');
  assert.equal((await take('172.19.0.0/24')).isTakenOver, true);
});
