/** What a viewer or operator sees of the swarm's problems. */
import { withoutStorageDetail } from '#lib/restic/problems';
import type { GetStatusResponse, Problem, UserSpec } from '#proto/gen/swarm';
import { coversStack } from '#proto/model/access/roles';

/** Every user sees the nodes. Backup targets belong to no stack. */
function sees(user: UserSpec, { objectType, stack }: Problem): boolean {
  return objectType === 'node' || objectType === 'swarm' || coversStack(user, stack);
}

/** The errors of a target may name its URL, and those of a proxy the routes of any stack. */
function causeFor(user: UserSpec, { objectType, kind, cause }: Problem): string {
  if (objectType === 'backup-target') return 'its backups need attention: ask an admin';
  if (kind === 'proxy' && user.stacks.length > 0) return 'does not serve all routes: ask an admin';
  return objectType === 'volume' ? withoutStorageDetail(cause) : cause;
}

export function ownProblems(user: UserSpec, all: readonly Problem[]): Problem[] {
  const seen = all.filter((problem) => sees(user, problem));
  const ids = new Set(seen.map(({ id }) => id));
  return seen.map((problem) => ({
    ...problem,
    cause: causeFor(user, problem),
    rootId: ids.has(problem.rootId) ? problem.rootId : '',
  }));
}

export function ownStatus(user: UserSpec, status: GetStatusResponse): GetStatusResponse {
  return {
    ...status,
    problems: ownProblems(user, status.problems),
    advice: ownProblems(user, status.advice),
    stacks: status.stacks.filter(({ name }) => coversStack(user, name)),
  };
}
