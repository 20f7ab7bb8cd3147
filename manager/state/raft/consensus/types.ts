/**
 * What the core stores, what members say to each other, and what the core asks its caller to do.
 * `docs/internals/raft-messages.md` specifies the first two. All of these values are shared by
 * reference and never modified. Ids, terms and indexes start at 1, and 0 means none.
 */

/** The numbers are stored. Founding and recovery write `soleChange`; leaders write `change`. */
export const EntryType = { data: 0, soleChange: 1, change: 2 } as const;
export type EntryType = (typeof EntryType)[keyof typeof EntryType];

/** Two logs that have the same position agree in every entry up to it. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

export interface Entry extends Position {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/** See `landmarks.ts`. */
export interface Landmark extends Position {
  /** Of the entry's data. It is 0 if it is not known. */
  readonly checksum: number;
}

export interface HardState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
}

/** Both lists are ascending. */
export interface Configuration {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
}

/** A change of one member. The core does not read `context`; `update` changes nothing else. */
export interface Change {
  readonly kind: 'make-voter' | 'make-learner' | 'remove' | 'update';
  readonly member: number;
  readonly context: Uint8Array;
}

/** Describes the state up to a position. The state itself never passes through the core. */
export interface Snapshot extends Position {
  readonly configuration: Configuration;
  readonly data: Uint8Array;
  /** The first two entries of the latest terms that it covers, oldest first. */
  readonly landmarks?: readonly Landmark[];
}

/** What a member finds on its disk. The entries follow the snapshot without a gap. */
export interface Stored {
  readonly hardState: HardState;
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
}

export interface Settings {
  readonly id: number;
  /** The shortest election timeout. The longest is twice as long. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** The entries of one append. A larger entry travels alone. */
  readonly appendBytesMax: number;
  /** The appends that one member has not answered yet. The last one may exceed the bytes. */
  readonly unansweredAppendsMax: number;
  readonly unansweredBytesMax: number;
}

interface Envelope<Kind extends string> {
  readonly kind: Kind;
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

export interface Append extends Envelope<'append'> {
  readonly previous: Position;
  /** That of the leader's last landmark up to `previous`. */
  readonly checksum?: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** The sender has the leader's log up to `index` on its disk. */
export interface Acknowledgement extends Envelope<'acknowledgement'> {
  readonly index: number;
}

/** The sender lacks the leader's entry `index`, and the logs cannot agree beyond `hint`. */
export interface Mismatch extends Envelope<'mismatch'> {
  readonly index: number;
  readonly hint: Position;
}

export interface SnapshotOffer extends Envelope<'snapshot'> {
  readonly snapshot: Snapshot;
}

export interface Heartbeat extends Envelope<'heartbeat'> {
  readonly commit: number;
  readonly context: Uint8Array;
}

export interface HeartbeatAnswer extends Envelope<'heartbeat-answer'> {
  readonly context: Uint8Array;
}

/** A pre-vote only asks about the next term. A transfer is a vote that the leader has ordered. */
export type Ballot = 'pre-vote' | 'vote' | 'transfer';

export interface VoteRequest extends Envelope<'vote-request'> {
  readonly ballot: Ballot;
  readonly last: Position;
}

export interface VoteGrant extends Envelope<'vote-grant'> {
  readonly isPreVote: boolean;
}

export interface VoteRefusal extends Envelope<'vote-refusal'> {
  readonly isPreVote: boolean;
  readonly committed: Position | undefined;
}

/**
 * Why a leader hands over: it was asked to, its disk is far behind those of a majority, or the
 * successor reaches a node that it does not.
 */
export type HandoverCause = 'handover' | 'disk-stalled' | 'disk-slow' | 'broken-link';
export type LeadCause = 'election' | HandoverCause;

export interface CampaignNow extends Envelope<'campaign-now'> {
  readonly cause: HandoverCause;
}

/** Its term is 0. */
export interface ReadRequest extends Envelope<'read-request'> {
  readonly name: Uint8Array;
}

export interface ReadAnswer extends Envelope<'read-answer'> {
  readonly name: Uint8Array;
  readonly index: number;
}

export type Message =
  | Append
  | Acknowledgement
  | Mismatch
  | SnapshotOffer
  | Heartbeat
  | HeartbeatAnswer
  | VoteRequest
  | VoteGrant
  | VoteRefusal
  | CampaignNow
  | ReadRequest
  | ReadAnswer;

/**
 * One batch for the disk. A snapshot replaces the whole log, and must also be loaded into the state
 * machine. The entries replace all stored ones from their first index on.
 */
export interface Write {
  readonly hardState: HardState;
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
}

export type RoleName = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

export type RoleCause =
  | 'campaign'
  | 'elected'
  | 'defeated'
  | 'later-term'
  | 'leader-heard'
  | 'leader-lost'
  | 'quorum-lost'
  | 'membership-changed';

/** For the daemon's log. Nothing depends on these. */
export type Event =
  | { readonly kind: 'voted'; readonly term: number; readonly candidate: number }
  | { readonly kind: 'entries-replaced'; readonly from: number; readonly leader: number }
  | { readonly kind: 'disk-stalled'; readonly to: number }
  | { readonly kind: 'transfer-abandoned'; readonly to: number };

export type Effect =
  /** After a snapshot, call `snapshotSent` in any case. */
  | { readonly kind: 'send'; readonly message: Message }
  /** Call `written` when it is durable. No other write is asked for until then. */
  | { readonly kind: 'write'; readonly write: Write }
  /** The read may be served when `index` is applied. */
  | { readonly kind: 'read'; readonly name: Uint8Array; readonly index: number }
  /** The role, the term or the known leader has changed. */
  | {
      readonly kind: 'role';
      readonly role: RoleName;
      readonly term: number;
      readonly leader: number;
      readonly cause: RoleCause;
    }
  /** A member needs a snapshot that lists all present members: make one, and call `snapshotSaved`. */
  | { readonly kind: 'make-snapshot' }
  /** The disk has lost entries that this member acknowledged. It must stop. */
  | { readonly kind: 'entries-lost'; readonly commit: number }
  /** The leader's log contradicts the committed one. The member must stop, and keep its log. */
  | { readonly kind: 'diverged' }
  | { readonly kind: 'event'; readonly event: Event };

/** Why a proposal did not enter the log. */
export type Refusal = 'not-leader' | 'transferring' | 'change-under-way' | 'no-voter-left';

/** What a leader knows about another member. */
export interface Peer {
  readonly id: number;
  /** The member has the leader's log up to here on its disk. */
  readonly match: number;
  /** The log behind this index is what the member needs next. */
  readonly neededAfter: number;
  /** It has answered within an election timeout, and gets new entries without delay. */
  readonly isKeepingUp: boolean;
  /** It has all committed entries but the most recent ones, which a busy group always has under way. */
  readonly isCaughtUp: boolean;
  /** It has answered for long without catching up, so no commit can count on it. */
  readonly isLagging: boolean;
}

export const noBytes: Uint8Array = new Uint8Array(0);
