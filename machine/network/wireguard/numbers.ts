/** Names and addresses of the WireGuard mesh, which connects the nodes' own namespaces. */
import { assert } from '#lib/assert';
import { tunnelAddress } from '../sandbox/numbers.ts';

export const wireguardLink = 'shoal-wg';
/** The nftables table of its rules, in the node's own namespace. */
export const wireguardTable = 'shoal_wg';
/** Headers and padding around a packet in the worst case, over IPv6. */
export const wireguardOverheadBytes = 80;

/** Its address would be 169.254.169.0, where cloud providers have services of their own. */
const firstReservedNumber = 167 * 256;
/** Nodes with greater numbers have no address in the mesh. */
export const wireguardNumberMax = firstReservedNumber - 1;

/** All addresses of the mesh, as `nft` prints a range. */
export const wireguardRange = `${tunnelAddress(0)}-${tunnelAddress(wireguardNumberMax)}`;

/** The routing table for packets from the node's address in the mesh to tasks of other nodes. */
export const edgeRouteTable = 7601;
/** Before the rules of VPN programs, which may claim all destinations. */
export const edgeRulePriority = 76;

/** The node's address in the mesh, equal to its tunnel address inside the networks' namespaces. */
export function wireguardAddress(number: number): string {
  assert(number <= wireguardNumberMax, 'a node of the WireGuard mesh has an address there');
  return tunnelAddress(number);
}
