/**
 * Says which nftables tables the gateway network needs. Published ports are elements of maps, so
 * changing them touches no rule. IPv4 and IPv6 have one table each, with the same chains. Pure.
 */
import { isIPv6 } from 'node:net';
import { ownLoopback } from '#lib/ip/own-loopback';
import { privateSubnets } from '#lib/ip/public-address';
import { gatewayAddress6Of } from '#model/network/gateway-ipv6';
import { encryptedTunnelPort } from '#model/network/tunnel-ports';
import { isWholeFamily } from '../host-addresses.ts';
import {
  bridgeGroup,
  gatewayAddress,
  hostAddress,
  hostLink,
  hostTable,
  internalBridgeGroup,
  neighbourMark,
  queriesPerSecondMax,
  resolverPort,
  sandboxTable,
  taskPortMark,
  uplink,
  uplinkAddress,
  uplinkAddress6,
} from '../names.ts';
import {
  type Chains,
  type Maps,
  type NftMap,
  type NftTable,
  nftTable,
} from '../sandbox/nft-table.ts';
import { sourceRules6, sourcesName } from '../sandbox/source-check.ts';
import { canonicalIp } from '../sandbox/state.ts';
import type {
  AddressPair,
  DesiredGateway,
  Endpoint,
  GatewayMesh,
  TransportProtocol,
} from '../types.ts';

const protocols: readonly TransportProtocol[] = ['tcp', 'udp', 'sctp'];

/** What differs between the tables of IPv4 and IPv6. */
interface Family {
  readonly name: 'ip' | 'ip6';
  readonly type: 'ipv4_addr' | 'ipv6_addr';
  readonly localhost: string;
  /** Let pass what is not for an address on which published ports answer. */
  readonly foreignRules: readonly string[];
  readonly uplinkAddress: string;
  includes(address: string): boolean;
  addressOf(pair: AddressPair): string | undefined;
  /** The source address of the node's packets to containers. */
  nodeAddress(mesh: GatewayMesh): string | undefined;
}

const ipv4: Family = {
  name: 'ip',
  type: 'ipv4_addr',
  localhost: '127.0.0.0/8',
  foreignRules: ['fib daddr type != local accept'],
  uplinkAddress,
  includes: (address) => !isIPv6(address),
  addressOf: ({ v4 }) => v4,
  nodeAddress: ({ nodeAddress }) => (isIPv6(nodeAddress) ? undefined : nodeAddress),
};

const ipv6: Family = {
  name: 'ip6',
  type: 'ipv6_addr',
  localhost: '::1',
  // Answers to link-local clients could not be routed, so refuse them at once.
  foreignRules: ['ip6 daddr fe80::/10 accept', ...ipv4.foreignRules],
  uplinkAddress: uplinkAddress6,
  includes: isIPv6,
  addressOf: ({ v6 }) => v6,
  nodeAddress: ({ nodeAddress }) =>
    isIPv6(nodeAddress) ? nodeAddress : gatewayAddress6Of(nodeAddress),
};

/**
 * The tables in the node's own namespace. Published ports answer on every address of the node,
 * localhost included, and also for processes of the node. From outside, a container can be reached
 * only through its published ports. Ports of the mesh go to the sandbox, which chooses the
 * container.
 */
export function hostTables(desired: DesiredGateway): NftTable[] {
  return familiesOf(desired).map((family) => hostTableOf(desired, family));
}

function familiesOf({ hasIpv6 }: Pick<DesiredGateway, 'hasIpv6'>): readonly Family[] {
  return hasIpv6 ? [ipv4, ipv6] : [ipv4];
}

