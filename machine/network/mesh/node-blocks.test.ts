import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ipBlocksOverlap, requireIpv4Block } from '#lib/ip/ip-block';
import { ipv4Blocks } from '#model/network/gateway-range';
import { joinedBlocks } from './node-blocks.ts';

const blockAt = (at: number): string => `10.${240 + (at >> 7)}.${(at % 128) * 2}.0/23`;
const nodesAt = (positions: readonly number[]) =>
  positions.map((at) => ({ gatewaySubnet: blockAt(at) }));

test('routes to blocks: a thousand neighbours, one node without a block → six routes', () => {
  const nodes = [...nodesAt([...Array(1_000).keys()]), { gatewaySubnet: '' }];
  assert.equal(joinedBlocks(nodes).length, 6);
});

test('routes to blocks: any blocks → one route for each, and none for other addresses', async () => {
  const all = [...Array(32).keys()];
  const property = fc.property(fc.shuffledSubarray(all), (positions) => {
    const routes = ipv4Blocks(joinedBlocks(nodesAt(positions)));
    for (const at of all) {
      const found = routes.filter((one) => ipBlocksOverlap(one, requireIpv4Block(blockAt(at))));
      assert.equal(found.length, positions.includes(at) ? 1 : 0);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
