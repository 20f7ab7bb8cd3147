/** Decides how long the driver may sleep if no message or proposal arrives. */
import type { Raft } from '../core/raft.ts';
import { noNode } from '../core/types.ts';

/**
 * Ticks until the core must act, or a follower's next heartbeat is certainly late. Other work that
 * counts ticks, such as keepalives and repeated reads, can wait for that tick.
 */
export function ticksToDeadline(raft: Raft): number {
  const { electionTick, heartbeatTick } = raft.config;
  if (raft.role !== 'leader') {
    return raft.leader === noNode
      ? 1
      : Math.min(heartbeatTick + 2, electionTick) - raft.electionElapsed;
  }
  const toQuorumCheck = electionTick - raft.electionElapsed;
  if (raft.tracker.peers.length === 1) return toQuorumCheck;
  return Math.min(toQuorumCheck, heartbeatTick - raft.heartbeatElapsed);
}
