/** The ports that the node needs, and the interface at which other nodes reach it. */

import type { NodePort } from '#machine/network/firewall/ports';
import { wireguardLink } from '#machine/network/wireguard/numbers';
import { directPort } from '#machine/volumes/copy/direct-links';
import type { DaemonInfo, Entrance, Link } from './types.ts';

const managerPort = 2377;
const tunnelPort = 4789;
export const encryptedPort = 51821;
const encryptedTunnelPort = 4790;
/** HTTP and HTTPS, on nodes that serve routes. */
export const edgePorts: readonly number[] = [80, 443];

/** Who must reach a port. A node's data path may have another address than its calls to managers. */
export type Senders = 'everybody' | 'nodes' | 'data paths' | 'wireguard';

export interface SwarmPort extends NodePort {
  readonly senders: Senders;
}

export interface NeededPort extends SwarmPort {
  readonly use: string;
  /** Whether the node needs it, whatever services the swarm has. */
  readonly isRequired: boolean;
  /** The addresses of nodes that do not use it. */
  readonly except?: readonly string[];
}

function portOf(address: string | undefined, fallback: number): number {
  return Number(/:(\d+)$/.exec(address ?? '')?.[1] ?? fallback);
}

/** A machine outside of a swarm may become a manager. */
export function neededPorts(
  info: DaemonInfo | undefined,
  { tunnelPeers = [], encryptedPeers = [] }: Pick<Entrance, 'tunnelPeers' | 'encryptedPeers'> = {},
): readonly NeededPort[] {
  const { NodeID, ControlAvailable, RemoteManagers, Cluster } = info?.Swarm ?? {};
  const isMember = (NodeID ?? '') !== '';
  const own = RemoteManagers?.find((manager) => manager.NodeID === NodeID);
  const manager: NeededPort = {
    protocol: 'tcp',
    port: portOf(own?.Addr, managerPort),
    senders: 'nodes',
    use:
      ControlAvailable === true
        ? 'other nodes cannot reach this manager'
        : 'other nodes could not reach this machine as a manager',
    isRequired: ControlAvailable === true,
  };
  const plain: NeededPort = {
    protocol: 'udp',
    port: Cluster?.DataPathPort || tunnelPort,
    senders: 'data paths',
    use: 'containers on other nodes cannot reach those on this node',
    isRequired: true,
    except: encryptedPeers,
  };
  const isRequired = encryptedPeers.length > 0;
  // A private node is one of its own plain peers.
  const hasPlainPaths = !isRequired || tunnelPeers.length - encryptedPeers.length > 1;
  const use = isRequired
    ? 'containers on other nodes cannot reach those on this node over public addresses'
    : 'encrypted networks do not work on this node';
  return [
    ...(isMember && ControlAvailable !== true ? [] : [manager]),
    ...(hasPlainPaths ? [plain] : []),
    { protocol: 'udp', port: encryptedPort, senders: 'data paths', use, isRequired },
    // Packets that WireGuard has decrypted pass the input chains a second time.
    {
      protocol: 'udp',
      port: encryptedTunnelPort,
      use: `${use} (interface ${wireguardLink})`,
      isRequired,
      senders: 'wireguard',
    },
  ];
}

export const movePort: NeededPort = {
  protocol: 'tcp',
  port: directPort,
  senders: 'nodes',
  use: 'volumes move more slowly, through the leader',
  isRequired: false,
};

/** Also those that the node works without. */
export function swarmPorts(info: DaemonInfo | undefined): readonly SwarmPort[] {
  const needed = neededPorts(info);
  const isWorker = !needed.some(({ senders }) => senders === 'nodes');
  const afterPromotion: SwarmPort = { protocol: 'tcp', port: managerPort, senders: 'nodes' };
  return [...(isWorker ? [afterPromotion] : []), ...needed, movePort];
}

/** Undefined if the machine has several interfaces and none has the node's address. */
export function swarmLink(links: readonly Link[], info: DaemonInfo | undefined): Link | undefined {
  const address = info?.Swarm.NodeAddr ?? '';
  const link = links.find(({ addresses }) => addresses.includes(address));
  // Behind NAT, no interface has the address.
  return link ?? (links.length === 1 ? links[0] : undefined);
}
