/**
 * The public interface of raft: what a replicated state machine must implement, and what the rest
 * of the manager can read from a node and ask of it. `RaftNode` in node.ts implements `Raft`;
 * callers depend on `Raft` alone.
 */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { ReadTcpTable } from '#lib/ip/tcp-table';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Client } from '#lib/rpc/types';
import type { RaftPeerService } from '#proto/gen/shoal';
import type { HandoverCause, LeadCause, Position, RoleName } from './consensus/types.ts';

export type { HandoverCause, LeadCause, Position };

/**
 * A committed entry that carries a proposal. Indexes have gaps, because the log also holds other
 * kinds of entries.
 */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/** The replicated state. The driver never makes two of these calls at the same time. */
export interface StateMachine {
  /** Applies one committed entry, synchronously and in log order. If it throws, the node fails. */
  apply(entry: LogEntry): void;
  /**
   * Returns the whole state as of this call, in pieces of any size. The state is captured
   * (copy-on-write) before the call returns; the pieces are produced while further entries are
   * applied.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /** Replaces the whole state. If it rejects, the state is unchanged. */
  restore(chunks: AsyncIterable<Uint8Array>): Promise<void>;
}

/** One raft member. Its raft id is a random integer in [1, 2^53) and is never reused. */
export interface Member {
  readonly raftId: number;
  /** The common name of the member's certificate. */
  readonly nodeId: string;
  /** `host:port` of its manager port. */
  readonly address: string;
  /** A learner receives the log but has no vote. The leader promotes it once it has caught up. */
  readonly learner: boolean;
}

export interface MemberStatus extends Member {
  /** This node has an open stream to the member and has heard from it recently. */
  readonly reachable: boolean;
  /** Why an unreachable member has stopped, such as a failed disk, if its daemon says so. */
  readonly failure?: string;
  /** Last log index known to be on the member's disk. Only the leader knows it. */
  readonly matchIndex?: number;
  /** The member lacks entries that were committed a while ago. Only the leader knows it. */
  readonly isBehind?: boolean;
  /** It has been behind for a minute, although it answers. Only the leader knows it. */
  readonly isLagging?: boolean;
}

export type RaftRole = RoleName;

/**
 * Whether the node participates and, if not, why: it has not started, was stopped, was removed from
 * the cluster, or its disk or state machine failed.
 */
export type RaftCondition = 'new' | 'running' | 'stopped' | 'removed' | 'failed';

export interface RaftStatus {
  readonly condition: RaftCondition;
  /** What failed, in readable form. Only set in condition `failed`. */
  readonly failure?: string | undefined;
  /** 0 until the node has started. */
  readonly raftId: number;
  readonly term: number;
  readonly role: RaftRole;
  /** True once this node leads and has applied everything that earlier leaders committed. */
  readonly isLeader: boolean;
  /** Why this node has become the leader. Only the leader knows it. */
  readonly leadCause?: LeadCause | undefined;
  /** The node that led before this one, if this node has heard it since its start. */
  readonly formerLeader?: string | undefined;
  /** How long the leader's entries have waited for the disks of a majority, without progress. */
  readonly commitWaitMs?: number;
  /** Whether a majority has lately stored the leader's entries much faster than its own disk. */
  readonly isOutrun?: boolean;
  readonly leader?:
    | { readonly raftId: number; readonly nodeId: string; readonly address: string }
    | undefined;
  readonly commit: number;
  readonly applied: number;
  readonly lastIndex: number;
  /** Monotonic time since which no leader has been known, in milliseconds. */
  readonly noLeaderSinceMs?: number | undefined;
  readonly members: readonly MemberStatus[];
  readonly removed: readonly number[];
}

export interface Leadership {
  readonly isLeader: boolean;
  readonly term: number;
}

/** Result of `addMember` on the leader: everything that the new member needs to start. */
export interface JoinedMember {
  readonly raftId: number;
  readonly members: readonly Member[];
  readonly removed: readonly number[];
}

/**
 * How a node starts:
 * - `bootstrap`: as the first member of a new cluster, optionally with the state of a backup.
 * - `join`: as the member that `addMember` has just added.
 * - `restart`: from its disk; rejects with `not_found` if the disk is empty.
 * - `recover`: from its disk, and removes all other members without asking them. Only for an
 *   operator who knows that the majority is lost for good: members that are still alive could form
 *   a second group.
 */
export type StartMode =
  | { readonly mode: 'bootstrap'; readonly state?: Iterable<Uint8Array> }
  | ({ readonly mode: 'join' } & JoinedMember)
  | { readonly mode: 'restart' }
  | { readonly mode: 'recover' };

