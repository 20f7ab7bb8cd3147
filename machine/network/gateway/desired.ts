/** Says what the gateway network needs on the node and in the sandbox, apart from endpoints. Pure. */

import { ipBlockHas, parseIp, requireIpv4Block } from '#lib/ip/ip-block';
import { gatewayAddress6Of, gatewaySubnet6Of } from '#model/network/gateway-ipv6';
import { ownAddress } from '../addresses/address-pool.ts';
import { localTable, type Route } from '../kernel/objects.ts';
import * as names from '../names.ts';
import type { Part, Removal } from '../sandbox/desired.ts';
import type { Ownership } from '../sandbox/observe.ts';
import { indexAddresses, indexRoutes, type LinkState } from '../sandbox/state.ts';
import { nodeSysctls, routerSysctls, setPresentSysctls } from '../sandbox/sysctls.ts';
import type { DesiredGateway, NetworkSettings } from '../types.ts';
import { forwardingTables } from './forwarding.ts';
import { hostTables, sandboxTables } from './rules.ts';

const devices = ['lo', names.hostLink, names.uplink];

/** The same on the node, in the sandbox and in a container, where the name of the link varies. */
export const ownership: Ownership = {
  ownsDevice: (name) =>
    devices.includes(name) || /^eth\d+$/.test(name) || names.shortIdOfLink(name) !== undefined,
  ownsLoopback: true,
  rules: 'none',
};

const up: LinkState = { isUp: true };

/** The sandbox goes first, because it creates the link to the node. */
export function gatewayParts(
  desired: DesiredGateway,
  settings: NetworkSettings,
  release: () => Promise<void>,
): readonly [sandbox: Part, node: Part] {
  const sandbox = sandboxPart(desired, settings);
  const steps = [{ namespace: sandbox.namespace, operations: [setPresentSysctls(routerSysctls)] }];
  return [
    {
      ...sandbox,
      creation: { release, steps },
      sysctls: routerSysctls,
      tables: sandboxTables(desired),
      isReformatted: true,
    },
    {
      ...nodePart(desired),
      tables: [...hostTables(desired), ...forwardingTables(settings.forwarding, desired.hasIpv6)],
      isReformatted: true,
      sysctls: nodeSysctls(desired.hasIpv6),
    },
  ];
}

/** The node's side, and the sandbox with everything in it. Forwarding and its tables stay. */
export function gatewayRemoval(options: NetworkSettings & { hasIpv6: boolean }): Removal[] {
  const families = options.hasIpv6 ? ['ip', 'ip6'] : ['ip'];
  const removesTables = families.map((family) => ({ family, name: names.hostTable }));
  const removesLink = (name: string): boolean => name === names.hostLink;
  return [
    { namespace: undefined, removesLink, removesTables },
    { namespace: names.sandboxName(options.namespacePrefix), removesLink, removesNamespace: true },
  ];
}

/**
 * Routes to the other end of the link between node and sandbox, which all its other routes need.
 * The kernel has such routes itself, but does not restore them after `ip route flush`.
 */
function peerRoutes(link: string, peer: string, hasIpv6: boolean): Route[] {
  const peers = hasIpv6 ? [peer, gatewayAddress6Of(peer)] : [peer];
  return peers.map((destination) => ({ destination, device: link }));
}

/**
 * Marks a second route to the node's block, which no packet takes. A Docker Engine avoids only the
 * subnets of routes without a router when it chooses one for a new network.
 */
const reservingMetric = 1_000_000;

