/** A past deployment as `stack history` and the API show it. */
import type { PastDeploymentJson } from '#services/shared/api-types/stacks';
import { isRollback, originOf, type PastDeployment, removedBy } from './deployments.ts';

export function causeOf(deployment: PastDeployment): PastDeploymentJson['Cause'] {
  if (isRollback(deployment)) return 'rollback';
  return (deployment.mark ?? deployment.record) === undefined ? 'other' : 'deploy';
}

export function pastJson(deployment: PastDeployment): PastDeploymentJson {
  const { number, mark, record, changes } = deployment;
  const { CreatedAt, Actor } = originOf(deployment);
  const {
    Number: _number,
    After: _after,
    Builds: _builds,
    Variables: _variables,
    ...recorded
  } = record ?? {};
  return {
    Deployment: number,
    ...recorded,
    CreatedAt,
    Actor,
    Cause: causeOf(deployment),
    Restored: mark?.Restored,
    Services: changes.map(({ name, revision: { Deployment: _, ...revision } }) => ({
      Name: name,
      ...revision,
    })),
    Removed: removedBy(deployment),
  };
}
