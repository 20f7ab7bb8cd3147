/**
 * The node's view of itself and of the other members, for operators and for the rest of the
 * manager.
 */
import type { ConfState } from '../core/types.ts';
import { isLearner, memberOf } from '../membership.ts';
import type { MemberStatus, RaftCondition, RaftStatus } from '../types.ts';
import type { Driver } from './driver.ts';

export interface StatusInput {
  readonly condition: RaftCondition;
  readonly failure: string | undefined;
  /** Monotonic time since which the current leader, or the lack of one, has been known. */
  readonly leaderChangedMs: number;
}

export function statusBeforeStart(
  condition: RaftCondition,
  failure: string | undefined,
): RaftStatus {
  return {
    condition,
    ...(failure !== undefined && { failure }),
    raftId: 0,
    term: 0,
    role: 'follower',
    isLeader: false,
    commit: 0,
    applied: 0,
    lastIndex: 0,
    members: [],
    removed: [],
  };
}

function leaderOf(driver: Driver, isTakingPart: boolean): RaftStatus['leader'] {
  const { raft } = driver.core;
  if (!isTakingPart) return undefined;
  const member = memberOf(driver.membership, raft.leader);
  if (member === undefined) return undefined;
  const { raftId, nodeId, address } = member;
  return { raftId, nodeId, address: driver.transport.claimedAddress(raftId) ?? address };
}

function memberStatuses(driver: Driver, confState: ConfState): MemberStatus[] {
  const { raft } = driver.core;
  return driver.membership.members.map(({ raftId, nodeId, address }) => {
    const learner = isLearner(confState, raftId);
    const reachable = driver.transport.isReachable(raftId);
    const progress = raft.role === 'leader' ? raft.tracker.get(raftId) : undefined;
    return progress === undefined
      ? { raftId, nodeId, address, learner, reachable }
      : { raftId, nodeId, address, learner, reachable, matchIndex: progress.match };
  });
}

/** Each API request asks for the status, so this function avoids spreads, which V8 runs slowly. */
export function statusOf(driver: Driver, info: StatusInput): RaftStatus {
  const { raft } = driver.core;
  const { condition, failure, leaderChangedMs } = info;
  const isRunning = condition === 'running';
  const hasLeader = isRunning && raft.leader !== 0;
  return {
    condition,
    failure,
    raftId: raft.id,
    term: raft.term,
    role: isRunning ? raft.role : 'follower',
    isLeader: isRunning && driver.leadership.isAnnounced,
    leader: leaderOf(driver, isRunning),
    commit: raft.log.committed,
    applied: driver.applier.index,
    lastIndex: raft.log.lastIndex(),
    noLeaderSinceMs: hasLeader ? undefined : leaderChangedMs,
    leaderSinceMs: hasLeader ? leaderChangedMs : undefined,
    members: memberStatuses(driver, raft.tracker.confState()),
    removed: driver.membership.removed,
  };
}
