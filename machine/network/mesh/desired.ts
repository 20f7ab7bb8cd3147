/**
 * Computes what the gateway network needs beyond this node: the tunnel to the other nodes'
 * sandboxes, a route per node and the ports that every node answers. Pure.
 *
 * A connection that came in at another node is marked with that node's number, and its answers must
 * return to that node. They all take one route to an unused address; when they leave, its hardware
 * address is replaced by that of the marked node. Kernels without the egress hook get a route per
 * node instead, and so do nodes with two tunnel links. IPv6 packets take the same tunnel.
 */

import { requireIpv4Block } from '#lib/ip/ip-block';
import { isPublicAddress } from '#lib/ip/public-address';
import { isRouted } from '#model/edge/routes';
import { gatewaySubnet6Of } from '#model/network/gateway-ipv6';
import { isEncryptedPath } from '#model/network/public-traffic';
import { endpointKey, headOfTable, serviceKey } from '#model/network/table-rows';
import type { NetworkTable, TableEndpoint, TableNode, TablePort } from '#proto/gen/shoal';
import { ownAddress } from '../addresses/address-pool.ts';
import type { Route, Rule } from '../kernel/objects.ts';
import { hostAddress, resetRules, uplink, uplinkAddress, uplinkAddress6 } from '../names.ts';
import { linkTo, peersOf, splitOf, type TunnelOptions, tunnelState } from '../overlay/desired.ts';
import { fittestOf, inKeyOrder, readyByService } from '../rows/backends.ts';
import { balanceTarget, chainOf } from '../sandbox/balancer.ts';
import type { DesiredSandbox } from '../sandbox/desired.ts';
import {
  type Chains,
  type Maps,
  type NftTable,
  nftTable,
  type Target,
} from '../sandbox/nft-table.ts';
import {
  anyNodeMark,
  nodeMark,
  ruleMark,
  tunnelAddress,
  tunnelAddress6,
  tunnelHardware,
} from '../sandbox/numbers.ts';
import { indexEntries } from '../sandbox/state.ts';
import type { GatewayMesh, MeshPort, TransportProtocol } from '../types.ts';
import { ByNodes } from './by-nodes.ts';
import { withTaskPorts } from './task-ports.ts';

const returnAddress = '169.254.255.254';
const returnAddress6 = tunnelAddress6(0xffff);
const returnHardware = '02:76:78:ff:ff:fe';
const returnTable = 1000;
/** Without the egress hook, node N has the routing table with this number plus N. */
const returnTablesBase = 100_000;

export const meshTable = 'mesh';

export interface MeshOptions extends TunnelOptions {
  /** Whether nftables has the egress hook (Linux 5.16). */
  readonly hasEgressHook: boolean;
  readonly hasIpv6: boolean;
}

const protocolNames = new Map<number, TransportProtocol>([
  [6, 'tcp'],
  [17, 'udp'],
  [132, 'sctp'],
]);

export function protocolOf({ protocol }: TablePort): TransportProtocol | undefined {
  return protocolNames.get(protocol);
}

/** The published ports in the table. */
export function meshPorts(table: NetworkTable): MeshPort[] {
  return table.services.flatMap(({ ports }) =>
    ports.flatMap((port) => {
      const protocol = protocolOf(port);
      return protocol === undefined
        ? []
        : [{ protocol, port: port.published, hostIp: port.hostIp }];
    }),
  );
}

/** Who may send tunnel packets to the node. */
export function tunnelSenders(
  { nodes }: NetworkTable,
  own: TableNode,
): Pick<GatewayMesh, 'peers' | 'encryptedPeers' | 'isPrivate'> {
  const addressesOf = (rows: readonly TableNode[]): string[] => [
    ...new Set(rows.flatMap(({ address }) => address || [])),
  ];
  return {
    peers: addressesOf(nodes),
    encryptedPeers: addressesOf(nodes.filter((node) => isEncryptedPath(own, node))),
    isPrivate: !isPublicAddress(own.address),
  };
}

/** The part of the mesh that does not depend on services and endpoints. */
interface Peering extends DesiredSandbox {
  readonly nodeId: string;
  readonly number: number;
  /** The node's own address, from which it sends its probes to other nodes. */
  readonly probed: string | undefined;
  /** By the hardware address of a peer's tunnel. */
  readonly marks: ReadonlyMap<string, string>;
}

/** The endpoints that get new connections, by service. */
type Ready = ReadonlyMap<string, readonly TableEndpoint[]>;

type Hop = Pick<Route, 'device' | 'isOnlink'>;

const peerings = new ByNodes<Peering>();

