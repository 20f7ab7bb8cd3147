/**
 * Chooses the subnets of a network: the requested ones if they are free, otherwise the first free
 * one of the cluster's default pools that is clear of the machines' networks. IPv6 subnets are
 * unique local ones derived from the network's id.
 */

import { createHash } from 'node:crypto';
import { must } from '#lib/assert';
import { refusal } from '#lib/errors';
import {
  formatIp,
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlockHas,
  ipBlockSize,
  ipBlocksOverlap,
  parseIpBlock,
} from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { isEmpty, wantedPrefix } from '#model/checks/network';
import { defaultAddressPools, defaultSubnetSize } from '#model/cluster/defaults';
import { gatewayPrefix6 } from '#model/network/gateway-ipv6';
import { gatewayRangeOf, ipv4Blocks, vicinityOf } from '#model/network/gateway-range';
import { addressesOfNode, networksOfNodes } from '#model/network/machine-addresses';
import { isLan, networkName } from '#model/network/network';
import {
  IPAMConfig,
  IPAMConfigAddressFamily,
  IPAMOptions,
  type Network,
  type NetworkSpec,
} from '#proto/gen/swarm';
import { ipv6SubnetPrefix, subnetsTriedMax } from '../limits.ts';
import { keyOf, type Releases } from '../releases.ts';

/** A block in use, and its owner as shown in errors. */
interface Taken {
  readonly block: IpBlock;
  readonly owner: string;
}

/** Returns the complete IPAM options. Throws `failed_precondition` if that is not possible. */
export function allocateSubnets(
  view: ReadTx,
  id: string,
  spec: NetworkSpec,
  releases: Releases,
): IPAMOptions {
  const taken = takenBlocks(view, id);
  const isOnLan = isLan({ spec });
  const requested = (spec.ipam?.configs ?? []).filter((config) => !isEmpty(config));
  const configs = requested
    .filter((config) => wantedPrefix(config) === undefined)
    .map((config) => {
      const pool = requestedConfig(config, taken);
      if (!isOnLan) refuseNodeWithin(view, config);
      return pool;
    });
  const sized = requested.filter((config) => wantedPrefix(config) !== undefined).map(blockOf);
  const has = (family: IPAMConfigAddressFamily): boolean =>
    configs.some((config) => config.family === family);
  // Only the user knows the subnet of a LAN. A network taken over from Swarm may lack it.
  if (isOnLan) {
    if (has(IPAMConfigAddressFamily.IPV4) && sized.length === 0) return optionsOf(spec, configs);
    throw refusal(`network ${spec.annotations?.name ?? id} needs the --subnet of its LAN`);
  }
  const choose = ({ family, prefix }: Pick<IpBlock, 'family' | 'prefix'>): void => {
    const used = [...taken, ...configs.map((config) => ({ block: blockOf(config), owner: id }))];
    configs.push(
      family === 4
        ? poolConfig(chooseSubnet(view, used, releases, prefix), IPAMConfigAddressFamily.IPV4)
        : poolConfig(uniqueLocal(id, used, prefix), IPAMConfigAddressFamily.IPV6),
    );
  };
  sized.forEach(choose);
  if (!has(IPAMConfigAddressFamily.IPV4)) choose({ family: 4, prefix: 0 });
  if (spec.ipv6Enabled && !has(IPAMConfigAddressFamily.IPV6)) choose({ family: 6, prefix: 0 });
  return optionsOf(spec, configs);
}

/**
 * Sorts IPv4 before IPv6, which also determines the order of addresses in tasks and endpoints. Many
 * clients use the first address, and the docker client sends subnets in random order.
 */
function optionsOf({ ipam }: NetworkSpec, unordered: readonly IPAMConfig[]): IPAMOptions {
  const configs = [...unordered].sort((a, b) => a.family - b.family);
  return IPAMOptions.create({ ...ipam, driver: ipam?.driver, configs });
}

function takenBlocks(view: ReadTx, id: string): Taken[] {
  const taken = view.network
    .all()
    .filter((network) => network.id !== id)
    .flatMap((network) => blocksOf(network));
  const gateways = [gatewayRangeOf(view), gatewayPrefix6].map((pool) => ({
    block: must(parseIpBlock(pool), 'the pool of the gateway networks is a block'),
    owner: 'the gateway networks of the nodes',
  }));
  return [...gateways, ...taken];
}

function blocksOf(network: Network): Taken[] {
  if (network.spec?.ingress === true) return [];
  return (network.ipam?.configs ?? []).flatMap(({ subnet }) => {
    const block = parseIpBlock(subnet);
    return block === undefined ? [] : [{ block, owner: `network ${networkName(network)}` }];
  });
}

function blockOf({ subnet }: IPAMConfig): IpBlock {
  return must(parseIpBlock(subnet), 'the spec has been checked');
}

/** Checks a requested subnet and adds its gateway. */
function requestedConfig(config: IPAMConfig, taken: readonly Taken[]): IPAMConfig {
  const block = blockOf(config);
  const other = taken.find((entry) => ipBlocksOverlap(entry.block, block));
  if (other !== undefined) {
    const where = formatIpBlock(other.block);
    throw refusal(
      `${unusable(config)}: it overlaps ${where} of ${other.owner}; choose another --subnet`,
    );
  }
  const { IPV4, IPV6 } = IPAMConfigAddressFamily;
  const gateway = config.gateway === '' ? gatewayOf(block) : config.gateway;
  return { ...config, gateway, family: block.family === 4 ? IPV4 : IPV6 };
}