/** The node's end of the link to the sandbox. */
function nodePart(desired: DesiredGateway): Part {
  const { hostLink } = names;
  const addresses = [
    `${names.hostAddress}/${names.uplinkPrefixLength}`,
    ...bridgeAddresses(desired).map((address) => `${address}/32`),
  ];
  const routes = peerRoutes(hostLink, names.uplinkAddress, desired.hasIpv6);
  for (const destination of hostRoutes(desired)) {
    const via = destination.includes(':') ? names.uplinkAddress6 : names.uplinkAddress;
    routes.push({ destination, via, device: hostLink });
  }
  if (desired.localBlock !== undefined)
    routes.push({ destination: desired.localBlock, device: hostLink, metric: reservingMetric });
  if (desired.hasIpv6) {
    addresses.push(`${names.hostAddress6}/${names.uplinkPrefixLength6}`);
    // Replies to connections from localhost arrive on this link. IPv4 has `route_localnet` for that.
    routes.push({ destination: '::1', type: 'local', device: hostLink, table: localTable });
  }
  // Before the address block is known, keep all routes: containers may need them.
  const hasBlock = ownBlocks(desired).length > 0;
  const hasOldAddresses = oldAddressesOf(desired).length > 0;
  return {
    namespace: undefined,
    links: new Map([[hostLink, up]]),
    addresses: indexAddresses(addresses.map((address) => ({ device: hostLink, address }))),
    routes: indexRoutes(routes),
    ownsRoute: ({ via, device, isOnlink, metric }) =>
      hasBlock &&
      device === hostLink &&
      !isOnlink &&
      (via === names.uplinkAddress || via === names.uplinkAddress6 || metric === reservingMetric),
    // The node keeps its address in an earlier block while containers of that block may use it.
    ownsAddress: ({ device, address }) =>
      !hasOldAddresses && device === hostLink && address.endsWith('/32'),
  };
}

/** The sandbox without containers and without the tunnel, which mesh/desired.ts describes. */
function sandboxPart(desired: DesiredGateway, settings: NetworkSettings): Part {
  const { uplink } = names;
  const addresses = [
    { device: uplink, address: `${names.uplinkAddress}/${names.uplinkPrefixLength}` },
    { device: 'lo', address: `${names.gatewayAddress}/32` },
  ];
  const routes = peerRoutes(uplink, names.hostAddress, desired.hasIpv6);
  for (const destination of ['default', ...bridgeAddresses(desired)])
    routes.push({ destination, via: names.hostAddress, device: uplink });
  if (desired.hasIpv6) {
    addresses.push({
      device: uplink,
      address: `${names.uplinkAddress6}/${names.uplinkPrefixLength6}`,
    });
    routes.push({ destination: '::/0', via: names.hostAddress6, device: uplink });
  }
  // Without these routes, packets to an unused address would bounce between node and sandbox.
  for (const destination of unreachableBlocks(desired))
    routes.push({ destination, type: 'unreachable' });
  const nodeEnd = { nodeDevice: names.hostLink, replacesNodeDevice: true };
  const link = { ...up, ...nodeEnd, mtu: settings.mtuBytes, keepsMtu: true };
  const links = new Map([
    ['lo', up],
    [uplink, link],
  ]);
  return {
    namespace: names.sandboxName(settings.namespacePrefix),
    links,
    addresses: indexAddresses(addresses),
    routes: indexRoutes(routes),
    ownsRoute: ({ type }) => type === 'unreachable' && ownBlocks(desired).length > 0,
  };
}

/** The addresses of earlier blocks that containers still have. */
function oldAddressesOf(desired: DesiredGateway): string[] {
  const blocks = ownBlocks(desired).map(requireIpv4Block);
  return desired.endpoints
    .map(({ address }) => address.v4)
    .filter((address) => {
      const ip = parseIp(address);
      return ip === undefined || !blocks.some((block) => ipBlockHas(block, ip));
    });
}

/** Routes to the address blocks, and to addresses of earlier blocks. */
function hostRoutes(desired: DesiredGateway): string[] {
  const subnets = [...new Set([...ownBlocks(desired), ...(desired.mesh?.subnets ?? [])])];
  const oldAddresses = oldAddressesOf(desired);
  const routes6 = desired.hasIpv6
    ? [...subnets.map(gatewaySubnet6Of), ...oldAddresses.map(gatewayAddress6Of)]
    : [];
  return [...subnets, ...oldAddresses, ...routes6];
}

/**
 * The node has an address in its own block: many setups expect it at 172.17.0.1. After a change of
 * the settings a container may have that address, and keeps it until it stops.
 */
function bridgeAddresses({ localBlock, localAddress, endpoints }: DesiredGateway): string[] {
  if (localBlock === undefined) return [];
  const own = localAddress ?? ownAddress(requireIpv4Block(localBlock));
  return endpoints.some(({ address }) => address.v4 === own) ? [] : [own];
}

function ownBlocks({ block, localBlock }: DesiredGateway): string[] {
  return [block, localBlock].flatMap((each) => each ?? []);
}

function unreachableBlocks(desired: DesiredGateway): string[] {
  const blocks = ownBlocks(desired);
  return desired.hasIpv6 ? [...blocks, ...blocks.map(gatewaySubnet6Of)] : blocks;
}