/** `members` are the endpoints of the services, if the table is a slice that lacks some. */
export function desiredMesh(
  table: NetworkTable,
  own: TableNode,
  silentNodes: ReadonlySet<string>,
  { tunnelPort, localAddresses, hasEgressHook, hasIpv6 }: MeshOptions,
  members: readonly TableEndpoint[] = table.endpoints,
): DesiredSandbox {
  const { nodes } = table;
  const head = headOfTable(table);
  const options = { tunnelPort, localAddresses, hasEgressHook, hasIpv6 };
  const peering = peerings.get(nodes, [head, own, options], () =>
    peeringOf({ ...head, nodes }, own, options),
  );
  const families = hasIpv6 ? (['ip', 'ip6'] as const) : (['ip'] as const);
  const ready = readyByService(members, silentNodes);
  const tables = families
    .map((family) => addressTable(table, peering, ready, family))
    .map((each) => (each.family === 'ip' ? withTaskPorts(each, table) : each));
  return { state: peering.state, tables: [...tables, ...peering.tables] };
}

function peeringOf(
  table: NetworkTable,
  own: TableNode,
  { hasEgressHook, hasIpv6, ...tunnel }: MeshOptions,
): Peering {
  const device = linkTo(table, own, own);
  const peers = peersOf(table, own);
  const subnets = hasIpv6 ? table.subnets.flatMap(withIpv6Subnet) : table.subnets;
  const both = { ...table, subnets };
  const entries = tunnelState(both, own, tunnel);
  const { addresses, routes, neighbours, rules } = entries;
  const probed =
    own.gatewaySubnet === '' ? undefined : ownAddress(requireIpv4Block(own.gatewaySubnet));
  if (probed !== undefined) addresses.push({ device, address: `${probed}/32` });
  const hopTo = (peer: TableNode): Hop => ({ device: linkTo(table, own, peer), isOnlink: true });
  for (const peer of peers) {
    const { gatewaySubnet, number } = peer;
    if (gatewaySubnet === '') continue;
    const hop = hopTo(peer);
    routes.push({ ...hop, destination: gatewaySubnet, via: tunnelAddress(number) });
    if (!hasIpv6) continue;
    routes.push({
      ...hop,
      destination: gatewaySubnet6Of(gatewaySubnet),
      via: tunnelAddress6(number),
    });
  }
  const addReturn = (rule: Omit<Rule, 'family'>, hop: Hop, via: string, via6: string): void => {
    routes.push({ ...hop, destination: 'default', table: rule.table, via });
    rules.push({ ...rule, family: 4 });
    if (!hasIpv6) return;
    routes.push({ ...hop, destination: '::/0', table: rule.table, via: via6 });
    rules.push({ ...rule, family: 6 });
  };
  if (hasEgressHook && entries.links.size === 1) {
    for (const address of hasIpv6 ? [returnAddress, returnAddress6] : [returnAddress])
      neighbours.push({ address, device, hardware: returnHardware });
    addReturn(
      { ...anyNodeMark, table: returnTable },
      { device, isOnlink: true },
      returnAddress,
      returnAddress6,
    );
  } else {
    for (const peer of peers) {
      const { number } = peer;
      const rule = { mark: ruleMark(number), table: returnTablesBase + number };
      addReturn(rule, hopTo(peer), tunnelAddress(number), tunnelAddress6(number));
    }
  }
  return {
    state: indexEntries(entries),
    tables: hasEgressHook ? [returnTableOf(peers, device)] : [],
    nodeId: own.nodeId,
    number: own.number,
    probed,
    marks: new Map(peers.map(({ number }) => [tunnelHardware(number), nodeMark(number)])),
  };
}

function withIpv6Subnet(subnet: string): string[] {
  return subnet.includes(':') ? [subnet] : [subnet, gatewaySubnet6Of(subnet)];
}

