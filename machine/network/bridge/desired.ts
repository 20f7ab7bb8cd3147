/**
 * Computes what the kernel needs for a bridge network: a namespace with a Linux bridge, whose ports
 * lead to the containers and to the node, and the other ends of these links. Pure.
 */
import { formatIpBlock, ipBlockSize } from '#lib/ip/ip-block';
import { gatewayAddress6Of } from '#model/network/gateway-ipv6';
import { localTable, type Snapshot } from '../kernel/objects.ts';
import { loopbackUp, type Operation } from '../kernel/operations.ts';
import * as names from '../names.ts';
import type { Part } from '../sandbox/desired.ts';
import { type NftMap, type NftTable, nftTable, renderTable } from '../sandbox/nft-table.ts';
import { setSysctls } from '../sandbox/plan.ts';
import { canonicalIp, type LinkState } from '../sandbox/state.ts';
import type { NetworkStep } from '../types.ts';
import { requireBlock, withPrefixes } from './endpoints.ts';
import { requestedSysctls, settingsOf } from './options.ts';
import type { BridgeEndpoint, BridgeNetwork, InterfaceSettings } from './types.ts';

const bridgeLink = 'switch';
const nodeLink = 'node';

export function isBridgeDevice(name: string): boolean {
  return name === bridgeLink || name === nodeLink || names.shortIdOfLink(name) !== undefined;
}

export function bridgePart(network: BridgeNetwork, namespacePrefix: string): Part {
  const { mtuBytes: mtu, nodeDevice, isIsolating } = settingsOf(network);
  const port = { mtu, isUp: true, master: bridgeLink };
  const links = new Map<string, LinkState>([
    [bridgeLink, { mtu, isUp: true, isBridge: true }],
    [nodeLink, { ...port, nodeDevice }],
  ]);
  for (const { containerId, device, hardware } of network.endpoints) {
    const namespace = names.containerNamespace(namespacePrefix, containerId);
    const veth = { namespace, device, hardware };
    links.set(names.linkName(containerId), { ...port, veth, isIsolated: isIsolating });
  }
  const namespace = names.bridgeNamespace(namespacePrefix, network.id);
  // The namespace only switches frames.
  const operations = [...setSysctls({ 'net.ipv4.ip_forward': '0' }), loopbackUp];
  return { namespace, creation: { steps: [{ namespace, operations }] }, links, ownsAll: true };
}

function addAddress(address: string, device: string, isLinkLocal = false): Operation {
  return { kind: 'replace-address', device, address, hasBroadcast: true, isLinkLocal };
}

/**
 * The two halves of each subnet that Docker's bridge has too. Routes to them win over Docker's in
 * whichever order the daemons start, and vanish with the link, which gives Docker its network back.
 */
function overridingBlocks({ isTakenOver, pools }: BridgeNetwork): string[] {
  return (isTakenOver ? pools : []).flatMap(({ subnet }) => {
    const block = requireBlock(subnet);
    const lower = { ...block, prefix: block.prefix + 1 };
    return [lower, { ...lower, first: lower.first + ipBlockSize(lower) }].map(formatIpBlock);
  });
}

function addRoute(destination: string, device: string): Operation {
  return { kind: 'replace-route', destination, device };
}

/** The group comes first: the node's rules know the link by it. All steps can be repeated. */
export function planNodeSide(network: BridgeNetwork): NetworkStep[] {
  const { nodeDevice } = settingsOf(network);
  const group = network.isInternal ? names.internalBridgeGroup : names.bridgeGroup;
  const gateways = network.pools.map(({ gateway }) => gateway);
  const operations: Operation[] = [
    { kind: 'set-link', name: nodeDevice, group, isUp: true },
    ...withPrefixes(network, gateways).map((address) => addAddress(address, nodeDevice)),
    ...overridingBlocks(network).map((block) => addRoute(block, nodeDevice)),
  ];
  return [{ namespace: undefined, operations }];
}

/** What the node's end of the network lacks, and the steps that restore it. */
export function planNodeRepair(
  network: BridgeNetwork,
  node: Pick<Snapshot, 'links' | 'addresses' | 'routes'>,
): { readonly faults: string[]; readonly steps: NetworkStep[] } {
  const { nodeDevice } = settingsOf(network);
  const addresses = node.addresses.map(
    ({ device, address }) => `${device} ${address.split('/')[0]}`,
  );
  const isUp = node.links.some((link) => link.name === nodeDevice && link.isUp);
  const subnets = [...network.pools.map(({ subnet }) => subnet), ...overridingBlocks(network)];
  const unrouted = subnets.filter((subnet) => {
    const [start = '', length] = subnet.split('/');
    return !node.routes.some(
      ({ destination }) => destination === `${canonicalIp(start)}/${length}`,
    );
  });
  const faults = [
    ...(isUp ? [] : [`link ${nodeDevice} is down`]),
    ...network.pools
      .map(({ gateway }) => `${nodeDevice} ${canonicalIp(gateway)}`)
      .flatMap((text) => (addresses.includes(text) ? [] : `missing address ${text}`)),
    ...unrouted.map((subnet) => `missing route ${subnet} dev ${nodeDevice}`),
  ];
  const operations = unrouted.map((subnet) => addRoute(subnet, nodeDevice));
  const routes = operations.length === 0 ? [] : [{ namespace: undefined, operations }];
  return { faults, steps: faults.length === 0 ? [] : [...planNodeSide(network), ...routes] };
}

