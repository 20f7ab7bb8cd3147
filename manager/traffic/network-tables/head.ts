/** Builds the head of a network's table: everything except the rows. */
import { addCount } from '#lib/collections';
import { formatIpBlock, parseIpBlock } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { mtuMinIpv6 } from '#model/base/limits';
import { isEncrypted, isLan, networkName, requestedMtuOf, vniOf } from '#model/network/network';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import type { Network } from '#proto/gen/swarm';
import { isGateway } from './entries.ts';
import {
  defaultUnderlayMtu,
  overheadEncrypted,
  overheadIpv4,
  overheadIpv6,
  tableMtuMin,
} from './limits.ts';
import type { NodeReports } from './node-reports.ts';

export type Head = Omit<NetworkTable, 'version' | 'nodes' | 'endpoints' | 'services'>;

export function headOf(view: ReadTx, network: Network, tunnels: Tunnels): Head {
  const requestedMtu = requestedMtuOf(network.spec);
  const lan = isLan(network);
  // On a LAN, each node uses the MTU of its own interface.
  const mtu = lan ? 0 : Math.max(tableMtuMin, containerMtu(isEncrypted(network.spec), tunnels));
  return {
    networkId: network.id,
    name: networkName(network),
    vni: vniOf(network) ?? 0,
    subnets: (network.ipam?.configs ?? []).map(({ subnet }) => canonicalSubnet(subnet)),
    internal: network.spec?.internal ?? false,
    encrypted: isEncrypted(network.spec),
    mtu: requestedMtu ?? mtu,
    gateway: isGateway(network),
    lan,
    tunnelPort: view.cluster.all()[0]?.vxlanudpport ?? 0,
  };
}

function containerMtu(isEncryptedNetwork: boolean, { mtu, hasEncrypted }: Tunnels): number {
  if (isEncryptedNetwork) return mtu - overheadEncrypted;
  // A public path must not take IPv6 away. Nodes fragment the packets that do not fit.
  return hasEncrypted ? Math.max(mtu - overheadEncrypted, Math.min(mtu, mtuMinIpv6)) : mtu;
}

/** Nodes compare subnets with those in their kernels, which use the canonical form. */
function canonicalSubnet(subnet: string): string {
  const block = parseIpBlock(subnet);
  return block === undefined ? subnet : formatIpBlock(block);
}

/** Counts the links of a network's nodes, so that a node that comes or goes costs no look at all. */
export class Tunnels {
  /** By node id. */
  readonly #widths = new Map<string, number>();
  readonly #nodesByWidth = new Map<number, number>();
  readonly #ipv6Nodes = new Set<string>();
  readonly #encryptedNodes = new Set<string>();

  /** `row` is undefined if the node has left the network. */
  update(nodeId: string, row: TableNode | undefined, reports: NodeReports): void {
    const before = this.#widths.get(nodeId);
    if (before !== undefined) addCount(this.#nodesByWidth, before, -1);
    this.#widths.delete(nodeId);
    this.#ipv6Nodes.delete(nodeId);
    this.#encryptedNodes.delete(nodeId);
    if (row === undefined) return;
    const width = reports.of(nodeId).underlayMtu || defaultUnderlayMtu;
    this.#widths.set(nodeId, width);
    addCount(this.#nodesByWidth, width, 1);
    if (row.address.includes(':')) this.#ipv6Nodes.add(nodeId);
    if (row.isEncrypted) this.#encryptedNodes.add(nodeId);
  }

  /** Also true for a single such node, so that its first containers fit the paths to later nodes. */
  get hasEncrypted(): boolean {
    return this.#encryptedNodes.size > 0;
  }

  /** The largest packet that fits through an unencrypted tunnel between any two of the nodes. */
  get mtu(): number {
    const widths = [...this.#nodesByWidth.keys()];
    const underlay = widths.length === 0 ? defaultUnderlayMtu : Math.min(...widths);
    return underlay - (this.#ipv6Nodes.size > 0 ? overheadIpv6 : overheadIpv4);
  }
}
