import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ipBlocksOverlap, requireIpv4Block } from '#lib/ip/ip-block';
import { ipv4Blocks } from '#model/network/gateway-range';
import { Node, NodeDescription } from '#proto/gen/swarm';
import { setGatewayRange } from './network/default-networks.ts';
import { type AllocatorBench, withBench } from './testing/allocator-bench.ts';

async function addNode(bench: AllocatorBench, id: string, hostNetworks: string[]): Promise<string> {
  const description = NodeDescription.create({ hostNetworks });
  await bench.store.update((tx) => tx.create('node', Node.create({ id, description })));
  await bench.settle();
  return bench.store.view.node.get(id)?.gatewaySubnet ?? '';
}

async function addNetwork(bench: AllocatorBench, id: string): Promise<string> {
  return (await bench.addNetwork(id)).ipam?.configs[0]?.subnet ?? '';
}

test('subnet of an overlay: networks of nodes → far from them, else beside them, else anywhere', async () => {
  const cases: [pool: string, networks: string[], subnet: string][] = [
    ['10.0.0.0/8', ['10.0.5.0/24', '10.1.0.2/32'], '10.2.0.0/24'],
    ['10.0.0.0/8', ['10.0.0.0/8', '10.0.5.0/24'], '10.1.0.0/24'],
    ['10.20.0.0/16', ['10.20.0.0/23'], '10.20.2.0/24'],
    ['10.20.0.0/15', ['10.20.0.0/24', '10.21.0.0/24'], '10.20.1.0/24'],
    ['10.20.0.0/23', ['10.20.0.0/24', '10.20.1.0/24'], '10.20.0.0/24'],
  ];
  for (const [pool, networks, subnet] of cases) {
    await withBench(async (bench) => {
      await bench.setPools([pool], 24);
      for (const network of networks) await addNode(bench, network, [network]);
      assert.equal(await addNetwork(bench, 'a'), subnet);
    });
  }
});

test('another gateway range → blocks come from it, also under a new leader, and overlays do not', async () => {
  await withBench(async (bench) => {
    await bench.settle();
    await bench.store.update((tx) => setGatewayRange(tx, '10.0.0.0/16'));
    await bench.restart();
    assert.equal(await addNode(bench, 'n1', []), '10.0.0.0/23');
    assert.equal(await addNetwork(bench, 'a'), '10.1.0.0/24');
  });
});

test('any networks of the first node → no block and no overlay hides one', async () => {
  const network = fc
    .tuple(fc.constantFrom(0, 1, 240), fc.nat(12))
    .map(([second, third]) => `10.${second}.${third}.0/24`);
  const property = fc.property(fc.array(network), (networks) =>
    withBench(async (bench) => {
      const taken = [await addNode(bench, 'n1', networks), await addNode(bench, 'n2', [])];
      taken.push(await addNetwork(bench, 'a'), await addNetwork(bench, 'b'));
      for (const block of taken.map(requireIpv4Block))
        assert.ok(!ipv4Blocks(networks).some((one) => ipBlocksOverlap(one, block)));
    }),
  );
  await fc.assert(property, { seed: 1, numRuns: 20 });
});