function hostTableOf(desired: DesiredGateway, family: Family): NftTable {
  const { mesh } = desired;
  const { name } = family;
  const jumps = [
    ...family.foreignRules,
    ...protocols.flatMap((protocol) => {
      const start = `meta l4proto ${protocol} dnat ${name} to`;
      return [
        `${start} ${protocol} dport map @${protocol}_ports`,
        `${start} ${name} daddr . ${protocol} dport map @${protocol}_bound`,
      ];
    }),
    `meta l4proto . th dport @mesh_ports dnat to ${family.uplinkAddress}`,
    `${name} daddr . meta l4proto . th dport @mesh_bound dnat to ${family.uplinkAddress}`,
  ];
  // Containers see the node as the source, so answers return through it, from any node.
  const address = mesh === undefined ? undefined : family.nodeAddress(mesh);
  const sourceNat = address === undefined ? 'masquerade' : `snat to ${address}`;
  const chains: Chains = {
    prerouting: ['type nat hook prerouting priority dstnat; policy accept;', ...jumps],
    output: [
      'type nat hook output priority -100; policy accept;',
      ...(family === ipv4 ? [`ip daddr ${ownLoopback} accept`] : []),
      ...jumps,
    ],
    postrouting: [
      'type nat hook postrouting priority srcnat; policy accept;',
      `oifname "${hostLink}" ${name} saddr ${family.localhost} ${sourceNat}`,
      `iifname "${hostLink}" oifname "${hostLink}" ${sourceNat}`,
      `iifgroup ${bridgeGroup} oifname "${hostLink}" ${sourceNat}`,
      `iifname "${hostLink}" oifname != "${hostLink}" masquerade`,
    ],
    forward: [
      'type filter hook forward priority 0; policy accept;',
      ...spoofingRules(mesh, family),
      ...bridgeIsolation,
      `oifname "${hostLink}" ct status dnat accept`,
      // The edges of other nodes. The table of the WireGuard interface filters them.
      ...(mesh?.wireguardLink !== undefined && family === ipv4
        ? [`iifname "${mesh.wireguardLink}" oifname "${hostLink}" accept`]
        : []),
      `oifname "${hostLink}" ct state new reject`,
    ],
    ...inputChain(mesh, family),
    ...bridgeSourceChain(family),
    ...(family === ipv4 && lostRequestChain(mesh?.silentBlocks ?? [])),
  };
  return nftTable(name, hostTable, chains, hostMaps(desired, family));
}

/** The node routes nothing from or to a bridge network, except to its own published ports. */
const bridgeIsolation = ['iifgroup', 'oifgroup'].flatMap((direction) => [
  `${direction} ${bridgeGroup} ct status dnat accept`,
  `${direction} ${bridgeGroup}-${internalBridgeGroup} reject`,
]);

/** Containers on bridge networks must not pass for other machines, or for the node's router. */
function bridgeSourceChain(family: Family): Chains {
  const rules6 = [
    'icmpv6 type { nd-router-advert, nd-redirect } drop',
    'ip6 saddr fe80::/10 accept',
  ];
  return {
    bridges: [
      'type filter hook prerouting priority mangle; policy accept;',
      `iifgroup != ${bridgeGroup}-${internalBridgeGroup} accept`,
      'ct status dnat accept',
      ...(family === ipv6 ? rules6 : []),
      'fib saddr . iif oif missing drop',
    ],
  };
}

/**
 * Drops packets of containers to the tunnel port of other nodes. They leave with the node's
 * address, so the other nodes would accept them as tunnel packets, into any network.
 */
function spoofingRules(mesh: GatewayMesh | undefined, { name }: Family): string[] {
  if (mesh === undefined) return [];
  return [`iifname "${hostLink}" udp dport ${mesh.tunnelPort} ${name} daddr @tunnel_peers drop`];
}

/** The first four bytes of the requests that the edge may repeat. */
const safeStarts = ['GET ', 'HEAD', 'OPTI'].map((text) => `0x${Buffer.from(text).toString('hex')}`);
/** The lengths of a TCP header without and with timestamps, in words of 32 bits. */
const tcpHeaderWords = [5, 8];

/**
 * Resets a connection on which the edge sends a safe request to a silent node, so that another task
 * gets the request. TCP would retransmit it for minutes. Other connections outlast a short cut.
 */
