/**
 * Decides whether a manager may continue alone with its copy of the state. While the other managers
 * are alive this splits the swarm, so it is allowed only if the majority is lost, or for a single
 * manager. Pure.
 */
import { ShoalError } from '#lib/errors';
import type { RaftStatus } from '#manager/state/raft/types';
import { countVoters } from '../membership/no-leader.ts';

/** Throws `failed_precondition` if the swarm still has its majority. */
export function refuseNeedlessRestart(status: RaftStatus | undefined): void {
  // If the manager could not start, its state on disk decides.
  if (status === undefined || status.condition !== 'running') return;
  const { voters, reached, needed } = countVoters(status);
  if (voters <= 1 || reached < needed) return;
  throw new ShoalError(
    'failed_precondition',
    `--force-new-cluster is refused: ${reached} of ${voters} managers reach each other and ` +
      `${needed} are enough, so the swarm has its majority; demote or remove the managers that ` +
      'are not wanted instead',
  );
}
