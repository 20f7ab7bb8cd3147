/**
 * The control API's dependencies. It reads and writes the store; the Raft group, the CA and the
 * allocator are passed in as functions.
 */

import type { Clock } from '#lib/clock';
import type { Web } from '#lib/http/web';
import type { Random } from '#lib/random';
import type { Client, Handlers } from '#lib/rpc/types';
import type { BackupKeeper } from '#manager/data/backups/keeper';
import type { VolumeOperations } from '#manager/data/volumes/operations';
import type { Alerter } from '#manager/health/alerts/alerter';
import type { WriteProgress } from '#manager/health/problems/stalled-writes';
import type { Voter } from '#manager/model/voters';
import type { GitRunner } from '#manager/sources/git/follower';
import type { DeploymentLogs } from '#manager/state/history/logs/keeper';
import type { ReadTx, Store } from '#manager/state/store/types';
import type { ImageBackups } from '#manager/tasks/images/spare-keeper';
import type { EdgeObservations } from '#manager/traffic/edge/route-status';
import type { Verifier } from '#model/images/signatures';
import type { AgentService } from '#proto/gen/shoal';
import type {
  CAConfig,
  ControlService,
  EncryptionKey,
  JoinTokens,
  Network,
  Problem,
  RootCA,
  Service,
  TaskMove,
} from '#proto/gen/swarm';

/** A manager in the Raft group. */
export interface GroupMember extends Voter {
  readonly raftId: number;
  readonly address: string;
  /** A learner receives the log but does not vote yet. */
  readonly learner?: boolean;
}

/** The Raft group as the leader currently sees it. */
export interface Membership {
  /** The leader's node id. */
  readonly leader: string | undefined;
  readonly members: readonly GroupMember[];
}

export interface ControlDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  /** The memory that this manager may give to tasks. Without it, there is no limit. */
  readonly taskMemoryBytes?: number;
  /** For a copy of the store: takes over what the nodes have reported since it was made. */
  readonly refreshNodes?: () => Promise<void>;
  readonly membership: () => Membership;
  /** Replaces the tokens of the given roles. */
  readonly rotateJoinTokens: (
    rootCa: RootCA,
    roles: { readonly worker: boolean; readonly manager: boolean },
  ) => JoinTokens;
  /**
   * Applies an update of the CA settings from `stored` to `requested`. Returns the same object, or
   * one with a root rotation. Throws `invalid_argument` for an unusable root.
   */
  readonly updateRootCa: (rootCa: RootCA, stored: CAConfig, requested: CAConfig) => RootCA;
  /**
   * Assigns a VNI and subnets that no other network in the view uses. Throws `failed_precondition`
   * with the conflict if there are none.
   */
  readonly allocateNetwork: (view: ReadTx, network: Network) => Network;
  /** The first moves that would spread the tasks of the service more evenly. */
  readonly previewMoves: (view: ReadTx, service: Service, count: number) => readonly TaskMove[];
  /** What the nodes have reported about routes; undefined while this manager does not lead. */
  readonly edge?: () => EdgeObservations | undefined;
  /** The progress of operations on volumes; undefined while this manager does not lead. */
  readonly volumeOperations?: () => Pick<VolumeOperations, 'statusOf'> | undefined;
  /** The leader's access to backup targets; undefined while this manager does not lead. */
  readonly backups?: () => BackupKeeper | undefined;
  /** Brings images back from targets; undefined while this manager does not lead. */
  readonly imageBackups?: () => Pick<ImageBackups, 'restore'> | undefined;
  /** Sends alerts; undefined while this manager does not lead. */
  readonly alerter?: () => Pick<Alerter, 'test'> | undefined;
  /** Undefined while this manager does not lead. */
  readonly deploymentLogs?: () => Pick<DeploymentLogs, 'read' | 'append'> | undefined;
  readonly gitRunner?: Pick<GitRunner, 'look'> | undefined;
  /** The advice that follows from what the leader has asked the nodes. */
  readonly nodesAdvice?: () => readonly Problem[];
  readonly writeProgress?: () => WriteProgress;
  /** Calls the agent of a node. */
  readonly agentOf?: (
    nodeId: string,
  ) => Pick<
    Client<typeof AgentService>,
    | 'checkTaskPorts'
    | 'findImage'
    | 'findPrograms'
    | 'listHostContainers'
    | 'measureRoom'
    | 'tryEncryption'
  >;
  /** Without it, no image that needs a signature is admitted. */
  readonly verifier?: Verifier<string> | undefined;
  /** Reaches the issuers of logins. */
  readonly web?: Web | undefined;
  /** Creates a key that locks the managers' disks. */
  readonly newUnlockKey: () => EncryptionKey;
}

export type ControlHandlers = Handlers<typeof ControlService>;
