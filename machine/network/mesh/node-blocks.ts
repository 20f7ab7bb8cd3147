/**
 * The subnets that a node routes to containers: the blocks of the nodes, and no other part of the
 * gateway range, which machines elsewhere may use. Pure.
 */
import { formatIpBlock, type IpBlock, ipBlockCovers } from '#lib/ip/ip-block';
import { ipv4Blocks, widenedTo } from '#model/network/gateway-range';
import type { TableNode } from '#proto/gen/shoal';

/** Joins neighbouring blocks, so that a thousand nodes need a few routes. */
export function joinedBlocks(nodes: readonly Pick<TableNode, 'gatewaySubnet'>[]): string[] {
  const blocks = ipv4Blocks(nodes.map(({ gatewaySubnet }) => gatewaySubnet));
  const joined: IpBlock[] = [];
  for (let block of blocks.sort((a, b) => Number(a.first - b.first))) {
    for (let last = joined.at(-1); last?.prefix === block.prefix; last = joined.at(-1)) {
      const both = widenedTo(last, last.prefix - 1);
      if (!ipBlockCovers(both, block)) break;
      joined.pop();
      block = both;
    }
    joined.push(block);
  }
  return joined.map(formatIpBlock);
}
