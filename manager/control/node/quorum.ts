/**
 * Checks that a manager can be removed: a majority of the remaining managers must follow the log, or
 * the cluster loses its quorum.
 */

import { ShoalError } from '#lib/errors';
import { countsForQuorum } from '#manager/model/voters';
import type { Membership } from '../types.ts';

/** Throws `failed_precondition` with the numbers if `nodeId` cannot leave the Raft group. */
export function refuseQuorumLoss(nodeId: string, { members }: Membership): void {
  const voters = members.filter(({ learner }) => learner !== true);
  const remaining = voters.filter((member) => member.nodeId !== nodeId);
  if (remaining.length === voters.length) return;
  if (remaining.length === 0) throw lastManager(nodeId);
  const reachable = remaining.filter(countsForQuorum).length;
  const needed = Math.floor(remaining.length / 2) + 1;
  if (reachable >= needed) return;
  const note = remaining.some(({ isLagging }) => isLagging)
    ? ' (one that does not follow the log does not count)'
    : '';
  throw new ShoalError(
    'failed_precondition',
    `node ${nodeId} can't be demoted: this would result in a loss of quorum, since only ` +
      `${reachable} of the ${remaining.length} remaining managers can be reached and ` +
      `${needed} are needed${note}. Bring another manager back or promote one first`,
  );
}

export function lastManager(nodeId: string): ShoalError {
  return new ShoalError(
    'failed_precondition',
    `attempting to demote the last manager of the swarm (${nodeId}): promote another node first`,
  );
}
