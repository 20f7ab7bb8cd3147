/**
 * The node's view of itself and of the other members, for operators and for the rest of the
 * manager.
 */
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
  if (!isTakingPart) return undefined;
  const member = memberOf(driver.membership, driver.core.leader);
  if (member === undefined) return undefined;
  const { raftId, nodeId, address } = member;
  return { raftId, nodeId, address: driver.transport.claimedAddress(raftId) ?? address };
}

function memberStatuses({ core, membership, transport }: Driver): MemberStatus[] {
  return membership.members.map(({ raftId, nodeId, address }) => {
    const learner = isLearner(core.configuration, raftId);
    const reachable = transport.isReachable(raftId);
    const matchIndex = core.matchOf(raftId);
    const { isCaughtUp = true, isLagging = false } =
      core.peers.find(({ id }) => id === raftId) ?? {};
    const failure = reachable ? undefined : transport.failureOf(raftId);
    const status = { raftId, nodeId, address, learner, reachable, ...(failure && { failure }) };
    if (matchIndex === undefined) return status;
    return { ...status, matchIndex, isBehind: !isCaughtUp, isLagging };
  });
}

/** Each API request asks for the status, so this function avoids spreads, which V8 runs slowly. */
export function statusOf(driver: Driver, info: StatusInput): RaftStatus {
  const { core } = driver;
  const { condition, failure, leaderChangedMs } = info;
  const isRunning = condition === 'running';
  const hasLeader = isRunning && core.leader !== 0;
  return {
    condition,
    failure,
    raftId: driver.raftId,
    term: core.term,
    role: isRunning ? core.role : 'follower',
    isLeader: isRunning && driver.leadership.isAnnounced,
    leadCause: core.role === 'leader' ? core.leadCause : undefined,
    formerLeader: memberOf(driver.membership, driver.formerLeader)?.nodeId,
    commitWaitMs: (core.lag?.commitTicks ?? 0) * driver.tickMs,
    isOutrun: core.lag?.isOutrun === true,
    leader: leaderOf(driver, isRunning),
    commit: core.log.commit,
    applied: core.log.applied,
    lastIndex: core.log.lastIndex,
    noLeaderSinceMs: hasLeader ? undefined : leaderChangedMs,
    members: memberStatuses(driver),
    removed: driver.membership.removed,
  };
}
