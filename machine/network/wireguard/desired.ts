/**
 * Computes the desired state of the node in the WireGuard mesh: one interface, one peer for each
 * node with which it shares an encrypted network or has an encrypted path, and rules that keep these
 * packets from being sent unencrypted. Pure.
 *
 * The edge uses the mesh, too. It connects from the node's address in the mesh to a task's address
 * on the gateway network. A routing rule for that source leads into the interface, and the replies
 * find it by their destination.
 */

import { isIP, isIPv6 } from 'node:net';
import { parseIpBlock } from '#lib/ip/ip-block';
import { isEncryptedPath } from '#model/network/public-traffic';
import { encryptedTunnelPort, wireguardPort } from '#model/network/tunnel-ports';
import { isWireguardKey } from '#model/network/wireguard';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import { edgePeers } from '../edge/peers.ts';
import type { Refusal } from '../mesh/prober.ts';
import { hostLink } from '../names.ts';
import { ownNode } from '../overlay/desired.ts';
import type { Part } from '../sandbox/desired.ts';
import { type NftTable, nftTable } from '../sandbox/nft-table.ts';
import { indexAddresses, indexRoutes, indexRules } from '../sandbox/state.ts';
import {
  edgeRouteTable,
  edgeRulePriority,
  wireguardAddress,
  wireguardNumberMax,
  wireguardOverheadBytes,
  wireguardRange,
  wireguardTable,
} from './numbers.ts';

export interface WireguardPeer {
  readonly hostname: string;
  readonly publicKey: string;
  /** The node's data path address, which receives the encrypted packets. */
  readonly endpoint: string;
  /** The peer's own address inside the mesh. */
  readonly address: string;
  /** Its block on the gateway network, if this node's edge reaches tasks there through the mesh. */
  readonly block?: string | undefined;
  /** Whether the path to it crosses a public address. */
  readonly isPublic?: true;
}

export interface DesiredWireguard {
  readonly address: string;
  readonly mtu: number;
  /** In the order of the nodes' numbers. */
  readonly peers: readonly WireguardPeer[];
  /** The node's block on the gateway network, if the edges of peers reach tasks here. */
  readonly block?: string | undefined;
}

/** What this node knows about keys beside the tables. */
export interface KnownKeys {
  /** The node's own public key. */
  readonly own: string;
  /** From a public key to the mesh address of the node that had it first. */
  readonly holders: ReadonlyMap<string, string>;
}

/**
 * A provider's stateful firewall may pass a closed port while both nodes send, as they do in a check.
 * Such a path must not close when it is idle. Firewalls forget UDP flows after 30 s at the earliest.
 */
const keepaliveSeconds = 25;

const noKeys: KnownKeys = { own: '', holders: new Map() };

/**
 * Undefined when the node has no encrypted path or network, and its edge reaches no such network. If
 * several nodes claim the same key, only its first holder becomes a peer. Otherwise a node could cut
 * off another one by claiming its key, although it could never read the packets.
 */
export function desiredWireguard(
  tables: readonly NetworkTable[],
  nodeId: string,
  underlayMtuBytes: number,
  { own: ownKey, holders }: KnownKeys = noKeys,
): DesiredWireguard | undefined {
  const encrypted = tables.filter(({ encrypted: isEncrypted }) => isEncrypted);
  const gateway = tables.find((table) => table.gateway);
  const { hosts, clients } = edgePeers(gateway, nodeId);
  const ownRow = gateway && ownNode(gateway, nodeId);
  const others = [...hosts, ...clients, ...encryptedPeers(gateway, nodeId)];
  if (gateway !== undefined && ownRow !== undefined && others.length > 0)
    encrypted.push({ ...gateway, nodes: [ownRow, ...others] });
  const blocks = new Map(hosts.map((node) => [node.nodeId, blockOf(node)]));
  const shared = encrypted
    .filter((table) => (ownNode(table, nodeId)?.number ?? Number.NaN) <= wireguardNumberMax)
    // Versions increase across all tables, so the newest table has the current row of a node.
    .sort((one, other) => one.version - other.version);
  const own = shared.flatMap((table) => ownNode(table, nodeId) ?? []).at(-1);
  if (own === undefined) return undefined;
  const nodes = new Map(shared.flatMap((table) => table.nodes.map((node) => [node.nodeId, node])));
  const claims = [...nodes.values()]
    .filter((node) => node.nodeId !== nodeId && isUsable(node) && node.wireguardKey !== ownKey)
    .sort((one, other) => one.number - other.number);
  const byKey = new Map<string, TableNode>();
  for (const node of claims) {
    const isFirstHolder = holders.get(node.wireguardKey) === wireguardAddress(node.number);
    if (isFirstHolder || !byKey.has(node.wireguardKey)) byKey.set(node.wireguardKey, node);
  }
  return {
    address: wireguardAddress(own.number),
    mtu: underlayMtuBytes - wireguardOverheadBytes,
    block: clients.length > 0 && ownRow !== undefined ? blockOf(ownRow) : undefined,
    peers: claims
      .filter((node) => byKey.get(node.wireguardKey) === node)
      .map(({ nodeId: id, hostname, wireguardKey, address, number, isEncrypted }) => ({
        hostname,
        publicKey: wireguardKey,
        endpoint: address,
        address: wireguardAddress(number),
        block: blocks.get(id),
        ...(isEncryptedPath(own, { isEncrypted }) && { isPublic: true }),
      })),
  };
}

