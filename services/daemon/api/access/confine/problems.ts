/** What a viewer or operator sees of the swarm's problems. */

import { coversStack } from '#model/access/roles';
import { viewerCause } from '#model/problems/open';
import type { Forecast, GetStatusResponse, Problem, UserSpec } from '#proto/gen/swarm';

/** Every user sees the nodes. Backup targets belong to no stack. */
function sees(user: UserSpec, { kind, objectType, stack }: Problem): boolean {
  // It would tell them how to get the rule's role.
  if (objectType === 'rule') return false;
  // This advice sums up the services of all stacks.
  if (kind === 'node-needed') return user.stacks.length === 0;
  return objectType === 'node' || objectType === 'swarm' || coversStack(user, stack);
}

/** The errors of a proxy may name the routes of any stack. */
function causeFor(user: UserSpec, problem: Problem): string {
  const hidden = problem.kind === 'proxy' && user.stacks.length > 0;
  return hidden ? 'does not serve all routes: ask an admin' : viewerCause(problem);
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

/** Keeps the services of some stacks, and what concerns the whole swarm. */
export function forecastsFor(
  all: readonly Forecast[],
  isWanted: (stack: string) => boolean,
): Forecast[] {
  return all.map((forecast) => ({
    ...forecast,
    effects: forecast.effects.filter(({ serviceId, stack }) => serviceId === '' || isWanted(stack)),
  }));
}
