/**
 * The raft membership according to the applied log: raft id, node id and address of every member,
 * and the ids of removed members. Pure data and functions. The core only knows which ids vote.
 */
import {
  createMemberRecord,
  createMembership,
  createMembershipChange,
  type MemberRecord,
  Membership,
  MembershipChange,
} from '#proto/gen/shoal';
import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeType,
  type ConfChangeV2,
  type ConfState,
} from './core/types.ts';
import type { Member } from './types.ts';

export { Membership };

export const emptyMembership: Membership = createMembership();

export function membershipOf(members: readonly Member[], removed: readonly number[]): Membership {
  return createMembership({ members: members.map((each) => createMemberRecord(each)), removed });
}

export function memberOf(membership: Membership, raftId: number): MemberRecord | undefined {
  return membership.members.find((each) => each.raftId === raftId);
}

export function memberByNode(membership: Membership, nodeId: string): MemberRecord | undefined {
  return membership.members.find((each) => each.nodeId === nodeId);
}

export function isRemoved(membership: Membership, raftId: number): boolean {
  return membership.removed.includes(raftId);
}

/** Encodes the context of a configuration change that adds or updates `member`. */
export function encodeContext(member: MemberRecord): Uint8Array {
  return MembershipChange.encode(createMembershipChange({ members: [member] }));
}

function singlesOf(change: ConfChange | ConfChangeV2): readonly ConfChangeSingle[] {
  return 'changes' in change ? change.changes : [change];
}

/** Returns the raft ids of the voters after `change`. */
export function votersAfter(
  voters: readonly number[],
  change: ConfChange | ConfChangeV2,
): readonly number[] {
  const after = new Set(voters);
  for (const { type, nodeId } of singlesOf(change)) {
    if (type === ConfChangeType.AddNode) after.add(nodeId);
    else if (type !== ConfChangeType.UpdateNode) after.delete(nodeId);
  }
  return [...after];
}

/** Returns the raft ids that `change` removes. */
export function removedBy(change: ConfChange | ConfChangeV2): readonly number[] {
  return singlesOf(change)
    .filter((each) => each.type === ConfChangeType.RemoveNode)
    .map((each) => each.nodeId);
}

/**
 * Returns the membership after `change`. A record for an id that was already removed is ignored.
 */
export function applyChange(membership: Membership, change: ConfChange | ConfChangeV2): Membership {
  const removedNow = removedBy(change);
  const removed = [...new Set([...membership.removed, ...removedNow])];
  const { members: records } = MembershipChange.decode(change.context);
  const known = new Map(membership.members.map((each) => [each.raftId, each]));
  for (const record of records) known.set(record.raftId, { ...record, learner: false });
  for (const raftId of removed) known.delete(raftId);
  const members = [...known.values()].sort((a, b) => a.raftId - b.raftId);
  return createMembership({ members, removed });
}

/**
 * True if the member has no vote. A member that has just joined replays old configurations that do
 * not mention it yet; it has no vote in those either.
 */
export function isLearner({ voters, votersOutgoing }: ConfState, raftId: number): boolean {
  // No configuration is known yet. The records that a joining member was given do not say who
  // votes.
  if (voters.length === 0) return false;
  return !voters.includes(raftId) && !votersOutgoing.includes(raftId);
}

/** Lists the members in the form of the public interface. */
export function listMembers(membership: Membership, confState: ConfState): Member[] {
  return membership.members.map(({ raftId, nodeId, address }) => {
    return { raftId, nodeId, address, learner: isLearner(confState, raftId) };
  });
}
