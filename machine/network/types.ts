/**
 * Types of the network plans: the desired state of a node, the observed state, and the steps
 * between them. Planners only produce steps; the executor runs them.
 */
import type { NamespaceName } from './kernel/objects.ts';
import type { Operation } from './kernel/operations.ts';

export type TransportProtocol = 'tcp' | 'udp' | 'sctp';

/** A port of the node that is forwarded to a port of one container. */
export interface PublishedPort {
  readonly protocol: TransportProtocol;
  readonly publishedPort: number;
  readonly targetPort: number;
  /** The node's address on which the port answers; absent for all. See `host-addresses.ts`. */
  readonly hostIp?: string;
}

/** The addresses of one interface. `v6` is absent where the node has no IPv6. */
export interface AddressPair {
  readonly v4: string;
  readonly v6?: string;
}

/** What a container may reach through the gateway network. */
export interface Reach {
  /** The container is on internal networks only and cannot open connections to the outside. */
  readonly isInternal: boolean;
  /** The container is on the node's `bridge` network, whose members reach each other by address. */
  readonly isBridged: boolean;
}

export interface EndpointOptions extends Reach {
  /** The interface inside the container. */
  readonly device: string;
  /** The container's MAC address; absent to derive it from its IP address. */
  readonly hardware?: string | undefined;
  /** Set if the container has its own user namespace, which then owns the network namespace. */
  readonly firstId?: number | undefined;
}

/** One container on the gateway network. */
export interface Endpoint extends EndpointOptions {
  readonly containerId: string;
  readonly address: AddressPair;
  /** Of the IPv4 address, as the container sees it. */
  readonly prefixLength: number;
  readonly ports: readonly PublishedPort[];
  /** The container's first process, which keeps its namespace alive; undefined until it runs. */
  readonly pid: number | undefined;
}

/** The desired state of the gateway network on one node. */
export interface DesiredGateway {
  /** The node's address block for tasks, in CIDR notation. */
  readonly block: string | undefined;
  /** The node's address block for standalone containers. */
  readonly localBlock?: string | undefined;
  /** The node's address in that block; by default the first. */
  readonly localAddress?: string | undefined;
  /** Whether containers on the network `bridge` are kept from reaching each other. */
  readonly isBridgeIsolating?: boolean | undefined;
  readonly endpoints: readonly Endpoint[];
  /** Whether the node's kernel supports IPv6. */
  readonly hasIpv6: boolean;
  /** Undefined until a manager has sent the other nodes. */
  readonly mesh: GatewayMesh | undefined;
}

/** A published port that every node answers. */
export interface MeshPort {
  readonly protocol: TransportProtocol;
  readonly port: number;
  /** The node's address on which the port answers; empty for all. */
  readonly hostIp: string;
}

/** What the node's own namespace has to know about the rest of the cluster. */
export interface GatewayMesh {
  /** The name of the node's WireGuard interface, whether it exists or not. */
  readonly wireguardLink?: string | undefined;
  /** The node's tunnel address, also the source of its own connections to containers. */
  readonly nodeAddress: string;
  /** Subnets that consist of the address blocks of all nodes. */
  readonly subnets: readonly string[];
  /** The blocks of the nodes that do not answer, if the swarm has routes. */
  readonly silentBlocks?: readonly string[] | undefined;
  readonly ports: readonly MeshPort[];
  /** Addresses of the nodes that may send tunnel packets to this one. */
  readonly peers: readonly string[];
  /** Those of them that may do so only through WireGuard. On a public node all, with its own. */
  readonly encryptedPeers?: readonly string[];
  /** Whether the node's tunnel address is private. The machine may have public ones, too. */
  readonly isPrivate?: boolean;
  readonly tunnelPort: number;
  /** The node's VXLAN ids, if it shares the port with a Docker Engine, which has other peers. */
  readonly ownVnis?: readonly number[] | undefined;
  /** MTU of the containers' links. It fits the tunnel, which answers of the mesh go through. */
  readonly mtuBytes: number;
}

export type IpFamily = 'ip' | 'ip6';

/** The forwarding that Shoal has turned on since the boot. */
export interface OwnForwarding {
  readonly families: readonly IpFamily[];
  /** Whether the operator lets the node route between other networks. */
  readonly isOpen: boolean;
}

export interface NetworkSettings {
  /** The names of all our network namespaces begin with this. */
  readonly namespacePrefix: string;
  /** MTU of the links of the gateway network. */
  readonly mtuBytes: number;
  readonly forwarding?: OwnForwarding;
}

export type { NamespaceName };

/** Operations that run in one namespace, in order. */
export interface NetworkStep {
  readonly namespace: NamespaceName;
  readonly operations: readonly Operation[];
}

/** Plans further steps for a container's namespace and the interface in it. */
export type PlanContainer = (namespace: string, device: string) => readonly NetworkStep[];
