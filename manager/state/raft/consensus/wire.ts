/**
 * Translates between the core's messages and the protobuf message that carries them all, and encodes
 * the bytes inside: membership changes, commit hints and rounds of reads.
 */
import { assert, must, unreachable } from '#lib/assert';
import {
  ConfChange,
  type ConfChangeType,
  ConfChangeV2,
  type ConfState,
  MessageType as Type,
  type Message as WireMessage,
  type Snapshot as WireSnapshot,
} from '#proto/gen/raft';
import type { HandoverCause } from './types.ts';
import {
  type Change,
  type Configuration,
  type Entry,
  EntryType,
  type Message,
  noBytes,
  type Position,
  type Snapshot,
} from './types.ts';

/** In the order of their stored numbers. */
const changeKinds = ['make-voter', 'remove', 'update', 'make-learner'] as const;
const transferMark = new TextEncoder().encode('CampaignTransfer');
const causeMarks = new Map<HandoverCause, Uint8Array>([
  ['disk-stalled', new TextEncoder().encode('DiskStalled')],
  ['disk-slow', new TextEncoder().encode('DiskSlow')],
  ['broken-link', new TextEncoder().encode('BrokenLink')],
]);
const none: readonly never[] = [];

/** The data of an entry of the type `change`. */
export function encodeChange({ kind, member, context }: Change): Uint8Array {
  const type = changeKinds.indexOf(kind) as ConfChangeType;
  return ConfChangeV2.encode({ transition: 0, changes: [{ type, nodeId: member }], context });
}

/** The entry for a change that a member makes without being the leader. */
export function soleChangeAt({ index, term }: Position, { kind, member, context }: Change): Entry {
  const type = changeKinds.indexOf(kind) as ConfChangeType;
  const data = ConfChange.encode({ id: 0, type, nodeId: member, context });
  return { type: EntryType.soleChange, term, index, data };
}

export function decodeChange({ type, data }: Entry): Change {
  const whole = type === EntryType.soleChange ? ConfChange.decode(data) : ConfChangeV2.decode(data);
  const [single, ...more] = 'changes' in whole ? whole.changes : [whole];
  assert(single !== undefined && more.length === 0, 'an entry changes one member');
  const kind = must(changeKinds[single.type], 'a change is of a known kind');
  return { kind, member: single.nodeId, context: whole.context };
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [128 + (value % 128), ...varint(Math.floor(value / 128))];
}

/** The complete numbers in a row of varints. */
function numbersOf(context: Uint8Array): number[] {
  const numbers: number[] = [];
  let value = 0;
  let weight = 1;
  for (const byte of context) {
    value += (byte % 128) * weight;
    weight *= 128;
    if (byte >= 128) continue;
    numbers.push(value);
    value = 0;
    weight = 1;
  }
  return numbers;
}

export function encodeRound(round: number): Uint8Array {
  return Uint8Array.from(varint(round));
}

/** The empty context of a regular heartbeat gives 0. */
export function decodeRound(context: Uint8Array): number {
  return numbersOf(context)[0] ?? 0;
}

function encodeHint(hint: Position | undefined): Uint8Array {
  return hint === undefined ? noBytes : Uint8Array.of(...varint(hint.index), ...varint(hint.term));
}

function decodeHint(context: Uint8Array): Position | undefined {
  const [index, term] = numbersOf(context);
  return index === undefined || term === undefined ? undefined : { index, term };
}

/** The form in which messages and snapshot files have a configuration. */
export function confStateOf({ voters, learners }: Configuration): ConfState {
  return { voters, learners, votersOutgoing: none, learnersNext: none, autoLeave: false };
}

function snapshotToWire(snapshot: Snapshot): WireSnapshot {
  const { index, term, configuration, data, landmarks = none } = snapshot;
  return { data, metadata: { index, term, confState: confStateOf(configuration), landmarks } };
}

function snapshotFromWire(snapshot: WireSnapshot | undefined): Snapshot | undefined {
  if (snapshot?.metadata?.confState === undefined) return undefined;
  const { index, term, confState, landmarks } = snapshot.metadata;
  const configuration = { voters: confState.voters, learners: confState.learners };
  return {
    index,
    term,
    configuration,
    data: snapshot.data,
    ...(landmarks.length > 0 && { landmarks }),
  };
}

type Draft = { -readonly [Field in keyof WireMessage]: WireMessage[Field] };

/** Every result has the same shape, which keeps the encoder fast. */
export function encodeMessage(message: Message): WireMessage {
  const wire: Draft = {
    type: Type.MsgApp,
    to: message.to,
    from: message.from,
    term: message.term,
    logTerm: 0,
    index: 0,
    entries: none,
    commit: 0,
    snapshot: undefined,
    reject: false,
    rejectHint: 0,
    context: noBytes,
    checksum: 0,
  };
  wire.type = fill(wire, message);
  return wire;
}

