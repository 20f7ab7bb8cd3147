/** Reads the options that set the addresses and the defaults of this node's networks. Pure. */

import {
  bitsOf,
  blockAround,
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlockSize,
  ipBlocksOverlap,
  parseIp,
} from '#lib/ip/ip-block';
import { parsePairs } from '#lib/text/units';
import { ownAddress } from '#machine/network/addresses/address-pool';
import { blockOf, specialBlocks } from '#machine/network/addresses/local-block';
import { validateOptions } from '#machine/network/bridge/options';
import type { NetworkDefaults } from '#machine/network/defaults';
import type { FixedBlock, SubnetPool } from '#machine/network/subnet-pools';
import { mtuMax, mtuMinIpv6 } from '#model/base/limits';
import { validateMtu } from '#model/checks/mtu';
import { defaultGatewayRange } from '#model/network/gateway-range';
import { mtuOption } from '#model/network/network';
import { type OptionReader, unusable } from './option-reader.ts';

/** The options of DNS are read with those of containers. */
type AddressDefaults = Omit<NetworkDefaults, 'dns' | 'hostGatewayIps'>;

/** A subnet needs four addresses: its own, the node's, one for a container, and the broadcast. */
const hostBitsMin = 2;
/** No private block is wider. */
const prefixMin = 8;
const swarmAdvice = `the swarm gives its tasks addresses of ${defaultGatewayRange} by default: choose others`;

export function readNetworkDefaults(read: OptionReader): AddressDefaults {
  const networkOptions = networkOptionsOf(read);
  const bridge = read.parse('bip', bipOf);
  // Containers of bridge networks reach the outside through the interface that `mtu` is for.
  const ofBridges = Number(networkOptions.bridge?.[mtuOption] ?? Number.NaN);
  return {
    addressing: {
      pools: read.each('default-address-pool', poolOf),
      reserved: [defaultGatewayRange],
      bridge: read.parse('fixed-cidr', (text) => withRange(bridge, text)) ?? bridge,
    },
    mtuBytes:
      read.parse('mtu', mtuOf) ??
      (Number.isNaN(ofBridges) ? undefined : Math.max(ofBridges, mtuMinIpv6)),
    hostIp: read.parse('ip', hostIpOf) ?? '',
    isBridgeIsolating: read.flag('icc') === false,
    routesOtherNetworks: read.flag('ip-forward-no-drop') === true,
    networkOptions,
  };
}

/** Returns the block around an address with a prefix length, if containers can use it. */
function usableBlock(text: string, example: string): IpBlock {
  const block = blockAround(text);
  if (block === undefined) throw unusable(`${JSON.stringify(text)} must be like ${example}`);
  const special = specialBlocks.find((each) => overlaps(each, block));
  if (special !== undefined) throw unusable(`${text} overlaps the reserved addresses ${special}`);
  return block;
}

function overlaps(text: string, block: IpBlock): boolean {
  return blockOf(text).some((other) => ipBlocksOverlap(other, block));
}

function bridgeBlock(text: string, example: string): IpBlock {
  const block = usableBlock(text, example);
  const prefixMax = bitsOf(4) - hostBitsMin;
  if (block.family !== 4 || block.prefix < prefixMin || block.prefix > prefixMax) {
    throw unusable(`${text} must be IPv4 with a prefix length from ${prefixMin} to ${prefixMax}`);
  }
  if (overlaps(defaultGatewayRange, block))
    throw unusable(`${text} cannot be used: ${swarmAdvice}`);
  return block;
}

function bipOf(text: string): FixedBlock {
  const block = bridgeBlock(text, '172.26.0.1/16');
  const [gateway = ''] = text.split('/');
  const offset = (parseIp(gateway)?.value ?? 0n) - block.first;
  if (offset === 0n || offset === ipBlockSize(block) - 1n) {
    const example = `${ownAddress(block)}/${block.prefix}`;
    throw unusable(`${text} must be the node's own address in the subnet, such as ${example}`);
  }
  const subnet = formatIpBlock(block);
  return { subnet, gateway, range: subnet };
}

/** Without `bip`, the range is the whole subnet, as for dockerd. */
function withRange(bridge: FixedBlock | undefined, text: string): FixedBlock {
  const block = bridgeBlock(text, '172.26.1.0/24');
  const range = formatIpBlock(block);
  if (bridge === undefined) return { subnet: range, gateway: ownAddress(block), range };
  if (blockOf(bridge.subnet).some((outer) => ipBlockCovers(outer, block))) {
    return { ...bridge, range };
  }
  throw unusable(`${text} must be a part of ${bridge.subnet}, the subnet of "bip"`);
}

/** `base=10.10.0.0/16,size=24`. As for dockerd, a size wider than the base means the whole base. */
function poolOf(text: string): SubnetPool {
  const { base = '', size = '', ...others } = parsePairs(text.toLowerCase().split(','));
  if (Object.keys(others).length > 0 || !/^\d{1,3}$/.test(size)) {
    throw unusable(`${text} must have a base and a size, such as 10.10.0.0/16 and 24`);
  }
  const block = usableBlock(base, '10.10.0.0/16');
  const prefix = Math.max(Number(size), block.prefix);
  const sizeMax = bitsOf(block.family) - hostBitsMin;
  if (prefix > sizeMax) {
    throw unusable(`the size for ${base} is a prefix length, and must be at most ${sizeMax}`);
  }
  if (blockOf(defaultGatewayRange).some((swarm) => ipBlockCovers(swarm, block))) {
    throw unusable(`${base} cannot be used: ${swarmAdvice}`);
  }
  return { base: formatIpBlock(block), size: prefix };
}

/** Zero stands for the default, as for dockerd. */
function mtuOf(text: string): number | undefined {
  if (text === '0') return undefined;
  const bytes = /^\d+$/.test(text) ? Number(text) : 0;
  if (bytes >= mtuMinIpv6 && bytes <= mtuMax) return bytes;
  throw unusable(`${text} must be a number from ${mtuMinIpv6}, which IPv6 needs, to ${mtuMax}`);
}

function hostIpOf(text: string): string {
  // As in Docker, this default opens both families, although a port that names it opens only IPv4.
  if (text === '0.0.0.0') return '';
  if (parseIp(text) !== undefined) return text;
  throw unusable(`${JSON.stringify(text)} is not an IP address`);
}

/** `driver=key=value`. */
function networkOptionsOf(read: OptionReader): NetworkDefaults['networkOptions'] {
  const entries = read.each('default-network-opt', (text) => {
    const [, driver = '', key = '', value = ''] = /^(\w[^=]*)=([^=]+)=(.*)$/.exec(text) ?? [];
    if (driver === '') throw unusable(`${text} must be driver=key=value`);
    if (driver === 'bridge') validateOptions({ [key]: value }, false);
    else if (key === mtuOption) validateMtu(key, value, false);
    return { driver, option: [key, value] as const };
  });
  const drivers = [...Map.groupBy(entries, ({ driver }) => driver)];
  return Object.fromEntries(
    drivers.map(([driver, own]) => [driver, Object.fromEntries(own.map(({ option }) => option))]),
  );
}