function refuseNodeWithin(view: ReadTx, config: IPAMConfig): void {
  const block = blockOf(config);
  const node = nodeWithin(view, block);
  if (node === undefined) return;
  throw refusal(`${unusable(config)}: node ${node.name} has the address ${node.address} in it`);
}

function unusable({ subnet }: IPAMConfig): string {
  return `subnet ${subnet} cannot be used`;
}

/** Finds a node with an address in the block. An overlay there would cut the node off. */
function nodeWithin(
  view: ReadTx,
  block: IpBlock,
): { readonly name: string; readonly address: string } | undefined {
  for (const node of view.node.all()) {
    const address = addressesOfNode(node).find((ip) => ipBlockHas(block, ip));
    if (address === undefined) continue;
    return { name: node.description?.hostname || node.id, address: formatIp(address) };
  }
  return undefined;
}

/**
 * The first subnet of the default pools that is neither taken nor in quarantine. `wanted` is its
 * prefix length, or 0 for that of the cluster.
 */
function chooseSubnet(
  view: ReadTx,
  taken: readonly Taken[],
  releases: Releases,
  wanted: number,
): IpBlock {
  const cluster = view.cluster.all()[0];
  const given = cluster?.defaultAddressPool ?? [];
  const pools = given.length === 0 ? defaultAddressPools : given;
  const prefix = wanted || cluster?.subnetSize || defaultSubnetSize;
  let isQuarantined = false;
  for (const [pool, avoided] of searches(ipv4Blocks(pools), networksOfNodes(view.node.all()))) {
    if (wanted > 0 && wanted < pool.prefix) continue;
    const obstacles = [...taken.map(({ block }) => block), ...avoided];
    for (const block of subnetsOf(pool, Math.max(prefix, pool.prefix), obstacles)) {
      if (nodeWithin(view, block) !== undefined) continue;
      if (releases.quarantinedUntilMs(keyOf.subnet(formatIpBlock(block))) === 0) return block;
      isQuarantined = true;
    }
  }
  const where = `no free /${prefix} in the default address pool ${pools.join(', ')}`;
  if (isQuarantined)
    throw refusal(`${where}: the free ones were released a moment ago; try again in a minute`);
  throw refusal(`${where}: remove unused networks, or give this one a --subnet`);
}

/**
 * The pools, each with what to avoid in it: first the vicinity of the machines' networks, then only
 * those networks, then nothing. A route to a whole pool cannot be avoided.
 */
function searches(pools: readonly IpBlock[], networks: readonly IpBlock[]): [IpBlock, IpBlock[]][] {
  const vicinities = ipv4Blocks(networks.map(vicinityOf).map(formatIpBlock));
  return [[...vicinities, ...networks], networks, []].flatMap((blocks) =>
    pools.map((pool): [IpBlock, IpBlock[]] => [
      pool,
      blocks.filter((block) => !ipBlockCovers(block, pool)),
    ]),
  );
}

/** The free subnets of a pool. Skips taken blocks as a whole. */
function* subnetsOf(
  pool: IpBlock,
  prefix: number,
  taken: readonly IpBlock[],
): Generator<IpBlock, void> {
  const size = ipBlockSize({ ...pool, prefix });
  const end = pool.first + ipBlockSize(pool);
  let first = pool.first;
  for (let tried = 0; first < end && tried < subnetsTriedMax; tried++) {
    const block: IpBlock = { family: pool.family, first, prefix };
    const other = taken.find((one) => ipBlocksOverlap(one, block));
    if (other === undefined) yield block;
    const after = other === undefined ? 0n : other.first + ipBlockSize(other);
    first = after > first + size ? ((after + size - 1n) / size) * size : first + size;
  }
}

/** The length of a unique local prefix (RFC 4193). */
const sitePrefix = 48;

/** `fd`, 40 bits derived from the network's id, subnet 0. Collisions are very unlikely. */
function uniqueLocal(id: string, taken: readonly Taken[], wanted: number): IpBlock {
  const prefix = wanted || ipv6SubnetPrefix;
  if (prefix < sitePrefix)
    throw refusal(`no IPv6 subnet wider than /${sitePrefix} can be chosen: name one with --subnet`);
  for (let attempt = 0; attempt < 16; attempt++) {
    const digest = createHash('sha256').update(`${id}/${attempt}`).digest();
    const global = BigInt(`0xfd${digest.subarray(0, 5).toString('hex')}`);
    const block: IpBlock = { family: 6, first: global << 80n, prefix };
    if (!taken.some((entry) => ipBlocksOverlap(entry.block, block))) return block;
  }
  throw refusal('no free IPv6 subnet was found: give the network a --subnet');
}

export function gatewayOf({ family, first }: IpBlock): string {
  return formatIp({ family, value: first + 1n });
}

function poolConfig(block: IpBlock, family: IPAMConfigAddressFamily): IPAMConfig {
  const subnet = formatIpBlock(block);
  return IPAMConfig.create({ family, subnet, gateway: gatewayOf(block) });
}
