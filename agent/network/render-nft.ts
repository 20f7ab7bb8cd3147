/**
 * Renders the nftables rules of the gateway network as text for `nft -f`. Tables are replaced in
 * one transaction. Published ports are elements of maps, so changing them touches no rule. IPv4 and
 * IPv6 have one table each, with the same chains.
 */
import { isIPv6 } from 'node:net';
import { gatewayAddress6Of } from '#proto/model/mesh/gateway-ipv6';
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
  uplink,
  uplinkAddress,
  uplinkAddress6,
} from './names.ts';
import { sourceRules6, sourcesName } from './sandbox/source-check.ts';
import type {
  AddressPair,
  DesiredGateway,
  Endpoint,
  GatewayMesh,
  TransportProtocol,
} from './types.ts';

const protocols: readonly TransportProtocol[] = ['tcp', 'udp', 'sctp'];

/** What differs between the tables of IPv4 and IPv6. */
interface Family {
  readonly name: 'ip' | 'ip6';
  readonly type: 'ipv4_addr' | 'ipv6_addr';
  readonly localhost: string;
  /** Matches the node's addresses on which published ports answer. */
  readonly localMatch: string;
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
  localMatch: 'fib daddr type local',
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
  localMatch: 'ip6 daddr != fe80::/10 fib daddr type local',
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
export function renderHostTable(desired: DesiredGateway): string {
  return familiesOf(desired)
    .map((family) => hostTableOf(desired, family))
    .join('');
}

/** Removes the tables. `table` creates a missing one first, so the text can be run repeatedly. */
export function renderHostTableRemoval(hasIpv6: boolean): string {
  return familiesOf({ hasIpv6 })
    .map(({ name }) => `table ${name} ${hostTable}\ndelete table ${name} ${hostTable}\n`)
    .join('');
}

/** Replaces the elements of all sets and maps in the node's tables by the desired ones. */
export function renderHostPorts(desired: DesiredGateway): string {
  return familiesOf(desired)
    .map((family) => {
      const table = `${family.name} ${hostTable}`;
      return [
        ...protocols.flatMap((protocol) =>
          ['ports', 'bound'].map((kind) => `flush map ${table} ${protocol}_${kind}`),
        ),
        ...['mesh_ports', 'mesh_bound', 'tunnel_peers'].map((name) => `flush set ${table} ${name}`),
        ...hostElements(desired, family),
        '',
      ].join('\n');
    })
    .join('');
}

function familiesOf({ hasIpv6 }: Pick<DesiredGateway, 'hasIpv6'>): readonly Family[] {
  return hasIpv6 ? [ipv4, ipv6] : [ipv4];
}

function hostTableOf(desired: DesiredGateway, family: Family): string {
  const { mesh } = desired;
  const { name, type, localMatch } = family;
  const maps = protocols.flatMap((protocol) => [
    `  map ${protocol}_ports { type inet_service : ${type} . inet_service; }`,
    `  map ${protocol}_bound { type ${type} . inet_service : ${type} . inet_service; }`,
  ]);
  const jumps = protocols.flatMap((protocol) => {
    const start = `    ${localMatch} meta l4proto ${protocol} dnat ${name} to`;
    return [
      `${start} ${protocol} dport map @${protocol}_ports`,
      `${start} ${name} daddr . ${protocol} dport map @${protocol}_bound`,
    ];
  });
  jumps.push(
    `    ${localMatch} meta l4proto . th dport @mesh_ports dnat to ${family.uplinkAddress}`,
    `    ${localMatch} ${name} daddr . meta l4proto . th dport @mesh_bound ` +
      `dnat to ${family.uplinkAddress}`,
  );
  // Containers see the node as the source, so answers return through it, from any node.
  const address = mesh === undefined ? undefined : family.nodeAddress(mesh);
  const sourceNat = address === undefined ? 'masquerade' : `snat to ${address}`;
  return [
    `table ${name} ${hostTable}`,
    `delete table ${name} ${hostTable}`,
    `table ${name} ${hostTable} {`,
    ...maps,
    '  set mesh_ports { type inet_proto . inet_service; }',
    `  set mesh_bound { type ${type} . inet_proto . inet_service; }`,
    `  set tunnel_peers { type ${type}; }`,
    '  chain prerouting {',
    '    type nat hook prerouting priority dstnat; policy accept;',
    ...jumps,
    '  }',
    '  chain output {',
    '    type nat hook output priority -100; policy accept;',
    ...jumps,
    '  }',
    '  chain postrouting {',
    '    type nat hook postrouting priority srcnat; policy accept;',
    `    oifname "${hostLink}" ${name} saddr ${family.localhost} ${sourceNat}`,
    `    iifname "${hostLink}" oifname "${hostLink}" ${sourceNat}`,
    `    iifgroup ${bridgeGroup} oifname "${hostLink}" ${sourceNat}`,
    `    iifname "${hostLink}" oifname != "${hostLink}" masquerade`,
    '  }',
    '  chain forward {',
    '    type filter hook forward priority 0; policy accept;',
    ...spoofingRules(mesh, family),
    ...bridgeIsolation,
    `    oifname "${hostLink}" ct status dnat accept`,
    `    oifname "${hostLink}" ct state new reject`,
    '  }',
    ...inputChain(mesh, family),
    ...bridgeSourceChain(family),
    '}',
    ...hostElements(desired, family),
    '',
  ].join('\n');
}

/** The node routes nothing from or to a bridge network, except to its own published ports. */
const bridgeIsolation = ['iifgroup', 'oifgroup'].flatMap((direction) => [
  `    ${direction} ${bridgeGroup} ct status dnat accept`,
  `    ${direction} ${bridgeGroup}-${internalBridgeGroup} reject`,
]);

/** Containers on bridge networks must not pass for other machines, or for the node's router. */
function bridgeSourceChain(family: Family): string[] {
  const rules6 = [
    '    icmpv6 type { nd-router-advert, nd-redirect } drop',
    '    ip6 saddr fe80::/10 accept',
  ];
  return [
    '  chain bridges {',
    '    type filter hook prerouting priority mangle; policy accept;',
    `    iifgroup != ${bridgeGroup}-${internalBridgeGroup} accept`,
    '    ct status dnat accept',
    ...(family === ipv6 ? rules6 : []),
    '    fib saddr . iif oif missing drop',
    '  }',
  ];
}

/**
 * Drops packets of containers to the tunnel port of other nodes. They leave with the node's
 * address, so the other nodes would accept them as tunnel packets, into any network.
 */
function spoofingRules(mesh: GatewayMesh | undefined, { name }: Family): string[] {
  if (mesh === undefined) return [];
  return [
    `    iifname "${hostLink}" udp dport ${mesh.tunnelPort} ${name} daddr @tunnel_peers drop`,
  ];
}

/** Accepts tunnel packets from nodes of the cluster only. */
function inputChain(mesh: GatewayMesh | undefined, { name }: Family): string[] {
  if (mesh === undefined) return [];
  return [
    '  chain input {',
    '    type filter hook input priority 0; policy accept;',
    `    udp dport ${mesh.tunnelPort} ${name} saddr != @tunnel_peers drop`,
    '  }',
  ];
}

function hostElements({ endpoints, mesh }: DesiredGateway, family: Family): string[] {
  const table = `${family.name} ${hostTable}`;
  const unbound = mesh?.ports.filter(({ hostIp }) => hostIp === '') ?? [];
  const bound = mesh?.ports.filter(({ hostIp }) => hostIp !== '' && family.includes(hostIp)) ?? [];
  return [
    ...protocols.flatMap((protocol) => {
      const [ports, boundPorts] = portElements(endpoints, protocol, family);
      return [
        ...addElements(table, `${protocol}_ports`, ports),
        ...addElements(table, `${protocol}_bound`, boundPorts),
      ];
    }),
    ...addElements(
      table,
      'mesh_ports',
      unbound.map(({ protocol, port }) => `${protocol} . ${port}`),
    ),
    ...addElements(
      table,
      'mesh_bound',
      bound.map(({ hostIp, protocol, port }) => `${hostIp} . ${protocol} . ${port}`),
    ),
    ...addElements(table, 'tunnel_peers', mesh?.peers.filter(family.includes) ?? []),
  ];
}

/** Map elements of the ports on all addresses of the node, and of those on one address. */
function portElements(
  endpoints: readonly Endpoint[],
  protocol: TransportProtocol,
  family: Family,
): [string[], string[]] {
  const unbound: string[] = [];
  const bound: string[] = [];
  for (const { address, ports } of endpoints) {
    const own = family.addressOf(address);
    if (own === undefined) continue;
    for (const { hostIp, publishedPort, targetPort } of ports.filter(
      (port) => port.protocol === protocol,
    )) {
      const target = `${publishedPort} : ${own} . ${targetPort}`;
      if (hostIp === undefined) unbound.push(target);
      else if (family.includes(hostIp)) bound.push(`${hostIp} . ${target}`);
    }
  }
  return [unbound, bound];
}

function addElements(table: string, name: string, elements: readonly string[]): string[] {
  if (elements.length === 0) return [];
  return [`add element ${table} ${name} { ${[...elements].sort().join(', ')} }`];
}

/**
 * The tables in the sandbox. Through the gateway network, containers cannot reach other containers
 * on any node, except those that share a bridge network with them. Containers on internal networks
 * reach only the resolver.
 */
export function renderSandboxTable(desired: DesiredGateway): string {
  return familiesOf(desired)
    .map((family) =>
      [
        `table ${family.name} ${sandboxTable}`,
        `delete table ${family.name} ${sandboxTable}`,
        `table ${family.name} ${sandboxTable} {`,
        `  set closed { type ${family.type}; }`,
        `  set bridged { type ${family.type}; }`,
        ...(family === ipv6 ? sourceChain6 : resolverChains),
        '  chain forward {',
        '    type filter hook forward priority 0; policy accept;',
        `    iifname "v-*" oifname "v-*" ${family.name} saddr @bridged ` +
          `${family.name} daddr @bridged accept`,
        `    iifname "v-*" oifname "v-*" meta mark ${neighbourMark} accept`,
        '    iifname "v-*" oifname { "v-*", "vx*" } ct state new reject',
        `    iifname "v-*" oifname "${uplink}" ${family.name} saddr @closed ct state new reject`,
        '  }',
        '}',
        ...memberElements(desired, family),
        '',
      ].join('\n'),
    )
    .join('');
}

/** The refused port in an ICMP error, which follows the ICMP header and an IP header. */
const refusedPort = '@th,240,16';

/**
 * Queries go to the resolver, which listens in this namespace, where the node's firewall does not
 * filter. While the daemon restarts, the errors "port unreachable" are dropped: clients would fail
 * at once instead of asking again.
 */
const resolverChains = [
  '  chain resolver {',
  '    type nat hook prerouting priority dstnat; policy accept;',
  `    iifname "v-*" ip daddr ${hostAddress} meta l4proto { tcp, udp } th dport ${resolverPort} ` +
    `dnat to ${gatewayAddress}`,
  '  }',
  '  chain output {',
  '    type filter hook output priority 0; policy accept;',
  '    oifname "v-*" icmp type destination-unreachable icmp code port-unreachable ' +
    `${refusedPort} ${resolverPort} drop`,
  '  }',
];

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

const sourceChain6 = [
  `  chain ${sourcesName} {`,
  ...sourceRules6.map((line) => `    ${line}`),
  '  }',
];

/** Replaces the elements of the sets in the sandbox's tables by the desired ones. */
export function renderSandboxMembers(desired: DesiredGateway): string {
  return familiesOf(desired)
    .map((family) =>
      [
        `flush set ${family.name} ${sandboxTable} closed`,
        `flush set ${family.name} ${sandboxTable} bridged`,
        ...memberElements(desired, family),
        '',
      ].join('\n'),
    )
    .join('');
}

function memberElements({ endpoints }: DesiredGateway, family: Family): string[] {
  const addressesOf = (members: readonly Endpoint[]): string[] =>
    members.flatMap(({ address }) => family.addressOf(address) ?? []);
  const table = `${family.name} ${sandboxTable}`;
  const closed = endpoints.filter(({ isInternal }) => isInternal);
  const bridged = endpoints.filter(({ isBridged }) => isBridged);
  return [
    ...addElements(table, 'closed', addressesOf(closed)),
    ...addElements(table, 'bridged', addressesOf(bridged)),
  ];
}