function lostRequestChain(silentBlocks: readonly string[]): Chains {
  if (silentBlocks.length === 0) return {};
  const resetAfter = (words: number): string =>
    `tcp doff ${words} @th,${32 * words},32 { ${safeStarts.join(', ')} } reject with tcp reset`;
  return {
    lost_requests: [
      'type filter hook output priority 0; policy accept;',
      `ip daddr != { ${silentBlocks.join(', ')} } accept`,
      ...tcpHeaderWords.map(resetAfter),
    ],
  };
}

/** The id in a VXLAN header, which follows the UDP header. */
const vxlanId = '@th,96,24';

/**
 * Accepts plain tunnel packets only from nodes of the cluster. On a public address, a sender from the
 * internet can forge such a source.
 */
function inputChain(mesh: GatewayMesh | undefined, { name, includes }: Family): Chains {
  if (mesh === undefined) return {};
  const ids = mesh.ownVnis === undefined ? '' : `${vxlanId} { ${mesh.ownVnis.join(', ')} } `;
  const subnets = privateSubnets.filter((subnet) => includes(subnet.replace(/\/\d+$/, '')));
  const toPublic = `udp dport ${mesh.tunnelPort} ${name} daddr != { ${subnets.join(', ')} } ${ids}drop`;
  const pastWireguard = [
    `udp dport ${mesh.tunnelPort} ${name} saddr @encrypted_peers ${ids}drop`,
    // The table of the WireGuard interface has this rule, too, but a node without peers lacks both.
    `udp dport ${encryptedTunnelPort} iifname != "${mesh.wireguardLink}" drop`,
  ];
  return {
    input: [
      'type filter hook input priority 0; policy accept;',
      `udp dport ${mesh.tunnelPort} ${name} saddr != @tunnel_peers ${ids}drop`,
      ...(mesh.isPrivate ? [toPublic] : []),
      ...(mesh.encryptedPeers?.length ? pastWireguard : []),
    ],
  };
}

function hostMaps({ endpoints, mesh }: DesiredGateway, family: Family): Maps {
  const { type } = family;
  const unbound = mesh?.ports.filter(({ hostIp }) => hostIp === '') ?? [];
  const bound = mesh?.ports.filter(({ hostIp }) => hostIp !== '' && family.includes(hostIp)) ?? [];
  const addressSet = (addresses: readonly string[] = []): NftMap =>
    setOf(type, addresses.filter(family.includes).map(canonicalIp));
  return {
    ...Object.fromEntries(protocols.flatMap((protocol) => portMaps(endpoints, protocol, family))),
    mesh_ports: setOf(
      'inet_proto . inet_service',
      unbound.map(({ protocol, port }) => `${protocol} . ${port}`),
    ),
    mesh_bound: setOf(
      `${type} . inet_proto . inet_service`,
      bound.map(({ hostIp, protocol, port }) => `${canonicalIp(hostIp)} . ${protocol} . ${port}`),
    ),
    tunnel_peers: addressSet(mesh?.peers),
    encrypted_peers: addressSet(mesh?.encryptedPeers),
  };
}

/** The maps of the ports on all addresses of the node, and of those on one address. */
function portMaps(
  endpoints: readonly Endpoint[],
  protocol: TransportProtocol,
  family: Family,
): [string, NftMap][] {
  const unbound = new Map<string, string>();
  const bound = new Map<string, string>();
  for (const { address, ports } of endpoints) {
    const own = family.addressOf(address);
    if (own === undefined) continue;
    for (const { hostIp, publishedPort, targetPort } of ports.filter(
      (port) => port.protocol === protocol,
    )) {
      const target = `${own} . ${targetPort}`;
      if (hostIp !== undefined && !family.includes(hostIp)) continue;
      if (hostIp === undefined || isWholeFamily(hostIp)) unbound.set(`${publishedPort}`, target);
      else bound.set(`${canonicalIp(hostIp)} . ${publishedPort}`, target);
    }
  }
  const type = `inet_service : ${family.type} . inet_service`;
  return [
    [`${protocol}_ports`, { kind: 'map', type, elements: unbound }],
    [`${protocol}_bound`, { kind: 'map', type: `${family.type} . ${type}`, elements: bound }],
  ];
}

