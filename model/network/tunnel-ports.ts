/** UDP ports on which nodes exchange the packets of containers. Services cannot publish them. */
import type { Cluster } from '#proto/gen/swarm';

/** The standard VXLAN port; a cluster may choose another one for unencrypted networks. */
export const defaultTunnelPort = 4_789;
/** For encrypted networks. The port differs, so that firewall rules can recognize them. */
export const encryptedTunnelPort = 4_790;
/** Next to WireGuard's usual 51820, which the administrator's own tunnel may use. */
export const wireguardPort = 51_821;

/** All tunnel ports of a cluster's nodes. */
export function tunnelPortsOf(cluster: Cluster | undefined): readonly number[] {
  return [cluster?.vxlanudpport || defaultTunnelPort, encryptedTunnelPort, wireguardPort];
}
