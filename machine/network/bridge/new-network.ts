/** Checks the spec of a new bridge network against the node, and chooses its subnets. Pure. */
import { ShoalError } from '#lib/errors';
import {
  formatIp,
  formatIpBlock,
  type IpBlock,
  type IpFamily,
  ipBlockCovers,
  ipBlocksOverlap,
} from '#lib/ip/ip-block';
import { invalid, validateLabels } from '#model/base/validate';
import { isEmpty, validateIpam, wantedPrefix } from '#model/checks/network';
import { refuseUnknownLabels } from '#model/settings/validate';
import { IPAMConfig, type NetworkSpec } from '#proto/gen/swarm';
import { blockOf, specialBlocks, takenBlocks } from '../addresses/local-block.ts';
import type { Snapshot } from '../kernel/objects.ts';
import { hostLink } from '../names.ts';
import { canonicalIp } from '../sandbox/state.ts';
import {
  type Addressing,
  dockerAddressing,
  firstFreeSubnet,
  ipv4Pools,
  ipv6Pools,
  type SubnetPool,
  withSize,
} from '../subnet-pools.ts';
import { requireBlock } from './endpoints.ts';
import { settingsOf, validateOptions } from './options.ts';
import type { BridgeNetwork, BridgePool } from './types.ts';

/** Each network has a namespace, which is compared with the kernel from time to time. */
const networksMax = 1_000;
const nameLengthMax = 255;

export interface NodeFacts {
  readonly networks: readonly BridgeNetwork[];
  readonly host: Pick<Snapshot, 'links' | 'routes'>;
  /** The subnet of the predefined network `bridge`. */
  readonly localBlock: string;
  /** Addresses that the node must reach, which a chosen subnet must not hide. */
  readonly needed: readonly string[];
  readonly addressing?: Addressing;
}

export function newNetwork(
  spec: NetworkSpec,
  origin: Pick<BridgeNetwork, 'id' | 'createdAtMs' | 'isTakenOver'>,
  facts: NodeFacts,
): BridgeNetwork {
  const { id } = origin;
  const node = origin.isTakenOver ? withoutRoutesOf(spec, facts) : facts;
  const { name = '', labels = {} } = spec.annotations ?? {};
  const options = spec.driverConfig?.options ?? {};
  checkName(name, node.networks);
  validateLabels('Labels', labels);
  refuseUnknownLabels('network', labels);
  validateLabels('Options', options);
  validateOptions(options, spec.ipv6Enabled);
  validateIpam(spec);
  if (node.networks.length >= networksMax) {
    const message = `this node has ${networksMax} bridge networks: remove some first`;
    throw new ShoalError('resource_exhausted', message);
  }
  const families: readonly IpFamily[] = spec.ipv6Enabled ? [4, 6] : [4];
  const network: BridgeNetwork = {
    ...origin,
    name,
    isInternal: spec.internal,
    isAttachable: spec.attachable,
    labels,
    options,
    ipamOptions: spec.ipam?.driver?.options ?? {},
    pools: families.map((family) => poolOf(configOf(spec, family, id, node))),
    endpoints: [],
  };
  const { nodeDevice } = settingsOf(network);
  const isTaken = node.host.links.some((link) => link.name === nodeDevice);
  if (nodeDevice !== hostLink && !isTaken) return network;
  const message = `network ${name}: the interface name ${nodeDevice} is taken: choose another`;
  throw new ShoalError('already_exists', message);
}

/**
 * Leaves out the routes to Docker's bridge, which have exactly the network's subnets. The block of
 * the network `bridge` counts only by its route: until it has one, the node can choose another.
 */
function withoutRoutesOf({ ipam }: NetworkSpec, node: NodeFacts): NodeFacts {
  const canonical = (text: string): string[] => blockOf(text).map(formatIpBlock);
  const subnets = (ipam?.configs ?? []).flatMap(({ subnet }) => canonical(subnet));
  const routes = node.host.routes.filter(
    ({ destination, via, device }) =>
      via !== undefined ||
      device === hostLink ||
      !canonical(destination).some((subnet) => subnets.includes(subnet)),
  );
  return { ...node, localBlock: '', host: { ...node.host, routes } };
}

function checkName(name: string, others: readonly BridgeNetwork[]): void {
  if (name.trim() === '' || name.length > nameLengthMax || /[/\p{Cc}]/u.test(name)) {
    const want = `want 1 to ${nameLengthMax} printable characters without a slash`;
    throw invalid('Name', `${JSON.stringify(name)}: ${want}`);
  }
  if (others.some((other) => other.name === name)) throw nameTaken(name);
}

