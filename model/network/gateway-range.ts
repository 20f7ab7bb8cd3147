/**
 * The gateway range, of which each node gets a block for its containers. It is stored as the subnet
 * of the ingress network, which no client can change and which managers of all versions keep.
 */
import {
  type IpBlock,
  ipBlockCovers,
  ipBlocksOverlap,
  parseIpv4Block,
  requireIpv4Block,
} from '#lib/ip/ip-block';
import type { Network } from '#proto/gen/swarm';

/**
 * The first choice, and the range of a swarm that stores none. The upper end of 10/8 is rarely used,
 * and Swarm allocates subnets from the lower end.
 */
export const defaultGatewayRange = '10.240.0.0/12';
/** Each container has one address in its node's block, and a node runs a few hundred at most. */
export const gatewayBlockPrefix = 23;

/** The shared address space of RFC 6598. Mesh VPNs scatter their peers over all of it. */
const sharedSpace = requireIpv4Block('100.64.0.0/10');
/** The usual size of a private network, of which a machine often sees only its own subnet. */
const sitePrefix = 16;

/** The /12s of 10/8 from the top, and then ranges for machines that route all of 10/8. */
const candidates: readonly string[] = [
  ...Array.from({ length: 15 }, (_, index) => `10.${240 - 16 * index}.0.0/12`),
  '100.80.0.0/12',
  '198.18.0.0/15',
];

export interface NetworkView {
  readonly network: { all(): readonly Network[] };
}

export function gatewayRangeOf(view: NetworkView): string {
  const ingress = view.network.all().find(({ spec }) => spec?.ingress === true);
  return ingress?.ipam?.configs[0]?.subnet ?? defaultGatewayRange;
}

/** The addresses around a network of a machine, which its neighbours are likely to have. */
export function vicinityOf(network: IpBlock): IpBlock {
  return ipBlockCovers(sharedSpace, network) ? sharedSpace : widenedTo(network, sitePrefix);
}

/** The block with this prefix length that contains an IPv4 block, unless that is wider. */
export function widenedTo(block: IpBlock, prefix: number): IpBlock {
  if (block.prefix <= prefix) return block;
  const hostBits = BigInt(32 - prefix);
  return { family: 4, first: (block.first >> hostBits) << hostBits, prefix };
}

export function isClearOf(range: string, networks: readonly IpBlock[]): boolean {
  const block = requireIpv4Block(range);
  return !networks.some((network) => ipBlocksOverlap(vicinityOf(network), block));
}

/** The first range that is clear of the networks. If none is, the nodes' blocks avoid them. */
export function chooseGatewayRange(networks: readonly IpBlock[]): string {
  return candidates.find((range) => isClearOf(range, networks)) ?? defaultGatewayRange;
}

/** The networks that take a part of the range. A route to all of it leaves nothing to avoid. */
export function networksWithin(range: IpBlock, networks: readonly IpBlock[]): IpBlock[] {
  return networks.filter((one) => one.prefix > range.prefix && ipBlocksOverlap(range, one));
}

/** Parses each text once, and leaves out what is not an IPv4 block. */
export function ipv4Blocks(texts: Iterable<string>): IpBlock[] {
  return [...new Set(texts)].flatMap((text) => parseIpv4Block(text) ?? []);
}
