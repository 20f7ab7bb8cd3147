/** Warnings in `docker info` about the number of managers. */
import type { RaftStatus } from '#manager/state/raft/types';

/**
 * Docker's recommendation: every write waits for a majority, and every manager holds all secrets.
 */
const managersMax = 7;

/** How many voters can fail without losing the majority. */
function failuresSurvived(voters: number): number {
  return Math.ceil(voters / 2) - 1;
}

/** Returns complete sentences. Learners do not count. */
export function groupWarnings({ members }: Pick<RaftStatus, 'members'>): readonly string[] {
  const voters = members.filter(({ learner }) => !learner).length;
  return [...tooMany(voters), ...evenNumber(voters)];
}

function tooMany(voters: number): readonly string[] {
  if (voters <= managersMax) return [];
  const why = 'every change waits for more than half of them, and each one holds all keys';
  return [`WARNING: the swarm has ${voters} managers: ${why}; keep ${managersMax} or fewer`];
}

function evenNumber(voters: number): readonly string[] {
  if (voters === 0 || voters % 2 === 1) return [];
  const survived = failuresSurvived(voters);
  const those = survived === 1 ? 'failure' : 'failures';
  const like = `they survive ${survived} ${those} at a time, no more failures than ${voters - 1} would`;
  return [`WARNING: the swarm has ${voters} managers: ${like}; promote or demote one`];
}