export function nameTaken(name: string): ShoalError {
  return new ShoalError('already_exists', `network with name ${name} already exists`);
}

function configOf(spec: NetworkSpec, family: IpFamily, id: string, node: NodeFacts): IPAMConfig {
  const [config, ...more] = (spec.ipam?.configs ?? []).filter(
    (each) => !isEmpty(each) && requireBlock(each.subnet).family === family,
  );
  if (more.length > 0) throw invalid('IPAM.Config', `a bridge network has one IPv${family} subnet`);
  const prefix = config && wantedPrefix(config);
  if (config === undefined || prefix !== undefined) {
    return IPAMConfig.create({ subnet: freeSubnet(family, prefix ?? 0, id, node) });
  }
  const owner = ownerOf(requireBlock(config.subnet), node);
  if (owner === undefined) return config;
  // Docker's text, followed by the reason.
  throw new ShoalError(
    'permission_denied',
    'invalid pool request: Pool overlaps with other one on this address space: ' +
      `${config.subnet} overlaps ${owner}: choose another subnet`,
  );
}

/** Describes what uses addresses of the block. A wider route through a router does not count. */
function ownerOf(block: IpBlock, { networks, host, localBlock }: NodeFacts): string | undefined {
  const overlaps = (text: string): boolean =>
    blockOf(text).some((other) => ipBlocksOverlap(other, block));
  const network = networks.find(({ pools }) => pools.some(({ subnet }) => overlaps(subnet)));
  if (network !== undefined) return `network ${network.name}`;
  if (overlaps(localBlock)) return 'network bridge';
  const special = specialBlocks.find(overlaps);
  if (special !== undefined) return `the reserved addresses ${special}`;
  const route = host.routes.find(({ destination, via, device }) =>
    via === undefined || device === hostLink
      ? overlaps(destination)
      : blockOf(destination).some((other) => ipBlockCovers(block, other)),
  );
  return route && `the node's route to ${route.destination}`;
}

/** The blocks that a chosen subnet must not overlap with. */
function usedBlocks(node: NodeFacts): IpBlock[] {
  const { networks, host, localBlock, addressing } = node;
  const own = [
    ...networks.flatMap((network) => network.pools.map(({ subnet }) => subnet)),
    ...host.routes.flatMap(({ device, destination }) => (device === hostLink ? destination : [])),
    ...[localBlock, addressing?.bridge?.subnet ?? localBlock, ...specialBlocks],
  ];
  return [...takenBlocks(host.routes, node), ...own.flatMap(blockOf)];
}

/** Chooses a subnet with this prefix length; with 0, that of the pool's subnets. */
function freeSubnet(family: IpFamily, prefix: number, id: string, node: NodeFacts): string {
  const { addressing = dockerAddressing } = node;
  const given = family === 4 ? ipv4Pools(addressing) : ipv6Pools(addressing);
  const all = given.length > 0 ? given : [uniqueLocalPool(id)];
  const pools = prefix === 0 ? all : withSize(all, prefix);
  if (pools.length === 0) {
    const bases = all.map(({ base }) => base).join(', ');
    throw invalid('IPAM.Config', `a /${prefix} is wider than the node's address pools (${bases})`);
  }
  // A random pool is free, even if the node has a route to all of fd00::/8.
  const found = firstFreeSubnet(pools, given.length > 0 ? usedBlocks(node) : []);
  if (found !== undefined) return formatIpBlock(found);
  throw new ShoalError(
    'resource_exhausted',
    'all predefined address pools have been fully subnetted: remove unused networks with ' +
      '"docker network prune", name a subnet with --subnet, or add "default-address-pools" to the ' +
      'settings of shoald',
  );
}

/** A /48 of fd00::/8 (RFC 4193). The network's id supplies the 40 random bits. */
function uniqueLocalPool(id: string): SubnetPool {
  const first = BigInt(`0xfd${id.slice(0, 10)}`) << 80n;
  return { base: formatIpBlock({ family: 6, first, prefix: 48 }), size: 64 };
}

function poolOf({ subnet, range, gateway, reserved }: IPAMConfig): BridgePool {
  const block = requireBlock(subnet);
  return {
    subnet: formatIpBlock(block),
    range: range && formatIpBlock(requireBlock(range)),
    gateway: gateway ? canonicalIp(gateway) : formatIp({ ...block, value: block.first + 1n }),
    reserved: Object.fromEntries(
      Object.entries(reserved).map(([name, address]) => [name, canonicalIp(address)]),
    ),
  };
}
