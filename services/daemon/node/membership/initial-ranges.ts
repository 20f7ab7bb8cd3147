/** Chooses the addresses of a new swarm, clear of the networks of its first machine. Pure. */
import { ShoalError } from '#lib/errors';
import { type IpBlock, ipBlockCovers, ipBlocksOverlap, parseIpv4Block } from '#lib/ip/ip-block';
import { specialBlocks } from '#machine/network/addresses/local-block';
import { firstFreeSubnet } from '#machine/network/subnet-pools';
import { defaultAddressPools } from '#model/cluster/defaults';
import {
  chooseGatewayRange,
  gatewayBlockPrefix,
  ipv4Blocks,
  isClearOf,
  networksWithin,
} from '#model/network/gateway-range';
import type { InitRequest } from '#services/daemon/api/backend';

/** For a machine that routes all of 10/8. Bridge networks begin after the first. */
const sparePools = ['172.16.0.0/16', '100.112.0.0/12'];
/** No private block is wider. */
const rangePrefixMin = 8;
/** Room for eight nodes. */
const rangePrefixMax = 20;
/** Reserved addresses, with the broadcast address. */
const unusable = ipv4Blocks([...specialBlocks, '240.0.0.0/4']);

export interface Ranges {
  readonly gatewayRange: string;
  /** Empty for the default. */
  readonly pools: readonly string[];
}

/** Obeys what the request names. Throws `invalid_argument` for a range that cannot work. */
export function initialRanges(
  { gatewayRange = '', defaultAddrPool }: Pick<InitRequest, 'gatewayRange' | 'defaultAddrPool'>,
  hostNetworks: readonly string[],
): Ranges {
  const networks = ipv4Blocks(hostNetworks);
  const given = gatewayRange === '' ? [] : [checkedRange(gatewayRange, networks)];
  const used = [...networks, ...given];
  const isCovered = (pool: IpBlock): boolean => used.some((one) => ipBlockCovers(one, pool));
  const needsSpare =
    defaultAddrPool.length === 0 && ipv4Blocks(defaultAddressPools).every(isCovered);
  const pools = needsSpare ? sparePools.filter((pool) => isClearOf(pool, used)) : defaultAddrPool;
  if (gatewayRange === '') {
    // A pool as wide as 10/8 has room for the range, too.
    const narrow = ipv4Blocks(defaultAddrPool).filter(({ prefix }) => prefix > rangePrefixMin);
    return { gatewayRange: chooseGatewayRange([...networks, ...narrow]), pools };
  }
  const isLost = (pool: IpBlock): boolean => given.some((range) => ipBlockCovers(range, pool));
  if (pools.length > 0 && ipv4Blocks(pools).every(isLost)) {
    throw refusal(gatewayRange, 'it contains the default address pool, so networks get no subnets');
  }
  return { gatewayRange, pools };
}

function checkedRange(text: string, networks: readonly IpBlock[]): IpBlock {
  const range = parseIpv4Block(text);
  if (range === undefined || range.prefix < rangePrefixMin || range.prefix > rangePrefixMax) {
    const lengths = `from ${rangePrefixMin} to ${rangePrefixMax}`;
    throw refusal(text, `it must be an IPv4 subnet with a prefix length ${lengths}`);
  }
  if (unusable.some((block) => ipBlocksOverlap(block, range))) {
    throw refusal(text, 'it has loopback, link-local, multicast or reserved addresses');
  }
  const blocks = [{ base: text, size: gatewayBlockPrefix }];
  if (firstFreeSubnet(blocks, networksWithin(range, networks)) === undefined) {
    throw refusal(text, 'the networks of this machine use all of it');
  }
  return range;
}

function refusal(range: string, why: string): ShoalError {
  const message = `the gateway range ${JSON.stringify(range)} cannot be used: ${why}`;
  return new ShoalError('invalid_argument', `${message}; choose another, or leave it out`);
}
