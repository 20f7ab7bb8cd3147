/** The ports that the node needs, and the interface at which other nodes reach it. */
import type { Arrival, NodePort } from '#machine/network/firewall/ports';
import { wireguardLink } from '#machine/network/wireguard/numbers';
import type { DaemonInfo, Link } from './types.ts';

const managerPort = 2377;
const tunnelPort = 4789;
export const encryptedPort = 51821;
const encryptedTunnelPort = 4790;
/** HTTP and HTTPS, on nodes that serve routes. */
export const edgePorts: readonly number[] = [80, 443];

export interface NeededPort extends NodePort {
  readonly use: string;
  /** Whether every node needs it, in every swarm. */
  readonly isRequired: boolean;
  /** Set if its packets do not arrive at the swarm's interface. */
  readonly arrival?: Arrival;
}

function portOf(address: string | undefined, fallback: number): number {
  return Number(/:(\d+)$/.exec(address ?? '')?.[1] ?? fallback);
}

/** A machine outside of a swarm may become a manager. */
export function neededPorts(info: DaemonInfo | undefined): readonly NeededPort[] {
  const { NodeID, ControlAvailable, RemoteManagers, Cluster } = info?.Swarm ?? {};
  const isMember = (NodeID ?? '') !== '';
  const own = RemoteManagers?.find((manager) => manager.NodeID === NodeID);
  const manager: NeededPort = {
    protocol: 'tcp',
    port: portOf(own?.Addr, managerPort),
    use:
      ControlAvailable === true
        ? 'other nodes cannot reach this manager'
        : 'other nodes could not reach this machine as a manager',
    isRequired: ControlAvailable === true,
  };
  return [
    ...(isMember && ControlAvailable !== true ? [] : [manager]),
    {
      protocol: 'udp',
      port: Cluster?.DataPathPort || tunnelPort,
      use: 'containers on other nodes cannot reach those on this node',
      isRequired: true,
    },
    {
      protocol: 'udp',
      port: encryptedPort,
      use: 'encrypted networks do not work on this node',
      isRequired: false,
    },
    // Packets that WireGuard has decrypted pass the input chains a second time.
    {
      protocol: 'udp',
      port: encryptedTunnelPort,
      use: `encrypted networks do not work on this node (interface ${wireguardLink})`,
      isRequired: false,
      arrival: { family: 4, link: wireguardLink },
    },
  ];
}

/** Undefined if the machine has several interfaces and no swarm has chosen one. */
export function swarmLink(links: readonly Link[], info: DaemonInfo | undefined): Link | undefined {
  const address = info?.Swarm.NodeAddr ?? '';
  if (address !== '') return links.find(({ addresses }) => addresses.includes(address));
  return links.length === 1 ? links[0] : undefined;
}