function setOf(type: string, keys: readonly string[]): NftMap {
  return { kind: 'set', type, elements: new Map(keys.map((key) => [key, ''])) };
}

/**
 * The tables in the sandbox. Through the gateway network, containers cannot reach other containers
 * on any node, except those that share a bridge network with them, and the published ports of
 * tasks. Containers on internal networks reach only the resolver.
 */
export function sandboxTables(desired: DesiredGateway): NftTable[] {
  return familiesOf(desired).map((family) => {
    const chains: Chains = {
      ...(family === ipv6 ? { [sourcesName]: sourceRules6 } : resolverChains),
      forward: [
        'type filter hook forward priority 0; policy accept;',
        `iifname "v-*" oifname "v-*" ${family.name} saddr @bridged ` +
          `${family.name} daddr @bridged accept`,
        `iifname "v-*" oifname "v-*" meta mark ${neighbourMark} accept`,
        ...(family === ipv4 ? [`meta mark ${taskPortMark} ip saddr != @closed accept`] : []),
        'iifname "v-*" oifname { "v-*", "vx*" } ct state new reject',
        `iifname "v-*" oifname "${uplink}" ${family.name} saddr @closed ct state new reject`,
        // A task on another node answers a client whose connection has ended here.
        `iifname "vx*" oifname "${uplink}" ct state new meta l4proto tcp reject with tcp reset`,
      ],
    };
    return nftTable(family.name, sandboxTable, chains, memberSets(desired, family));
  });
}

/** The refused port in an ICMP error, which follows the ICMP header and an IP header. */
const refusedPort = '@th,240,16';

/**
 * Queries go to the resolver, which listens in this namespace, where the node's firewall does not
 * filter. While no resolver listens, the kernel's refusals are dropped: clients would fail at once
 * instead of asking again. The reset that refuses a connection has the sequence number 0.
 */
const resolverChains: Chains = {
  resolver: [
    'type nat hook prerouting priority dstnat; policy accept;',
    `iifname "v-*" ip daddr ${hostAddress} meta l4proto { tcp, udp } th dport ${resolverPort} ` +
      `dnat to ${gatewayAddress}`,
  ],
  output: [
    'type filter hook output priority 0; policy accept;',
    'oifname "v-*" icmp type destination-unreachable icmp code port-unreachable ' +
      `${refusedPort} ${resolverPort} drop`,
    `oifname "v-*" tcp sport ${resolverPort} tcp sequence 0 tcp flags rst drop`,
  ],
};

/**
 * Limits the DNS queries of each container. This is a table of its own, because the kernel adds
 * elements to its set. Its chain runs before connection tracking, so that a flood does not fill the
 * conntrack table.
 */
export function renderQueryLimit(): string {
  const rate = `limit rate over ${queriesPerSecondMax}/second burst ${queriesPerSecondMax} packets`;
  return [
    'table ip questions',
    'delete table ip questions',
    'table ip questions {',
    '  set askers { type ipv4_addr; size 65536; flags dynamic,timeout; timeout 10s; }',
    '  chain prerouting {',
    '    type filter hook prerouting priority raw; policy accept;',
    `    iifname "v-*" ip daddr { ${hostAddress}, ${gatewayAddress} } meta l4proto { tcp, udp } ` +
      `th dport ${resolverPort} update @askers { ip saddr ${rate} } drop`,
    '  }',
    '}',
    '',
  ].join('\n');
}

function memberSets({ endpoints, isBridgeIsolating }: DesiredGateway, family: Family): Maps {
  const setWith = (members: readonly Endpoint[]): NftMap =>
    setOf(
      family.type,
      members.flatMap(({ address }) => family.addressOf(address) ?? []),
    );
  return {
    closed: setWith(endpoints.filter(({ isInternal }) => isInternal)),
    bridged: setWith(endpoints.filter(({ isBridged }) => isBridged && !isBridgeIsolating)),
  };
}