/** Sets the fields that the message uses, and returns its type. */
function fill(wire: Draft, message: Message): Type {
  switch (message.kind) {
    case 'append':
      wire.index = message.previous.index;
      wire.logTerm = message.previous.term;
      wire.checksum = message.checksum ?? 0;
      wire.entries = message.entries;
      wire.commit = message.commit;
      return Type.MsgApp;
    case 'acknowledgement':
      wire.index = message.index;
      return Type.MsgAppResp;
    case 'mismatch':
      wire.index = message.index;
      wire.reject = true;
      wire.rejectHint = message.hint.index;
      wire.logTerm = message.hint.term;
      return Type.MsgAppResp;
    case 'snapshot':
      wire.snapshot = snapshotToWire(message.snapshot);
      return Type.MsgSnap;
    case 'heartbeat':
      wire.commit = message.commit;
      wire.context = message.context;
      return Type.MsgHeartbeat;
    case 'heartbeat-answer':
      wire.context = message.context;
      return Type.MsgHeartbeatResp;
    case 'vote-request':
      wire.index = message.last.index;
      wire.logTerm = message.last.term;
      if (message.ballot === 'transfer') wire.context = transferMark;
      return message.ballot === 'pre-vote' ? Type.MsgPreVote : Type.MsgVote;
    case 'vote-grant':
      return message.isPreVote ? Type.MsgPreVoteResp : Type.MsgVoteResp;
    case 'vote-refusal':
      wire.reject = true;
      wire.context = encodeHint(message.committed);
      return message.isPreVote ? Type.MsgPreVoteResp : Type.MsgVoteResp;
    case 'campaign-now':
      wire.context = causeMarks.get(message.cause) ?? wire.context;
      return Type.MsgTimeoutNow;
    case 'read-request':
      wire.entries = [{ type: EntryType.data, term: 0, index: 0, data: message.name }];
      return Type.MsgReadIndex;
    case 'read-answer':
      wire.index = message.index;
      wire.entries = [{ type: EntryType.data, term: 0, index: 0, data: message.name }];
      return Type.MsgReadIndexResp;
    default:
      return unreachable(message);
  }
}

/** Returns undefined for a type that members do not need, and for a message that is malformed. */
export function decodeMessage(wire: WireMessage): Message | undefined {
  const { type, from, to, term, index, entries, commit, context } = wire;
  switch (type) {
    case Type.MsgApp: {
      if (entries.some((entry, at) => entry.index !== index + 1 + at)) return undefined;
      const previous = { index, term: wire.logTerm };
      const append = { kind: 'append', from, to, term, previous, entries, commit } as const;
      return wire.checksum === 0 ? append : { ...append, checksum: wire.checksum };
    }
    case Type.MsgAppResp: {
      if (!wire.reject) return { kind: 'acknowledgement', from, to, term, index };
      const hint = { index: wire.rejectHint, term: wire.logTerm };
      return { kind: 'mismatch', from, to, term, index, hint };
    }
    case Type.MsgSnap: {
      const snapshot = snapshotFromWire(wire.snapshot);
      return snapshot && { kind: 'snapshot', from, to, term, snapshot };
    }
    case Type.MsgHeartbeat:
      return { kind: 'heartbeat', from, to, term, commit, context };
    case Type.MsgHeartbeatResp:
      return { kind: 'heartbeat-answer', from, to, term, context };
    case Type.MsgPreVote:
    case Type.MsgVote: {
      const isTransfer = Buffer.compare(context, transferMark) === 0;
      const ballot = type === Type.MsgPreVote ? 'pre-vote' : isTransfer ? 'transfer' : 'vote';
      return { kind: 'vote-request', from, to, term, ballot, last: { index, term: wire.logTerm } };
    }
    case Type.MsgPreVoteResp:
    case Type.MsgVoteResp: {
      const isPreVote = type === Type.MsgPreVoteResp;
      if (!wire.reject) return { kind: 'vote-grant', from, to, term, isPreVote };
      return { kind: 'vote-refusal', from, to, term, isPreVote, committed: decodeHint(context) };
    }
    case Type.MsgTimeoutNow: {
      const marked = [...causeMarks].find(([, mark]) => Buffer.compare(context, mark) === 0);
      const cause = marked?.[0] ?? 'handover';
      return { kind: 'campaign-now', from, to, term, cause };
    }
    case Type.MsgReadIndex:
      return entries[0] && { kind: 'read-request', from, to, term, name: entries[0].data };
    case Type.MsgReadIndexResp:
      return entries[0] && { kind: 'read-answer', from, to, term, name: entries[0].data, index };
    default:
      return undefined;
  }
}
