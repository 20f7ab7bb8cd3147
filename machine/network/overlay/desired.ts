/**
 * Computes the desired state of an overlay network's namespace on this node: the tunnel to the
 * other nodes, a route per container and a virtual address per service. Pure.
 */

import { isIPv6 } from 'node:net';
import { parseIpBlock, requireIpv4Block } from '#lib/ip/ip-block';
import { isEncryptedPath } from '#model/network/public-traffic';
import { endpointKey, findNode, serviceKey } from '#model/network/table-rows';
import { encryptedTunnelPort } from '#model/network/tunnel-ports';
import type { NetworkTable, TableEndpoint, TableNode, TableService } from '#proto/gen/shoal';
import { ownAddress } from '../addresses/address-pool.ts';
import { everyIpv4, everyIpv6 } from '../host-addresses.ts';
import type { Address, Neighbour, TunnelEntry } from '../kernel/objects.ts';
import {
  containerHardware,
  gatewayAddress,
  gatewayAddress6,
  linkName,
  resetRules,
} from '../names.ts';
import { fittestOf, inKeyOrder, readyByService, withoutGone } from '../rows/backends.ts';
import { balanceTarget, chainOf, type Split } from '../sandbox/balancer.ts';
import type { DesiredSandbox } from '../sandbox/desired.ts';
import {
  type Chains,
  type Maps,
  type NftTable,
  nftTable,
  type Target,
} from '../sandbox/nft-table.ts';
import {
  nodeNumberMax,
  tunnelAddress,
  tunnelAddress6,
  tunnelHardware,
} from '../sandbox/numbers.ts';
import { sourceTable6 } from '../sandbox/source-check.ts';
import {
  canonicalIp,
  type Entries,
  indexEntries,
  type LinkState,
  type SandboxState,
} from '../sandbox/state.ts';
import {
  wireguardAddress,
  wireguardNumberMax,
  wireguardOverheadBytes,
} from '../wireguard/numbers.ts';

/** A container of this node on the network. */
export interface OverlayEndpoint {
  readonly containerId: string;
  /** Name of the container's namespace. */
  readonly namespace: string;
  /** Name of the interface in that namespace. */
  readonly device: string;
  /** Without prefix length. */
  readonly addresses: readonly string[];
}

export interface TunnelOptions {
  readonly tunnelPort: number;
  /** The machine's addresses. If they are absent, it has the address in its row. */
  readonly localAddresses?: readonly string[] | undefined;
}

export interface OverlayOptions extends TunnelOptions {
  readonly nodeId: string;
}

/** The node's own row; undefined while the managers have not written it or it is unusable. */
export function ownNode(table: NetworkTable, nodeId: string): TableNode | undefined {
  const node = findNode(table, nodeId);
  return node === undefined || node.address === '' || node.number > nodeNumberMax
    ? undefined
    : node;
}

/** The node's own row, if the overlay's tunnel can end here. */
export function ownTunnelEnd(table: NetworkTable, nodeId: string): TableNode | undefined {
  const own = ownNode(table, nodeId);
  return own !== undefined && table.encrypted && own.number > wireguardNumberMax ? undefined : own;
}

/**
 * Undefined while the node's own row is missing: the tunnel needs its address. `members` are the
 * endpoints of the services, if the table is a slice that lacks some.
 */
export function desiredOverlay(
  table: NetworkTable,
  endpoints: readonly OverlayEndpoint[],
  silentNodes: ReadonlySet<string>,
  options: OverlayOptions,
  members: readonly TableEndpoint[] = table.endpoints,
): DesiredSandbox | undefined {
  const own = ownTunnelEnd(table, options.nodeId);
  if (own === undefined) return undefined;
  const state = stateOf(withoutGone(table, silentNodes), own, endpoints, options);
  const balancer = balancerTable(
    table,
    endpoints,
    readyByService(members, silentNodes),
    options.nodeId,
  );
  return { state, tables: hasIpv6(table) ? [balancer, sourceTable6] : [balancer] };
}

/** The tunnel's links, and the entries for all other nodes. */
export function tunnelState(table: NetworkTable, own: TableNode, options: TunnelOptions): Entries {
  const links = new Map<string, LinkState>();
  const addresses: Address[] = [];
  const has6 = hasIpv6(table);
  const mtu = tunnelMtu(table);
  const addLinkTo = (peer: TableNode): string => {
    const name = linkTo(table, own, peer);
    if (links.has(name)) return name;
    const isEncrypted = encrypts(table, own, peer) && own.number <= wireguardNumberMax;
    const tunnel = {
      vni: table.vni,
      port: isEncrypted ? encryptedTunnelPort : table.tunnelPort || options.tunnelPort,
      local: isEncrypted ? wireguardAddress(own.number) : sourceOf(own, options),
      hardware: tunnelHardware(own.number),
    };
    links.set(name, { mtu, isUp: true, tunnel });
    addresses.push({ device: name, address: `${tunnelAddress(own.number)}/32` });
    if (has6) addresses.push({ device: name, address: `${tunnelAddress6(own.number)}/64` });
    return name;
  };
  addLinkTo(own);
  const neighbours: Neighbour[] = [];
  const tunnels: TunnelEntry[] = [];
  for (const peer of peersOf(table, own)) {
    const device = addLinkTo(peer);
    const hardware = tunnelHardware(peer.number);
    neighbours.push({ device, hardware, address: tunnelAddress(peer.number) });
    if (has6) neighbours.push({ device, hardware, address: tunnelAddress6(peer.number) });
    const address = encrypts(table, own, peer) ? wireguardAddress(peer.number) : peer.address;
    tunnels.push({ device, hardware, address });
  }
  return { links, addresses, routes: [], neighbours, tunnels, rules: [] };
}

