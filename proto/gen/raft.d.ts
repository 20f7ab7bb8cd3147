// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';

export declare const EntryType: {
  readonly EntryNormal: 0;
  readonly EntryConfChange: 1;
  readonly EntryConfChangeV2: 2;
};
export type EntryType = (typeof EntryType)[keyof typeof EntryType];

export declare const MessageType: {
  readonly MsgNone: 0;
  readonly MsgApp: 3;
  readonly MsgAppResp: 4;
  readonly MsgVote: 5;
  readonly MsgVoteResp: 6;
  readonly MsgSnap: 7;
  readonly MsgHeartbeat: 8;
  readonly MsgHeartbeatResp: 9;
  readonly MsgTimeoutNow: 14;
  readonly MsgReadIndex: 15;
  readonly MsgReadIndexResp: 16;
  readonly MsgPreVote: 17;
  readonly MsgPreVoteResp: 18;
};
export type MessageType = (typeof MessageType)[keyof typeof MessageType];

export declare const ConfChangeType: {
  readonly ConfChangeAddNode: 0;
  readonly ConfChangeRemoveNode: 1;
  readonly ConfChangeUpdateNode: 2;
  readonly ConfChangeAddLearnerNode: 3;
};
export type ConfChangeType = (typeof ConfChangeType)[keyof typeof ConfChangeType];

/** One entry of the replicated log, identified by (term, index): two logs with the same pair are identical up to it. Each leader's term begins with a normal entry without data. */
export interface Entry {
  readonly type: EntryType;
  readonly term: number;
  readonly index: number;
  readonly data: Uint8Array;
}
export declare const Entry: MessageType<Entry>;
export declare function createEntry(init?: Partial<Entry>): Entry;
export declare function readEntry(reader: Reader, end: number): Entry;
export declare function writeEntry(message: Entry, writer: Writer): Writer;

/** The position of a snapshot, which replaces all entries up to and including `index`. */
export interface SnapshotMetadata {
  readonly confState: ConfState | undefined;
  readonly index: number;
  readonly term: number;
  /** Shoal only. The first two entries of the latest terms that the snapshot covers, oldest first. */
  readonly landmarks: readonly Landmark[];
}
export declare const SnapshotMetadata: MessageType<SnapshotMetadata>;
export declare function createSnapshotMetadata(init?: Partial<SnapshotMetadata>): SnapshotMetadata;
export declare function readSnapshotMetadata(reader: Reader, end: number): SnapshotMetadata;
export declare function writeSnapshotMetadata(message: SnapshotMetadata, writer: Writer): Writer;

/** Shoal only. The first or second entry of a term, by which members compare compacted logs. */
export interface Landmark {
  readonly index: number;
  readonly term: number;
  /** 0 if it is not known. */
  readonly checksum: number;
}
export declare const Landmark: MessageType<Landmark>;
export declare function createLandmark(init?: Partial<Landmark>): Landmark;
export declare function readLandmark(reader: Reader, end: number): Landmark;
export declare function writeLandmark(message: Landmark, writer: Writer): Writer;

/** Announces a snapshot. In Shoal, `data` is the encoded shoal.v1.Membership. The state itself is sent separately in chunks (shoal.v1.RaftPeer.InstallSnapshot). */
export interface Snapshot {
  readonly data: Uint8Array;
  readonly metadata: SnapshotMetadata | undefined;
}
export declare const Snapshot: MessageType<Snapshot>;
export declare function createSnapshot(init?: Partial<Snapshot>): Snapshot;
export declare function readSnapshot(reader: Reader, end: number): Snapshot;
export declare function writeSnapshot(message: Snapshot, writer: Writer): Writer;

/** A single message for all purposes; the type determines which fields are used. */
export interface Message {
  readonly type: MessageType;
  readonly to: number;
  readonly from: number;
  /** The sender's term; 0 in a read request. */
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly snapshot: Snapshot | undefined;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context: Uint8Array;
  /** Shoal only. In an append: that of the sender's last `Landmark` up to `index`. */
  readonly checksum: number;
}
export declare const Message: MessageType<Message>;
export declare function createMessage(init?: Partial<Message>): Message;
export declare function readMessage(reader: Reader, end: number): Message;
export declare function writeMessage(message: Message, writer: Writer): Writer;

/** State that a member must save: its term, its vote in that term, and the commit index (only this one may be lost). */
export interface HardState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
}
export declare const HardState: MessageType<HardState>;
export declare function createHardState(init?: Partial<HardState>): HardState;
export declare function readHardState(reader: Reader, end: number): HardState;
export declare function writeHardState(message: HardState, writer: Writer): Writer;

/** The voters and learners. The other fields describe a change of several voters at once. Shoal makes none, so they are empty. */
export interface ConfState {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  readonly votersOutgoing: readonly number[];
  readonly learnersNext: readonly number[];
  readonly autoLeave: boolean;
}
export declare const ConfState: MessageType<ConfState>;
export declare function createConfState(init?: Partial<ConfState>): ConfState;
export declare function readConfState(reader: Reader, end: number): ConfState;
export declare function writeConfState(message: ConfState, writer: Writer): Writer;

/** Changes one member. In Shoal, the context is a shoal.v1.MembershipChange. */
export interface ConfChange {
  readonly id: number;
  readonly type: ConfChangeType;
  readonly nodeId: number;
  readonly context: Uint8Array;
}
export declare const ConfChange: MessageType<ConfChange>;
export declare function createConfChange(init?: Partial<ConfChange>): ConfChange;
export declare function readConfChange(reader: Reader, end: number): ConfChange;
export declare function writeConfChange(message: ConfChange, writer: Writer): Writer;

export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: number;
}
export declare const ConfChangeSingle: MessageType<ConfChangeSingle>;
export declare function createConfChangeSingle(init?: Partial<ConfChangeSingle>): ConfChangeSingle;
export declare function readConfChangeSingle(reader: Reader, end: number): ConfChangeSingle;
export declare function writeConfChangeSingle(message: ConfChangeSingle, writer: Writer): Writer;

/** The form in which a leader writes a change. The transition is 0, and the list has one element. */
export interface ConfChangeV2 {
  readonly transition: number;
  readonly changes: readonly ConfChangeSingle[];
  readonly context: Uint8Array;
}
export declare const ConfChangeV2: MessageType<ConfChangeV2>;
export declare function createConfChangeV2(init?: Partial<ConfChangeV2>): ConfChangeV2;
export declare function readConfChangeV2(reader: Reader, end: number): ConfChangeV2;
export declare function writeConfChangeV2(message: ConfChangeV2, writer: Writer): Writer;
