/**
 * The interfaces between a session and the rest of the agent. A session is one live registration of
 * this node with the leader's dispatcher.
 */

import type { Client } from '#lib/rpc/types';
import type { RelayService } from '#proto/gen/shoal';
import type { AssignmentsMessage, DispatcherService, LogPolicy, Node } from '#proto/gen/swarm';
import type { ManagerAddress } from './remotes.ts';

export interface DispatcherClient extends Omit<Client<typeof DispatcherService>, 'heartbeats'> {
  /** A client for the same connection. */
  readonly relay: Client<typeof RelayService>;
  /** Closes the connection; running calls fail. */
  close(): void;
}

/**
 * Connects to a manager. Fails at once or with the first call. `queueMs` is how much longer than
 * usual the connection may take, because other nodes are connecting, too.
 */
export type Connect = (address: string, queueMs: number) => DispatcherClient;

/** Whether this machine is a clone of another node. It lasts until the machine leaves the swarm. */
export interface CloneState {
  readonly isSet: boolean;
  /** `reason` is what the leader has said. */
  set(reason: string): void;
}

export interface SessionListener {
  /** The node is registered with the leader, so task statuses can be sent. */
  onConnected(): void;
  onDisconnected(reason: string): void;
  /** A manager of this swarm has said that the node was removed, or that the machine is a clone. */
  onDismissed?(): void;
  /** This node as the cluster sees it. */
  onNode(node: Node): void;
  onRootCa(certificate: Uint8Array): void;
  /** The cluster's label `shoal.require-signature`; it comes before any assignment. */
  onSignatureRules?(rules: string): void;
  onLogPolicy?(policy: LogPolicy): void;
  onDefaultUserns?(isPrivate: boolean): void;
  /** The cluster's managers changed; the list should be saved. */
  onManagers(managers: readonly ManagerAddress[]): void;
  /** Resolves once applied. Only the next message of the same stream waits for it. */
  onAssignments(message: AssignmentsMessage): Promise<void>;
}