/** The kernel sends nothing from an address that it lacks. Behind NAT, the route chooses one. */
function sourceOf({ address }: TableNode, { localAddresses }: TunnelOptions): string {
  if (localAddresses?.includes(canonicalIp(address)) !== false) return address;
  return isIPv6(address) ? everyIpv6 : everyIpv4;
}

/**
 * The link that leads to the peer. With the node's own row, it is the link that the node always has.
 * A link has one source address and one port, so public paths have their own, with a leading zero. It
 * exists before a path moves to it: without any route, packets would take the default one.
 */
export function linkTo(table: NetworkTable, own: TableNode, peer: TableNode): string {
  const isPublic = isEncryptedPath(own, peer) && !table.encrypted;
  return isPublic && own.number <= wireguardNumberMax ? `vx0${table.vni}` : `vx${table.vni}`;
}

function encrypts({ encrypted }: NetworkTable, own: TableNode, peer: TableNode): boolean {
  return encrypted || isEncryptedPath(own, peer);
}

/**
 * Containers that ran before a path was encrypted keep their larger MTU. The tunnel takes their
 * packets, and the node fragments them inside WireGuard. Refusing them would need ICMP errors, which
 * may not reach the clients of published ports.
 */
function tunnelMtu({ mtu, encrypted, nodes }: NetworkTable): number {
  const isNarrowed = !encrypted && nodes.some(({ isEncrypted }) => isEncrypted);
  return isNarrowed ? mtu + wireguardOverheadBytes : mtu;
}

function hasIpv6({ subnets }: NetworkTable): boolean {
  return subnets.some((subnet) => subnet.includes(':'));
}

export function peersOf(table: NetworkTable, own: TableNode): TableNode[] {
  return table.nodes.filter((node) => {
    if (node.nodeId === own.nodeId || node.address === '') return false;
    if (encrypts(table, own, node)) return Math.max(own.number, node.number) <= wireguardNumberMax;
    // Both ends of a plain tunnel need addresses of the same family.
    return node.number <= nodeNumberMax && isIPv6(node.address) === isIPv6(own.address);
  });
}

function stateOf(
  table: NetworkTable,
  own: TableNode,
  endpoints: readonly OverlayEndpoint[],
  options: OverlayOptions,
): SandboxState {
  const entries = tunnelState(table, own, options);
  const { addresses, routes } = entries;
  for (const destination of table.subnets) routes.push({ destination, type: 'unreachable' });
  addresses.push({ device: 'lo', address: `${gatewayAddress}/32` });
  const nextHops = new Map(
    peersOf(table, own).map((peer) => [
      peer.nodeId,
      {
        4: tunnelAddress(peer.number),
        6: tunnelAddress6(peer.number),
        device: linkTo(table, own, peer),
      },
    ]),
  );
  for (const endpoint of inKeyOrder(table.endpoints, endpointKey)) {
    const nextHop = nextHops.get(endpoint.nodeId);
    if (nextHop === undefined) continue;
    const { device } = nextHop;
    for (const destination of endpoint.addresses)
      routes.push({ destination, via: nextHop[familyOf(destination)], device, isOnlink: true });
  }
  for (const port of endpoints) addEndpoint(port, table.mtu, entries);
  return indexEntries(entries);
}

function addEndpoint(endpoint: OverlayEndpoint, mtu: number, state: Entries): void {
  const link = linkName(endpoint.containerId);
  const hardware = containerHardware(endpoint.containerId, endpoint.addresses);
  const veth = { namespace: endpoint.namespace, device: endpoint.device, hardware };
  state.links.set(link, { mtu, keepsMtu: true, isUp: true, veth });
  for (const address of endpoint.addresses) {
    const own = isIPv6(address) ? `${gatewayAddress6}/64` : `${gatewayAddress}/32`;
    state.addresses.push({ device: link, address: own });
    state.routes.push({ destination: address, device: link });
    state.neighbours.push({ address, device: link, hardware });
  }
}

/**
 * When a container reaches itself through a virtual address, its answers would bypass the sandbox.
 * The network's first address replaces the source, so that answers come back here.
 */
