/**
 * Describes the networks that a container is to have. It holds everything that the managers said
 * about them.
 */
import type { LocalNames } from '../resolver/types.ts';

export interface ContainerNetwork {
  readonly networkId: string;
  readonly networkName: string;
  /** Without prefix length. */
  readonly addresses: readonly string[];
  /** How to create the link to a LAN of the node; absent for an overlay. */
  readonly lan?: LanAttachment;
}

/** A macvlan link on an interface of the node, as the network's options describe it. */
export interface LanAttachment {
  readonly parent: string;
  readonly mode: string;
  /** Undefined for the MTU of the parent. */
  readonly mtuBytes: number | undefined;
  /** With the prefix length of their subnets. */
  readonly addresses: readonly string[];
  /** The LAN's routers, at most one per address family; none for an internal network. */
  readonly gateways: readonly string[];
}

export interface ContainerNetworking {
  /** Empty for a standalone container. */
  readonly taskId: string;
  /** `own`: own namespace. `host`: the node's namespace. `none`: only a loopback device. */
  readonly kind: 'own' | 'host' | 'none';
  /** Set if the container has its own user namespace: the id that its root has on the node. */
  readonly firstId?: number | undefined;
  /** Overlays and LANs, in the order of the spec. */
  readonly networks: readonly ContainerNetwork[];
  /** Whether the container is on internal networks only. */
  readonly isInternal: boolean;
  /** Whether it is on the node's network `bridge`, whose containers reach each other by address. */
  readonly isBridged?: boolean;
  /** DNS servers and search domains of a standalone container. Those of a task are in its spec. */
  readonly nameservers?: readonly string[];
  readonly search?: readonly string[];
  /**
   * The names that a standalone container knows at the moment, besides those of the swarm.
   * `addressOf` gives a container's address on the gateway network.
   */
  readonly localNames?: (addressOf: (id: string) => string | undefined) => LocalNames | undefined;
  /** The MAC address that a standalone container wants on the gateway network. */
  readonly hardware?: string | undefined;
  /** The name for a new interface on the gateway network. By default it follows `networks`. */
  readonly gatewayDevice?: string;
  /** The interfaces that a standalone container has or is about to get on bridge networks. */
  readonly bridgeDevices?: (gatewayDevice: string) => readonly string[];
}

export function isOnLan({ networks }: ContainerNetworking): boolean {
  return networks.some(({ lan }) => lan !== undefined);
}