/** Priorities beyond this are ranked as equal, so that a metric fits into 32 bits. */
const priorityMax = 2 ** 14;
const positionsMax = 2 ** 14;
const internalMetric = 2 ** 30;

/**
 * Ranks a network among those of its container, lowest first: open before internal, then by
 * priority, then by the number of the interface. An interface without a number is ranked by the id
 * of its network. Each network has routes of its own, so the next takes over when one is disconnected.
 */
function metricOf({ id, isInternal }: BridgeNetwork, { device, priority = 0 }: BridgeEndpoint) {
  const rank = priorityMax - Math.max(-priorityMax, Math.min(priority, priorityMax));
  const number = /^eth(\d{1,3})$/.exec(device)?.[1];
  const position = number ? Number(number) : positionsMax / 2 + Number.parseInt(id.slice(0, 3), 16);
  return (isInternal ? internalMetric : 0) + rank * positionsMax + position;
}

/**
 * Sends multicasts and 255.255.255.255 of programs that name no interface to the network. They would
 * otherwise follow the default route to the gateway network, where no neighbour listens.
 */
function multicastRoutes(network: BridgeNetwork, endpoint: BridgeEndpoint): Operation[] {
  const metric = metricOf(network, endpoint);
  const route = { kind: 'replace-route', device: endpoint.device, metric } as const;
  // For IPv6 the kernel has a route to ff00::/8 on every interface, so only longer prefixes win.
  const groups6 = network.pools.length > 1 ? ['ff00::/9', 'ff80::/9'] : [];
  const route6 = { ...route, type: 'multicast', table: localTable } as const;
  return [
    ...['224.0.0.0/4', '255.255.255.255'].map((destination) => ({ ...route, destination })),
    ...groups6.map((destination) => ({ ...route6, destination })),
  ];
}

/** The default route stays on the gateway network. All steps can be repeated. */
export function planContainerSide(
  network: BridgeNetwork,
  endpoint: BridgeEndpoint,
  namespace: string,
): NetworkStep[] {
  const { device, addresses } = endpoint;
  const operations: Operation[] = [
    // Neighbours may remember the MAC address of the previous owner of the IP address.
    ...setSysctls({ [`net.ipv4.conf.${device}.arp_notify`]: '1' }),
    ...withPrefixes(network, addresses).map((address) => addAddress(address, device)),
    { kind: 'set-link', name: device, isUp: true },
    ...multicastRoutes(network, endpoint),
  ];
  return [{ namespace, operations }, ...planInterface(endpoint, namespace, device)];
}

/** Plans the link-local addresses and kernel settings that the user asked for. */
export function planInterface(
  wanted: InterfaceSettings,
  namespace: string,
  device: string,
): NetworkStep[] {
  const operations = (wanted.linkLocalAddresses ?? []).map((address) =>
    addAddress(`${address}/${address.includes(':') ? 64 : 16}`, device, true),
  );
  if (operations.length > 0) {
    // The resolver's address is link-local, too, and must keep its route.
    const via = names.gatewayAddress;
    operations.push({ kind: 'replace-route', destination: names.hostAddress, via });
  }
  operations.push(...setSysctls(requestedSysctls(wanted, device)));
  return operations.length === 0 ? [] : [{ namespace, operations }];
}

/**
 * Published ports arrive at the container's address on the gateway network, but many servers listen
 * only on the address of their hostname. This passes the connections on to `address`, if there is
 * one. UDP is left alone: a socket that is bound to no address would answer from the wrong one.
 */
export function planPortTarget(
  namespace: string,
  gatewayDevice: string,
  tcpPorts: readonly number[],
  address: string | undefined,
): NetworkStep[] {
  const match = `iifname "${gatewayDevice}" tcp dport { ${tcpPorts.join(', ')} }`;
  const rules = [
    'type nat hook prerouting priority dstnat; policy accept;',
    ...(address === undefined ? [] : [`${match} dnat to ${address}`]),
  ];
  const table = nftTable('ip', 'published', { prerouting: rules });
  return [{ namespace, operations: [{ kind: 'write-tables', text: renderTable(table) }] }];
}

/**
 * Clustered programs may announce the address of their default route, on the gateway network. This
 * table of the gateway sandbox marks packets between containers that share a network, so they pass.
 */
export function neighboursTable(networks: readonly BridgeNetwork[]): NftTable {
  const maps = new Map<string, NftMap>();
  const rules = ['type filter hook forward priority filter - 1; policy accept;'];
  for (const network of networks) {
    if (network.endpoints.length < 2 || settingsOf(network).isIsolating) continue;
    const v4 = network.endpoints.map(({ gatewayAddress }) => gatewayAddress);
    for (const [family, type, addresses] of [
      ['ip', 'ipv4_addr', v4],
      ['ip6', 'ipv6_addr', v4.map(gatewayAddress6Of)],
    ] as const) {
      const set = `${family}_${names.shortId(network.id)}`;
      maps.set(set, { kind: 'set', type, elements: new Map(addresses.map((each) => [each, ''])) });
      const match = `ct state new ${family} saddr @${set} ${family} daddr @${set}`;
      rules.push(`${match} meta mark set ${names.neighbourMark}`);
    }
  }
  return { ...nftTable('inet', 'neighbours', { forward: rules }), maps };
}
