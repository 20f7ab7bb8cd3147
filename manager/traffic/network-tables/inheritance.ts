/**
 * What the nodes had reported to the previous leader, read from the gateway table that the new
 * leader's own node has. With these values the new leader builds the tables that the nodes have
 * already, and their reports change nothing.
 */
import { addCount } from '#lib/collections';
import type { ReadTx } from '#manager/state/store/types';
import { requestedMtuOf } from '#model/network/network';
import type { NetworkTable } from '#proto/gen/shoal';
import { defaultUnderlayMtu, overheadEncrypted, overheadIpv4, overheadIpv6 } from './limits.ts';

export interface Inherited {
  readonly wireguardKey: string;
  /** The node's link is at least this wide; 0 if unknown. */
  readonly underlayMtu: number;
  /** By task id. */
  readonly gatewayAddresses: Record<string, string>;
}

/** By node id, for the nodes that are still part of the swarm. */
export function inheritanceOf(view: ReadTx, gateway: NetworkTable): Map<string, Inherited> {
  const underlayMtu = narrowestLinkOf(view, gateway);
  const claims = new Map<string, number>();
  for (const { wireguardKey } of gateway.nodes) addCount(claims, wireguardKey, 1);
  const inherited = new Map<string, Inherited>();
  for (const { nodeId, wireguardKey: key } of gateway.nodes) {
    if (view.node.get(nodeId) === undefined) continue;
    // The table does not say which of several nodes owns a key.
    const wireguardKey = claims.get(key) === 1 ? key : '';
    inherited.set(nodeId, { wireguardKey, underlayMtu, gatewayAddresses: {} });
  }
  for (const { nodeId, taskId, addresses } of gateway.endpoints) {
    const [address] = addresses;
    const node = inherited.get(nodeId);
    if (node !== undefined && address !== undefined) node.gatewayAddresses[taskId] = address;
  }
  return inherited;
}

/** Returns 0 for a link narrower than the default: one such node must not narrow all networks. */
function narrowestLinkOf(view: ReadTx, { networkId, mtu, encrypted, nodes }: NetworkTable): number {
  const network = view.network.get(networkId);
  if (network === undefined || requestedMtuOf(network.spec) !== undefined) return 0;
  const outer = nodes.some(({ address }) => address.includes(':')) ? overheadIpv6 : overheadIpv4;
  const usesWireguard = encrypted || nodes.some(({ isEncrypted }) => isEncrypted);
  const width = mtu + outer + (usesWireguard ? overheadEncrypted : 0);
  return width < defaultUnderlayMtu ? 0 : width;
}
