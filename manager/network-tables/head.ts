/** Builds the head of a network's table: everything except the rows. */
import { formatIpBlock, parseIpBlock } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/store/types';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import type { Network } from '#proto/gen/swarm';
import { isEncrypted, isLan, networkName, requestedMtuOf, vniOf } from '#proto/model/network';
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

/** `tunnelMtu` is the result of `tunnelMtuOf` for the network's nodes. */
export function headOf(view: ReadTx, network: Network, tunnelMtu: number): Head {
  const requestedMtu = requestedMtuOf(network.spec);
  const lan = isLan(network);
  const overhead = isEncrypted(network.spec) ? overheadEncrypted : 0;
  // On a LAN, each node uses the MTU of its own interface.
  const mtu = lan ? 0 : Math.max(tableMtuMin, tunnelMtu - overhead);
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

/** Nodes compare subnets with those in their kernels, which use the canonical form. */
function canonicalSubnet(subnet: string): string {
  const block = parseIpBlock(subnet);
  return block === undefined ? subnet : formatIpBlock(block);
}

/** The largest packet that fits through an unencrypted tunnel between any two of the nodes. */
export function tunnelMtuOf(nodes: readonly TableNode[], reports: NodeReports): number {
  const widths = nodes.map(({ nodeId }) => reports.of(nodeId).underlayMtu || defaultUnderlayMtu);
  const underlay = widths.length === 0 ? defaultUnderlayMtu : Math.min(...widths);
  const outer = nodes.some(({ address }) => address.includes(':')) ? overheadIpv6 : overheadIpv4;
  return underlay - outer;
}