export interface Raft {
  /**
   * Resolves once a majority has the entry on disk and this node has applied it. Rejects with
   * - `unavailable`: this node does not lead, and nothing was changed. `details.leader` is the
   *   leader's address, if known.
   * - `unknown`: the leadership ended meanwhile. The entry may or may not be committed.
   * - `resource_exhausted`: the data exceeds `proposalBytesMax`, or too many proposals are waiting.
   */
  propose(data: Uint8Array): Promise<Position>;
  /**
   * Linearizable read, also on followers: resolves once the local state is at least as new as the
   * cluster's was at the time of the call. A quorum confirms that index. Rejects with the signal's
   * reason.
   */
  readIndex(signal: AbortSignal): Promise<void>;
  status(): RaftStatus;
  /**
   * Calls `listener` now with the current state, and on every change. `isLeader: true` is reported
   * once per term, after all earlier entries are applied; `false` is reported before any further
   * entry is applied. Returns a function that unsubscribes.
   */
  onLeadership(listener: (leadership: Leadership) => void): () => void;
  /**
   * Calls `listener` after each change of the members or their addresses. Returns a function that
   * unsubscribes.
   */
  onMembers(listener: () => void): () => void;
  /**
   * Leader only. Adds a learner, which becomes a voter once it has caught up. Calling this again
   * for the same node returns the same member until that member has acknowledged an entry. After
   * that, the node gets a new raft id that replaces the old one: a member that lost its disk must
   * not vote under its old id.
   */
  addMember(member: { readonly nodeId: string; readonly address: string }): Promise<JoinedMember>;
  /**
   * Leader only. Removes a member; does nothing if `raftId` is not a member. A voter is first
   * demoted to a learner for good. Rejects with
   * - `failed_precondition` for the last voter, or if too few of the remaining voters are
   *   reachable.
   * - `unavailable` if `raftId` is the leader itself: it hands over the leadership, and
   *   `details.leader` is the address of the new leader to ask.
   * - `unknown` if the leadership ended after the demotion. The next leader completes the removal.
   */
  removeMember(raftId: number): Promise<void>;
  /**
   * Transfers the leadership to voter `to`, by default to the one with the longest log. Resolves
   * once this node no longer leads. Rejects with `deadline_exceeded` if the other member did not
   * take over.
   */
  transferLeadership(to?: number, cause?: HandoverCause): Promise<void>;
  /**
   * Rewrites everything on this node's disk, sealed with the current key. Once it resolves, nothing
   * written before the call is left, so older keys are no longer needed. Rejects with `unavailable`
   * if the node does not run or stops meanwhile; call it again after a restart.
   */
  rewriteDisk(): Promise<void>;
}

/**
 * Encrypts what raft writes to disk. Each WAL batch and each snapshot block is sealed separately.
 */
export interface Cipher {
  /**
   * Id of the key that `seal` currently uses, an integer in [1, 2^32). It is stored unencrypted,
   * and can change between two calls.
   */
  readonly keyId: number;
  /** `context` is authenticated but not stored: `open` fails unless it gets the same context. */
  seal(plain: Uint8Array, context: Uint8Array): Uint8Array;
  /** Throws `ShoalError('data_loss')` if the key is unknown or the bytes were altered. */
  open(keyId: number, sealed: Uint8Array, context: Uint8Array): Uint8Array;
}

export interface RaftOptions {
  readonly clusterId: string;
  readonly nodeId: string;
  /**
   * `host:port` at which the other members reach this node. It may be a getter: the leader records
   * a new address without a restart.
   */
  readonly address: string;
  /** The boot of this machine, by which the others tell it from a clone when its address changes. */
  readonly bootId?: string;
  /** Contains `wal/` and `snapshots/`. No other node may use it. */
  readonly directory: string;
  /** Default 100. */
  readonly tickMs?: number;
  /**
   * Election timeout in ticks; the actual timeout is random, between one and two times this.
   * Default 12.
   */
  readonly electionTicks?: number;
  /** Default 3. */
  readonly heartbeatTicks?: number;
  /** Applied entries after which a snapshot is made. Default 10,000. */
  readonly snapshotEntries?: number;
  /** Entries before the newest snapshot that stay in memory for slow followers. Default 500. */
  readonly keepEntries?: number;
  /** Size at which a WAL segment is closed. Default 64 MiB. */
  readonly segmentBytes?: number;
}

export interface RaftDeps {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /**
   * Creates a client for the manager at `address`. Called for every new stream. The client must
   * check that the server's certificate belongs to node `nodeId`.
   */
  readonly connect: (address: string, nodeId: string) => Client<typeof RaftPeerService>;
  /**
   * Whether a kernel answers at `address`, even if its process is paused. Without it, a leader that
   * is cut off is replaced only after an election timeout.
   */
  readonly isMachineUp?: (address: string) => Promise<boolean>;
  /** Shows that a kernel is up even if it takes no new connection. */
  readonly readTcpTable?: ReadTcpTable | undefined;
  readonly stateMachine: StateMachine;
  readonly cipher?: Cipher;
  /** The node has stopped for good, because its disk or its state machine failed. Called once. */
  readonly onFatal: (error: Error) => void;
  /**
   * The cluster removed this member. It has stopped, and its directory may be deleted. Called once.
   */
  readonly onRemoved: () => void;
  /** Runs the callback after the current turn of the event loop. Default `setImmediate`. */
  readonly defer?: (callback: () => void) => void;
}
