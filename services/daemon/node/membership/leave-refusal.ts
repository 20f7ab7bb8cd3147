/** A manager leaves its swarm only by force. */
import { ShoalError } from '#lib/errors';
import type { SwarmNode } from '../swarm-node.ts';
import { leaveNeedsForce, leaveStoppedNeedsForce } from '../texts.ts';
import { countVoters } from './no-leader.ts';

/** Throws `unavailable` with what the swarm would lose. */
export function refuseManagerLeave({ localManager, isManager }: SwarmNode): void {
  if (localManager !== undefined) {
    const { voters, reached } = countVoters(localManager.manager.raft.status());
    throw new ShoalError('unavailable', leaveNeedsForce(voters, reached));
  }
  // A manager that has stopped, for example on a full disk, still has the state of the swarm.
  if (isManager) throw new ShoalError('unavailable', leaveStoppedNeedsForce);
}
