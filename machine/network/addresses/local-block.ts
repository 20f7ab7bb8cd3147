/**
 * Chooses the address block for standalone containers: the one that the operator has set, or else
 * the first subnet of the node's pools that does not overlap with a route of the node.
 */
import { ShoalError } from '#lib/errors';
import {
  blockAround,
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlocksOverlap,
  parseIpBlock,
} from '#lib/ip/ip-block';
import type { Route } from '../kernel/objects.ts';
import { hostLink } from '../names.ts';
import {
  type Addressing,
  dockerAddressing,
  firstFreeSubnet,
  ipv4Pools,
  isPoolSubnet,
  widened,
} from '../subnet-pools.ts';
import { ownAddress } from './address-pool.ts';

/** No private address block is wider, so a wider route is a default route in disguise. */
const routePrefixMin = 8;
/** Containers of all bridge networks have an address in the block, so it must not be too small. */
const blockPrefixMax = 24;
/** Unspecified, loopback, link-local and multicast addresses. */
export const specialBlocks = [
  ...['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/4'],
  ...['::/64', 'fe80::/10', 'ff00::/8'],
];

export interface BlockRequest {
  /** The block that was chosen before. */
  readonly saved?: string | undefined;
  /** Addresses that this node must reach: our route must not hide them. */
  readonly needed: readonly string[];
  /** The subnets of the node's bridge networks, which have no routes yet after a reboot. */
  readonly bridgeSubnets?: readonly string[];
  /** The operator's DNS servers for containers. One may be the node's own address in the block. */
  readonly nameservers?: readonly string[];
  readonly addressing?: Addressing;
}

/** The blocks that a new subnet of this node must not overlap with. */
export function takenBlocks(routes: readonly Route[], request: BlockRequest): IpBlock[] {
  const { needed, bridgeSubnets = [], addressing = dockerAddressing } = request;
  const chosen = [...addressing.pools.map(({ base }) => base), addressing.bridge?.subnet ?? ''];
  // A wider route through a router does not count: the operator has taken addresses out of it.
  const isAround = ({ via, destination }: Route): boolean =>
    via !== undefined &&
    blockOf(destination).some((outer) =>
      chosen.flatMap(blockOf).some((own) => own.prefix > outer.prefix && ipBlockCovers(outer, own)),
    );
  const others = routes.filter((route) => route.device !== hostLink && !isAround(route));
  return [
    ...others.flatMap(({ destination }) => blockOf(destination)).filter(isPrivate),
    ...[...needed, ...bridgeSubnets, ...addressing.reserved].flatMap(blockOf),
  ];
}

/** What keeps the node from using the operator's block; undefined if nothing does. */
export function fixedBlockConflict(
  routes: readonly Route[],
  request: BlockRequest,
): string | undefined {
  const { subnet = '', gateway } = request.addressing?.bridge ?? {};
  const block = parseIpBlock(subnet);
  if (block === undefined) return undefined;
  const needed = request.needed.filter((address) => address !== gateway);
  const taken = takenBlocks(routes, { ...request, needed });
  const conflict = taken.find((other) => ipBlocksOverlap(other, block));
  return conflict && formatIpBlock(conflict);
}

/**
 * Chooses a block. `saved` is kept while it is free and one of the pools' subnets, and also when no
 * other block is free, because containers have its addresses. Throws `unavailable` when there is none.
 */
export function freeBlock(routes: readonly Route[], request: BlockRequest): string {
  const { addressing = dockerAddressing, nameservers = [] } = request;
  const { bridge } = addressing;
  if (bridge !== undefined && fixedBlockConflict(routes, request) === undefined) {
    return bridge.subnet;
  }
  const pools = widened(ipv4Pools(addressing), blockPrefixMax);
  const outside = nameservers.filter((address) => !isOwnAddress(address, pools));
  const taken = takenBlocks(routes, { ...request, needed: [...request.needed, ...outside] });
  const saved = parseIpBlock(request.saved ?? '');
  const isKept =
    saved !== undefined &&
    isFromPools(saved, addressing) &&
    !taken.some((block) => ipBlocksOverlap(block, saved));
  const found = isKept ? saved : (firstFreeSubnet(pools, taken) ?? saved);
  if (found !== undefined) return formatIpBlock(found);
  throw new ShoalError(
    'unavailable',
    'no addresses are left for containers on this node: its routes cover all of ' +
      `${pools.map(({ base }) => base).join(', ')}; free one of these blocks, or set ` +
      '"default-address-pools" for shoald',
  );
}

/** Whether the block is a subnet that `freeBlock` may choose from the pools. */
export function isFromPools(block: IpBlock, addressing: Addressing): boolean {
  return isPoolSubnet(widened(ipv4Pools(addressing), blockPrefixMax), block);
}

/** Whether the node has this address if it gets the first subnet of the pools, as 172.17.0.1. */
function isOwnAddress(address: string, pools: Addressing['pools']): boolean {
  const first = firstFreeSubnet(pools, []);
  return first !== undefined && ownAddress(first) === address;
}

/** False for routes by which a VPN takes all traffic, such as 128.0.0.0/1 and 8000::/1. */
export function isPrivate({ prefix }: IpBlock): boolean {
  return prefix >= routePrefixMin;
}

/** Empty for `default` and for an address with an interface: neither overlaps with our blocks. */
export function blockOf(text: string): IpBlock[] {
  const block = blockAround(text.includes('/') ? text : `${text}/32`);
  return block === undefined ? [] : [block];
}