/** The nodes that all networks of this one reach through WireGuard. */
export function encryptedPeers(gateway: NetworkTable | undefined, nodeId: string): TableNode[] {
  const own = gateway && ownNode(gateway, nodeId);
  if (gateway === undefined || own === undefined) return [];
  return gateway.nodes.filter((node) => node !== own && isEncryptedPath(own, node));
}

/** Validates what other nodes report before it becomes lines of a configuration. */
function isUsable({ wireguardKey, address, number }: TableNode): boolean {
  return isWireguardKey(wireguardKey) && isIP(address) !== 0 && number <= wireguardNumberMax;
}

function blockOf({ gatewaySubnet }: TableNode): string | undefined {
  return parseIpBlock(gatewaySubnet)?.family === 4 ? gatewaySubnet : undefined;
}

/** The addresses that the peer may use inside the mesh. */
export function allowedIps({ address, block }: WireguardPeer): string[] {
  return block === undefined ? [`${address}/32`] : [`${address}/32`, block];
}

/** The interface's address and routes. The kernel gives each interface a link-local address. */
export function wireguardPart({ address, mtu, peers }: DesiredWireguard, link: string): Part {
  const table = edgeRouteTable;
  const toTasks = peers.flatMap(({ block }) =>
    block === undefined ? [] : [{ destination: block, device: link, table }],
  );
  const rule = { family: 4, source: address, table, priority: edgeRulePriority } as const;
  return {
    namespace: undefined,
    links: new Map([[link, { isUp: true, mtu }]]),
    addresses: indexAddresses([{ device: link, address: `${address}/32` }]),
    routes: indexRoutes([
      ...peers.map((peer) => ({ destination: peer.address, device: link })),
      ...toTasks,
    ]),
    rules: indexRules(toTasks.length === 0 ? [] : [rule]),
    ownsRules: true,
    ownsRoute: ({ device }) => device === link,
    ownsAddress: (each) => each.device === link && !each.address.startsWith('fe80:'),
  };
}

/** Renders the input of `wg syncconf`, which keeps the sessions of unchanged peers. */
export function renderConfig({ peers }: DesiredWireguard, privateKey: string): string {
  const sections = peers.map((peer) => {
    const { publicKey, endpoint } = peer;
    return [
      '',
      '[Peer]',
      `PublicKey = ${publicKey}`,
      `AllowedIPs = ${allowedIps(peer).join(', ')}`,
      `Endpoint = ${isIPv6(endpoint) ? `[${endpoint}]` : endpoint}:${wireguardPort}`,
      ...(peer.isPublic ? [`PersistentKeepalive = ${keepaliveSeconds}`] : []),
      '',
    ].join('\n');
  });
  const own = ['[Interface]', `PrivateKey = ${privateKey}`, `ListenPort = ${wireguardPort}`, ''];
  return [own.join('\n'), ...sections].join('');
}

/**
 * A datagram of one byte to the tunnels' port is a probe, because no VXLAN packet is that short. Its
 * answer is an error that firewalls do not send.
 */
export const tunnelProbe: Refusal = { port: encryptedTunnelPort, code: 'ENOPROTOOPT' };

/**
 * Tunnel packets of encrypted networks and the edge's connections to their tasks may use only the
 * WireGuard interface, and nothing else may use it. So containers, whose packets the node forwards,
 * cannot send through it in the node's name.
 *
 * The rules that drop do not depend on the peers: a connection may outlast its route.
 */
export function wireguardRules({ address, block }: DesiredWireguard, link: string): NftTable {
  const toTasks = [
    `iifname "${link}" oifname "${hostLink}" ip daddr ${block} accept`,
    `iifname "${hostLink}" oifname "${link}" ct direction reply accept`,
  ];
  return nftTable('inet', wireguardTable, {
    input: [
      'type filter hook input priority filter; policy accept;',
      `udp dport ${encryptedTunnelPort} iifname != "${link}" drop`,
      `iifname "${link}" ct direction reply accept`,
      `iifname "${link}" meta l4proto != udp drop`,
      `iifname "${link}" udp dport != ${encryptedTunnelPort} drop`,
    ],
    // After the node's own firewall, so that only probes that have passed it are answered.
    probes: [
      'type filter hook input priority 200; policy accept;',
      `ip daddr ${address} udp dport ${tunnelProbe.port} udp length 9 reject with icmp prot-unreachable`,
    ],
    output: [
      'type filter hook output priority filter; policy accept;',
      `udp dport ${encryptedTunnelPort} oifname != "${link}" drop`,
      `ip saddr ${address} oifname != "${link}" oifname != "lo" drop`,
    ],
    forward: [
      'type filter hook forward priority filter; policy accept;',
      ...(block === undefined ? [] : toTasks),
      `iifname "${link}" drop`,
      `oifname "${link}" drop`,
      // Clients of published ports may have such an address, too.
      'ct status dnat accept',
      `iifname "${hostLink}" ip daddr ${wireguardRange} ct direction reply drop`,
    ],
  });
}
