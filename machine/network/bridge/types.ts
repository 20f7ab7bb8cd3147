/** Bridge networks, which exist on one node only, and the containers on them. */

/** One subnet of a network. All addresses are in canonical form. */
export interface BridgePool {
  readonly subnet: string;
  /** The part of the subnet from which addresses are chosen; empty for all of it. */
  readonly range: string;
  /** The node's own address. */
  readonly gateway: string;
  /** Addresses that no container gets, by name. */
  readonly reserved: Readonly<Record<string, string>>;
}

export interface BridgeNetwork {
  readonly id: string;
  readonly name: string;
  readonly createdAtMs: number;
  readonly isInternal: boolean;
  /** Only shown: containers can join every bridge network. */
  readonly isAttachable: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
  readonly ipamOptions: Readonly<Record<string, string>>;
  /** The IPv4 subnet, followed by the IPv6 subnet if there is one. */
  readonly pools: readonly BridgePool[];
  readonly endpoints: readonly BridgeEndpoint[];
  /** Whether it replaces a network of a Docker Engine, whose idle bridge has the same subnets. */
  readonly isTakenOver?: true;
}

/** Optional settings of a container's interface. */
export interface InterfaceSettings {
  /** The MAC address; absent to derive it from the IP address. */
  readonly hardware?: string;
  readonly linkLocalAddresses?: readonly string[];
  readonly driverOptions?: Readonly<Record<string, string>>;
}

export interface EndpointRequest extends InterfaceSettings {
  readonly containerId: string;
  readonly containerName: string;
  /** Further names that lead to the container. */
  readonly aliases: readonly string[];
  /** Fixed addresses. A family without one gets any. */
  readonly addresses: readonly string[];
  /** The container's IPv4 address on the gateway network. */
  readonly gatewayAddress: string;
  /** Orders the container's networks: the highest gets multicasts that name no interface. */
  readonly priority?: number;
}

/** A container on a network. It has one address per pool, in their order. */
export interface BridgeEndpoint extends EndpointRequest {
  readonly hardware: string;
  /** The interface inside the container. */
  readonly device: string;
}

export interface BridgeEvent {
  readonly action: 'create' | 'destroy' | 'connect' | 'disconnect';
  readonly network: BridgeNetwork;
  readonly containerId?: string;
}

/** A container's interface on the gateway network. */
export interface GatewayEnd {
  readonly containerId: string;
  readonly device: string;
}

/** Brings networks into the kernel; see machine/network/bridge/sandboxes.ts. */
export interface Sandboxes {
  /** Makes the next `apply` read the network's state from the kernel. */
  doubt(networkId: string): void;
  /** Compares the network with the kernel. Resolves to what it has repaired; throws if it cannot. */
  verify(networkId: string): Promise<readonly string[]>;
  /**
   * Resolves when the kernel has the network as it is now. A failure inside a container counts only
   * for `containerId`, so that one container cannot keep others off the network.
   */
  apply(networkId: string, containerId?: string): Promise<void>;
  /** Removes the namespace of a network whose record is gone. */
  remove(networkId: string): Promise<void>;
  /** Removes the namespaces of networks whose removal was interrupted. */
  removeLeftovers(): Promise<void>;
  /** The interfaces that the container has now, on any network. */
  devicesOf(containerId: string): Promise<readonly string[]>;
  /** Applies the settings of a container on the predefined network `bridge`. */
  configureDefault(end: GatewayEnd, settings: InterfaceSettings): Promise<void>;
  /** Leads the container's published ports to `address`, or without one, to `end`. */
  setPortTarget(end: GatewayEnd, tcpPorts: readonly number[], address?: string): Promise<void>;
}
