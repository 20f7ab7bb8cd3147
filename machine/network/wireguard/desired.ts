/**
 * Computes the desired state of the node in the WireGuard mesh: one interface, one peer for each
 * node with which it shares an encrypted network, and rules that keep these networks' packets from
 * being sent unencrypted. Pure.
 */

import { isIP, isIPv6 } from 'node:net';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import { encryptedTunnelPort, wireguardPort } from '#proto/model/mesh/tunnel-ports';
import { isWireguardKey } from '#proto/model/wireguard';
import { ownNode } from '../overlay/desired.ts';
import type { Part } from '../sandbox/desired.ts';
import type { NftTable } from '../sandbox/nft-table.ts';
import { indexAddresses, indexRoutes } from '../sandbox/state.ts';
import {
  wireguardAddress,
  wireguardNumberMax,
  wireguardOverheadBytes,
  wireguardTable,
} from './numbers.ts';

export interface WireguardPeer {
  readonly hostname: string;
  readonly publicKey: string;
  /** The node's data path address, which receives the encrypted packets. */
  readonly endpoint: string;
  /** The only address that the peer may use inside the mesh. */
  readonly address: string;
}

export interface DesiredWireguard {
  readonly address: string;
  readonly mtu: number;
  /** In the order of the nodes' numbers. */
  readonly peers: readonly WireguardPeer[];
}

/** What this node knows about keys beside the tables. */
export interface KnownKeys {
  /** The node's own public key. */
  readonly own: string;
  /** From a public key to the mesh address of the node that had it first. */
  readonly holders: ReadonlyMap<string, string>;
}

const noKeys: KnownKeys = { own: '', holders: new Map() };

/**
 * Undefined when the node is on no encrypted network. If several nodes claim the same key, only its
 * first holder becomes a peer. Otherwise a node could cut off another one by claiming its key,
 * although it could never read the packets.
 */
export function desiredWireguard(
  tables: readonly NetworkTable[],
  nodeId: string,
  underlayMtuBytes: number,
  { own: ownKey, holders }: KnownKeys = noKeys,
): DesiredWireguard | undefined {
  const encrypted = tables.filter(({ encrypted: isEncrypted }) => isEncrypted);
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
    peers: claims
      .filter((node) => byKey.get(node.wireguardKey) === node)
      .map(({ hostname, wireguardKey, address, number }) => ({
        hostname,
        publicKey: wireguardKey,
        endpoint: address,
        address: wireguardAddress(number),
      })),
  };
}

/** Validates what other nodes report before it becomes lines of a configuration. */
function isUsable({ wireguardKey, address, number }: TableNode): boolean {
  return isWireguardKey(wireguardKey) && isIP(address) !== 0 && number <= wireguardNumberMax;
}

/** The interface's address and routes. The kernel gives each interface a link-local address. */
export function wireguardPart({ address, mtu, peers }: DesiredWireguard, link: string): Part {
  return {
    namespace: undefined,
    links: new Map([[link, { isUp: true, mtu }]]),
    addresses: indexAddresses([{ device: link, address: `${address}/32` }]),
    routes: indexRoutes(peers.map((peer) => ({ destination: peer.address, device: link }))),
    ownsRoute: ({ device }) => device === link,
    ownsAddress: (each) => each.device === link && !each.address.startsWith('fe80:'),
  };
}

/** Renders the input of `wg syncconf`, which keeps the sessions of unchanged peers. */
export function renderConfig({ peers }: DesiredWireguard, privateKey: string): string {
  const sections = peers.map(({ publicKey, endpoint, address }) =>
    [
      '',
      '[Peer]',
      `PublicKey = ${publicKey}`,
      `AllowedIPs = ${address}/32`,
      `Endpoint = ${isIPv6(endpoint) ? `[${endpoint}]` : endpoint}:${wireguardPort}`,
      '',
    ].join('\n'),
  );
  const own = ['[Interface]', `PrivateKey = ${privateKey}`, `ListenPort = ${wireguardPort}`, ''];
  return [own.join('\n'), ...sections].join('');
}

/**
 * Tunnel packets of encrypted networks may use only the WireGuard interface, and nothing else may
 * use it. So containers, whose packets the node forwards, cannot send through it in the node's
 * name.
 */
export function wireguardRules(link: string): NftTable {
  const hooks = new Map<string, readonly string[]>([
    [
      'input',
      [
        'type filter hook input priority filter; policy accept;',
        `udp dport ${encryptedTunnelPort} iifname != "${link}" drop`,
        `iifname "${link}" meta l4proto != udp drop`,
        `iifname "${link}" udp dport != ${encryptedTunnelPort} drop`,
      ],
    ],
    [
      'output',
      [
        'type filter hook output priority filter; policy accept;',
        `udp dport ${encryptedTunnelPort} oifname != "${link}" drop`,
      ],
    ],
    [
      'forward',
      [
        'type filter hook forward priority filter; policy accept;',
        `iifname "${link}" drop`,
        `oifname "${link}" drop`,
      ],
    ],
  ]);
  return { family: 'inet', name: wireguardTable, maps: new Map(), targets: new Map(), hooks };
}
