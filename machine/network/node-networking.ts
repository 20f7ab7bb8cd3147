/** What the networks of a machine tell those that watch them. */
import type { ContainerNetworks } from './container-networks.ts';
import type { SwarmSource } from './table-source.ts';

/** The networks that this node has at the moment: its own, and in a swarm those of the swarm. */
export interface NodeNetworking {
  readonly network: Pick<
    ContainerNetworks,
    'attach' | 'publish' | 'started' | 'detach' | 'find' | 'has' | 'isConnected' | 'setReach'
  >;
  /** Undefined outside a swarm. */
  readonly swarm: Pick<SwarmSource, 'attachments' | 'tasks' | 'hasAllTasks'> | undefined;
  /** Aborts when the node loses its networks. */
  readonly signal: AbortSignal;
}

/** `changing`: the networks will return soon. `unavailable`: they will not without the operator. */
export type NetworksState = Omit<NodeNetworking, 'signal'> | 'changing' | 'unavailable';
