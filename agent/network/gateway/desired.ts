/**
 * Says which links, addresses and routes the gateway network needs: on the node, in the sandbox, and
 * at both ends of each container's link. Pure.
 */
import { ipBlockHas, parseIp, requireIpv4Block } from '#lib/ip/ip-block';
import { gatewayAddress6Of, gatewaySubnet6Of } from '#proto/model/mesh/gateway-ipv6';
import { hardwareAddress } from '#proto/model/network';
import { ownAddress } from '../addresses/address-pool.ts';
import * as names from '../names.ts';
import type { Part } from '../sandbox/part.ts';
import type { LinkState } from '../sandbox/state.ts';
import type { AddressPair, DesiredGateway, Endpoint, NetworkSettings } from '../types.ts';

const up: LinkState = { isUp: true };
const toSandbox = `via ${names.uplinkAddress} dev ${names.hostLink}`;
const toSandbox6 = `via ${names.uplinkAddress6} dev ${names.hostLink}`;

/** The node's end of the link to the sandbox. */
export function nodePart(desired: DesiredGateway): Part {
  const { hostLink } = names;
  const addresses = [
    `${names.hostAddress}/${names.uplinkPrefixLength}`,
    ...bridgeAddresses(desired).map((address) => `${address}/32`),
  ];
  const routes = new Map(
    hostRoutes(desired).map((route) => [route, route.includes(':') ? toSandbox6 : toSandbox]),
  );
  if (desired.hasIpv6) {
    addresses.push(`${names.hostAddress6}/${names.uplinkPrefixLength6}`);
    // Replies to connections from localhost arrive on this link. IPv4 has `route_localnet` for that.
    routes.set('::1 table local', `local dev ${hostLink}`);
  }
  // Before the address block is known, keep all routes: containers may need them.
  const hasBlock = desired.block !== undefined || desired.localBlock !== undefined;
  return {
    namespace: undefined,
    links: new Map([[hostLink, up]]),
    addresses: new Set(addresses.map((address) => `${hostLink} ${address}`)),
    routes,
    ownsRoute: (nextHop) => hasBlock && (nextHop === toSandbox || nextHop === toSandbox6),
    ownsAddress: (text) => text.startsWith(`${hostLink} `) && text.endsWith('/32'),
  };
}

/** The sandbox without containers and without the tunnel, which mesh/desired.ts describes. */
export function sandboxPart(desired: DesiredGateway, settings: NetworkSettings): Part {
  const { uplink } = names;
  const toNode = `via ${names.hostAddress} dev ${uplink}`;
  const addresses = new Set([
    `${uplink} ${names.uplinkAddress}/${names.uplinkPrefixLength}`,
    `lo ${names.gatewayAddress}/32`,
  ]);
  const routes = new Map(['default', ...bridgeAddresses(desired)].map((to) => [to, toNode]));
  if (desired.hasIpv6) {
    addresses.add(`${uplink} ${names.uplinkAddress6}/${names.uplinkPrefixLength6}`);
    routes.set('::/0', `via ${names.hostAddress6} dev ${uplink}`);
  }
  // Without these routes, packets to an unused address would bounce between node and sandbox.
  for (const block of unreachableBlocks(desired)) routes.set(block, 'unreachable');
  const link = { ...up, mtu: settings.mtuBytes, keepsMtu: true, nodeDevice: names.hostLink };
  const links = new Map([
    ['lo', up],
    [uplink, link],
  ]);
  return { namespace: names.sandboxName(settings.namespacePrefix), links, addresses, routes };
}

/** The sandbox's end of a container's link. */
export function endpointPart(endpoint: Endpoint, settings: NetworkSettings): Part {
  const link = names.linkName(endpoint.containerId);
  const hardware = hardwareOf(endpoint);
  const namespace = names.containerNamespace(settings.namespacePrefix, endpoint.containerId);
  const veth = { namespace, device: names.containerInterface, hardware };
  const own = addressesOf(endpoint.address);
  const addresses = new Set([`${link} ${names.gatewayAddress}/32`]);
  if (endpoint.address.v6 !== undefined) addresses.add(`${link} ${names.gatewayAddress6}/64`);
  return {
    namespace: names.sandboxName(settings.namespacePrefix),
    links: new Map([[link, { ...up, mtu: settings.mtuBytes, keepsMtu: true, veth }]]),
    addresses,
    routes: new Map(own.map((address) => [address, `dev ${link}`])),
    neighbours: new Map(own.map((address) => [`${address} dev ${link}`, hardware])),
  };
}