function addressTable(
  table: NetworkTable,
  { nodeId, number, probed, marks }: Peering,
  ready: Ready,
  family: 'ip' | 'ip6',
): NftTable {
  const { published, targets } = publishedPorts(table, nodeId, ready, family);
  // Match only packets for the sandbox's own address. Others are for a container with a port in
  // mode `host`, or for another node.
  const own = family === 'ip' ? uplinkAddress : uplinkAddress6;
  const toSandbox = `iifname "${uplink}" ${family} daddr ${own} meta l4proto`;
  const hooks: Chains = {
    prerouting: [
      'type nat hook prerouting priority dstnat; policy accept;',
      `${toSandbox} . th dport vmap @published`,
    ],
    refusing: [
      'type filter hook input priority filter; policy accept;',
      // Reject before the kernel tracks the connection: a client that keeps sending would never
      // reach a later backend.
      `${toSandbox} { udp, sctp } reject`,
    ],
    marking: [
      'type filter hook prerouting priority mangle; policy accept;',
      ...resetRules,
      'iifname "vx*" ct direction original ct state new ct mark set ether saddr map @marks',
      // Each datagram renews the mark, because a client keeps its port when it changes the node.
      'iifname "vx*" meta l4proto udp ct direction original ct mark set ether saddr map @marks',
      'iifname "v-*" ct direction reply ct mark != 0x00000000 meta mark set ct mark',
    ],
    errors: errorRules(number, family),
  };
  if (family === 'ip' && probed !== undefined) {
    hooks.postrouting = [
      'type nat hook postrouting priority srcnat; policy accept;',
      // The node's own probes: its address on the link to the sandbox is the same on all nodes.
      `oifname "vx*" ip saddr ${hostAddress} snat to ${probed}`,
    ];
  }
  const maps: Maps = {
    published: { kind: 'map', type: 'inet_proto . inet_service : verdict', elements: published },
    marks: { kind: 'map', type: 'ether_addr : mark', elements: marks },
  };
  return { ...nftTable(family, meshTable, hooks, maps), targets };
}

/**
 * Returns the sandbox's own ICMP errors, such as "packet too big", to the node at which the connection
 * came in. Only that node can translate them for the client. It would drop an IPv4 packet from the
 * sandbox's usual address, which it has itself.
 */
function errorRules(ownNumber: number, family: 'ip' | 'ip6'): string[] {
  const source = family === 'ip' ? ` ip saddr set ${tunnelAddress(ownNumber)}` : '';
  return [
    'type route hook output priority mangle; policy accept;',
    `oifname "${uplink}" meta l4proto != tcp ct direction reply ct mark != 0x00000000 ` +
      `meta mark set ct mark${source}`,
  ];
}

function publishedPorts(table: NetworkTable, nodeId: string, ready: Ready, family: 'ip' | 'ip6') {
  const published = new Map<string, string>();
  const targets = new Map<string, Target>();
  for (const service of inKeyOrder(table.services, serviceKey)) {
    const { serviceId, ports, affinity } = service;
    const endpoints = inKeyOrder(ready.get(serviceId) ?? [], endpointKey);
    const split = splitOf(service, endpoints, nodeId);
    for (const port of ports) {
      const protocol = protocolOf(port);
      const ofFit = backendsOf(fittestOf(endpoints), port, family);
      // The fit tasks may all lack this port or this family.
      const backends = ofFit.size > 0 ? ofFit : backendsOf(endpoints, port, family);
      // Without backends the packet reaches the sandbox itself, which refuses it.
      if (protocol === undefined || backends.size === 0) continue;
      const key = `${protocol}_${port.published}`;
      const target = { protocol, targetOf: (address: string) => backends.get(address) ?? 0 };
      published.set(`${protocol} . ${port.published}`, `goto ${chainOf(key)}`);
      const balanced = { key, backends: [...backends.keys()], affinity, port: target, split };
      targets.set(chainOf(key), balanceTarget(balanced));
    }
  }
  return { published, targets };
}

/**
 * From backend address to target port. During an update of the ports, each task is reached on its
 * own target port, and tasks without the port get no connections.
 */
function backendsOf(
  endpoints: readonly TableEndpoint[],
  port: TablePort,
  family: 'ip' | 'ip6',
): ReadonlyMap<string, number> {
  return new Map(
    endpoints.flatMap((endpoint) => {
      const { addresses, ports } = endpoint;
      const own = ports.find(
        ({ protocol, published }) => protocol === port.protocol && published === port.published,
      );
      // The first release has saved tables without ports. A routed task has a row even if it has none.
      const target = ports.length === 0 && !isRouted(endpoint) ? port.target : own?.target;
      if (target === undefined) return [];
      const ofFamily = addresses.filter((address) => address.includes(':') === (family === 'ip6'));
      return ofFamily.map((address) => [address, target] as const);
    }),
  );
}

function returnTableOf(peers: readonly TableNode[], device: string): NftTable {
  const nodes = new Map(peers.map(({ number }) => [nodeMark(number), tunnelHardware(number)]));
  const returning = [
    `type filter hook egress device "${device}" priority filter; policy accept;`,
    `ether daddr ${returnHardware} ether daddr set meta mark map @nodes`,
  ];
  const maps: Maps = { nodes: { kind: 'map', type: 'mark : ether_addr', elements: nodes } };
  return nftTable('netdev', meshTable, { returning }, maps);
}