function hairpinRules(subnets: readonly string[]): string[] {
  const v4 = subnets.find((subnet) => !subnet.includes(':'));
  const v6 = subnets.map(parseIpBlock).find((block) => block?.family === 6);
  const rule = (family: string, set: string, source: string): string =>
    `ct status dnat ${family} saddr . ${family} daddr @${set} snat ${family} to ${source}`;
  return [
    ...(v4 === undefined ? [] : [rule('ip', 'hairpin4', ownAddress(requireIpv4Block(v4)))]),
    ...(v6 === undefined ? [] : [rule('ip6', 'hairpin6', ownAddress(v6))]),
  ];
}

const hookChains: Chains = {
  prerouting: [
    'type nat hook prerouting priority dstnat; policy accept;',
    'ip daddr vmap @vips4',
    'ip6 daddr vmap @vips6',
  ],
  refusing: [
    'type filter hook prerouting priority dstnat - 1; policy accept;',
    ...resetRules,
    // A connection that has a backend keeps it. A reset for a stray packet would end it, too.
    'ct status dnat accept',
    'ct state invalid accept',
    'ip daddr @empty4 meta l4proto tcp reject with tcp reset',
    'ip daddr @empty4 reject with icmp port-unreachable',
    'ip6 daddr @empty6 meta l4proto tcp reject with tcp reset',
    'ip6 daddr @empty6 reject with icmpv6 port-unreachable',
  ],
};

export const balancerName = 'balancer';

function balancerTable(
  table: NetworkTable,
  endpoints: readonly OverlayEndpoint[],
  ready: ReadonlyMap<string, readonly TableEndpoint[]>,
  nodeId: string,
): NftTable {
  const vips = { 4: new Map<string, string>(), 6: new Map<string, string>() };
  const empty = { 4: new Map<string, string>(), 6: new Map<string, string>() };
  const targets = new Map<string, Target>();
  for (const service of inKeyOrder(table.services, serviceKey)) {
    for (const { vip, family, chain, verdict, target } of balancersOf(service, ready, nodeId)) {
      if (target === undefined) empty[family].set(vip, '');
      else {
        vips[family].set(vip, verdict);
        targets.set(chain, target);
      }
    }
  }
  const local = localAddresses(table, endpoints, nodeId);
  const pairs = (family: 4 | 6): Map<string, string> =>
    new Map(
      local.filter((each) => familyOf(each) === family).map((each) => [`${each} . ${each}`, '']),
    );
  const maps: Maps = {
    vips4: { kind: 'map', type: 'ipv4_addr : verdict', elements: vips[4] },
    vips6: { kind: 'map', type: 'ipv6_addr : verdict', elements: vips[6] },
    empty4: { kind: 'set', type: 'ipv4_addr', elements: empty[4] },
    empty6: { kind: 'set', type: 'ipv6_addr', elements: empty[6] },
    hairpin4: { kind: 'set', type: 'ipv4_addr . ipv4_addr', elements: pairs(4) },
    hairpin6: { kind: 'set', type: 'ipv6_addr . ipv6_addr', elements: pairs(6) },
  };
  const postrouting = [
    'type nat hook postrouting priority srcnat; policy accept;',
    ...hairpinRules(table.subnets),
  ];
  return { ...nftTable('inet', balancerName, { ...hookChains, postrouting }, maps), targets };
}

/** The chain of one virtual address. */
interface Balancer {
  readonly vip: string;
  readonly family: 4 | 6;
  readonly chain: string;
  readonly verdict: string;
  /** Undefined without backends. */
  readonly target: Target | undefined;
}

function balancersOf(
  service: TableService,
  ready: ReadonlyMap<string, readonly TableEndpoint[]>,
  nodeId: string,
): readonly Balancer[] {
  const endpoints = fittestOf(ready.get(service.serviceId) ?? []);
  const addresses = endpoints.flatMap((endpoint) => endpoint.addresses);
  const split = splitOf(service, endpoints, nodeId);
  return service.virtualIps.map((vip): Balancer => {
    const family = familyOf(vip);
    const backends = addresses.filter((address) => familyOf(address) === family);
    const key = `${service.serviceId}_${vip}`;
    const target =
      backends.length === 0
        ? undefined
        : balanceTarget({ key, backends, affinity: service.affinity, split });
    return { vip, family, chain: chainOf(key), verdict: `goto ${chainOf(key)}`, target };
  });
}

/** Undefined unless a release splits the service's connections. */
export function splitOf(
  { serviceId, release }: TableService,
  endpoints: readonly TableEndpoint[],
  nodeId: string,
): Split | undefined {
  if (release === undefined) return undefined;
  const canaries = endpoints.flatMap(({ isCanary, addresses }) => (isCanary ? addresses : []));
  return { release, canaries: new Set(canaries), serviceId, nodeId };
}

function familyOf(address: string): 4 | 6 {
  return address.includes(':') ? 6 : 4;
}

function localAddresses(
  table: NetworkTable,
  endpoints: readonly OverlayEndpoint[],
  nodeId: string,
): string[] {
  const known = table.endpoints.filter((endpoint) => endpoint.nodeId === nodeId);
  return [...new Set([...known, ...endpoints].flatMap(({ addresses }) => addresses))].sort();
}