/** The container's end of its link. Without `hardware`, it may have any MAC address. */
export function containerPart(
  { containerId, address: { v4, v6 } }: Endpoint,
  { namespacePrefix }: NetworkSettings,
  hardware?: string,
): Part {
  const device = names.containerInterface;
  const addresses = new Set([`${device} ${v4}/32`]);
  const routes = new Map([
    [names.gatewayAddress, `dev ${device}`],
    ['default', `via ${names.gatewayAddress} dev ${device}`],
  ]);
  if (v6 !== undefined) {
    addresses.add(`${device} ${v6}/128`);
    routes.set('::/0', `via ${names.gatewayAddress6} dev ${device} onlink`);
  }
  const links = new Map([
    ['lo', up],
    [device, { ...up, hardware }],
  ]);
  const namespace = names.containerNamespace(namespacePrefix, containerId);
  return { namespace, links, addresses, routes };
}

export function hardwareOf({ hardware, address }: Endpoint): string {
  return hardware ?? hardwareAddress(address.v4);
}

/**
 * The sandbox forwards packets of all containers. Strict reverse-path filtering on their links
 * prevents spoofed source addresses.
 */
export const sandboxSysctls = {
  'net.ipv4.ip_forward': '1',
  'net.ipv4.conf.all.rp_filter': '0',
  'net.ipv4.conf.default.rp_filter': '1',
  'net.ipv4.conf.all.send_redirects': '0',
  'net.ipv4.conf.default.send_redirects': '0',
  // No limit per client: each refused connection gets an ICMP error instead of a timeout.
  'net.ipv4.icmp_ratelimit': '0',
  // No global limit: a container that is refused a thousand times per second would use it up, and
  // other nodes would take this one for dead, because it answers probes with ICMP errors.
  'net.ipv4.icmp_ratemask': '0',
} as const;

export const sandboxSysctls6 = {
  'net.ipv6.conf.all.forwarding': '1',
  'net.ipv6.icmp.ratelimit': '0',
} as const;

export const hostSysctls = {
  'net.ipv4.ip_forward': '1',
  // Replies to connections from localhost arrive on this link.
  [`net.ipv4.conf.${names.hostLink}.route_localnet`]: '1',
  [`net.ipv4.conf.${names.hostLink}.rp_filter`]: '0',
} as const;

/** Routes to the address blocks, and to addresses of earlier blocks that containers still have. */
function hostRoutes(desired: DesiredGateway): string[] {
  const subnets = blocksOf(desired);
  const blocks = [desired.block, desired.localBlock].flatMap((block) =>
    block === undefined ? [] : [requireIpv4Block(block)],
  );
  const oldAddresses = desired.endpoints
    .map(({ address }) => address.v4)
    .filter((address) => {
      const ip = parseIp(address);
      return ip === undefined || !blocks.some((block) => ipBlockHas(block, ip));
    });
  const routes6 = desired.hasIpv6
    ? [...subnets.map(gatewaySubnet6Of), ...oldAddresses.map(gatewayAddress6Of)]
    : [];
  return [...subnets, ...oldAddresses, ...routes6];
}

/** The node has the first address of its own block: many setups expect it at 172.17.0.1. */
function bridgeAddresses({ localBlock }: DesiredGateway): string[] {
  return localBlock === undefined ? [] : [ownAddress(requireIpv4Block(localBlock))];
}

/** The node's own blocks, and the subnets that contain the blocks of the other nodes. */
function blocksOf({ block, localBlock, mesh }: DesiredGateway): string[] {
  const own = [block, localBlock].flatMap((each) => each ?? []);
  return [...new Set([...own, ...(mesh?.subnets ?? [])])];
}

function unreachableBlocks(desired: DesiredGateway): string[] {
  const blocks = blocksOf(desired);
  return desired.hasIpv6 ? [...blocks, ...blocks.map(gatewaySubnet6Of)] : blocks;
}

/** One address per family. */
export function addressesOf({ v4, v6 }: AddressPair): string[] {
  return v6 === undefined ? [v4] : [v4, v6];
}
