/** The addresses from which a node takes the subnets of its own networks. Pure. */
import { must } from '#lib/assert';
import {
  type IpBlock,
  ipBlockCovers,
  ipBlockSize,
  ipBlocksOverlap,
  parseIpBlock,
} from '#lib/ip/ip-block';

/** The addresses of `base`, divided into subnets with the prefix length `size`. */
export interface SubnetPool {
  readonly base: string;
  readonly size: number;
}

/** The addresses of the predefined network `bridge`, as the operator has set them. */
export interface FixedBlock {
  readonly subnet: string;
  /** The node's own address. */
  readonly gateway: string;
  /** The part of the subnet from which containers get addresses. */
  readonly range: string;
}

export interface Addressing {
  /** The operator's pools; a family without one has its default. */
  readonly pools: readonly SubnetPool[];
  /** Subnets that are never chosen, because the swarm uses them. */
  readonly reserved: readonly string[];
  readonly bridge: FixedBlock | undefined;
}

export const dockerAddressing: Addressing = { pools: [], reserved: [], bridge: undefined };

/** 172.17.0.0/16 to 172.31.0.0/16, then 192.168.0.0/20 to 192.168.240.0/20. */
const dockerPools: readonly SubnetPool[] = [
  ...['172.17.0.0/16', '172.18.0.0/15', '172.20.0.0/14', '172.24.0.0/13'].map((base) => ({
    base,
    size: 16,
  })),
  { base: '192.168.0.0/16', size: 20 },
];

function baseOf({ base }: SubnetPool): IpBlock {
  return must(parseIpBlock(base), 'pools were validated');
}

export function ipv4Pools({ pools }: Addressing): readonly SubnetPool[] {
  const own = pools.filter((pool) => baseOf(pool).family === 4);
  return own.length > 0 ? own : dockerPools;
}

export function ipv6Pools({ pools }: Addressing): readonly SubnetPool[] {
  return pools.filter((pool) => baseOf(pool).family === 6);
}

/** Whether the block is one of the pools' subnets. */
export function isPoolSubnet(pools: readonly SubnetPool[], block: IpBlock): boolean {
  return pools.some((pool) => pool.size === block.prefix && ipBlockCovers(baseOf(pool), block));
}

/** The pools that have room for a subnet with this prefix length, divided into such subnets. */
export function withSize(pools: readonly SubnetPool[], size: number): SubnetPool[] {
  return pools.filter((pool) => baseOf(pool).prefix <= size).map((pool) => ({ ...pool, size }));
}

/** Widens the subnets of each pool to the prefix length `sizeMax`, or to half of a smaller pool. */
export function widened(pools: readonly SubnetPool[], sizeMax: number): SubnetPool[] {
  return pools.map((pool) => ({
    ...pool,
    size: Math.min(pool.size, Math.max(sizeMax, baseOf(pool).prefix + 1)),
  }));
}

/**
 * Returns the first subnet that overlaps with none of `taken`. Each step skips a whole taken block,
 * because a pool may have billions of subnets.
 */
export function firstFreeSubnet(
  pools: readonly SubnetPool[],
  taken: readonly IpBlock[],
): IpBlock | undefined {
  const endOf = (block: IpBlock): bigint => block.first + ipBlockSize(block);
  for (const pool of pools) {
    const base = baseOf(pool);
    for (let first = base.first; first < endOf(base);) {
      const subnet = { ...base, first, prefix: pool.size };
      const obstacle = taken.find((block) => ipBlocksOverlap(block, subnet));
      if (obstacle === undefined) return subnet;
      // Of two blocks that overlap, the wider one contains the other.
      first = endOf(obstacle.prefix < subnet.prefix ? obstacle : subnet);
    }
  }
  return undefined;
}
