/** The JSON of a deployment's record. */

import { rfc3339 } from '#model/base/time';
import { invalid } from '#model/base/validate';
import { deploymentPhases, deploymentStates } from '#model/updates/deployment';
import type { Deployment, DeploymentPhase, DeploymentState } from '#proto/gen/swarm';
import { ifSet } from './meta.ts';

/** By the number of `Deployment.Ending`. */
const endings = [undefined, 'refused', 'cancelled', 'superseded', 'overruled'] as const;

export function deploymentJson(record: Deployment) {
  const { push } = record;
  const variables = push?.variables.length ? push.variables : record.variables;
  const State = deploymentStates[record.state] ?? 'interrupted';
  return {
    ...ifSet('ID', record.id),
    Number: record.number,
    // The number of the deployment before one that has none.
    ...(record.number === 0 && { After: record.after }),
    // The deployment to which a rollback returned.
    ...ifSet('Restored', record.restored),
    Actor: record.actor,
    CreatedAt: rfc3339(record.startedAt),
    ...ifSet('EndedAt', State === 'running' ? undefined : rfc3339(record.reportedAt)),
    ...ifSet('Commit', record.commit),
    ...ifSet('Author', record.author),
    ...ifSet('Message', record.message),
    State,
    ...(record.id !== '' && { Phase: deploymentPhases[record.phase] ?? 'waiting' }),
    ...ifSet('Ending', endings[record.ending]),
    ...ifSet('Error', record.error),
    ...(push && { Warnings: push.warnings.map(({ text }) => text), Builds: push.builds }),
    // The names of the variables that had a value.
    ...(variables.length > 0 && { Variables: variables }),
    /** Those of networks, secrets and configs. The history of each service has its own. */
    Changes: record.changes,
    Removed: Object.entries(record.removed).map(([ID, Name]) => ({ ID, Name })),
  };
}

function indexIn(names: readonly string[], field: string, name: string): number {
  if (names.includes(name)) return names.indexOf(name);
  throw invalid(field, `want one of ${names.join(', ')}`);
}

export function deploymentStateOf(name: string): DeploymentState {
  return indexIn(deploymentStates, 'State', name) as DeploymentState;
}

export function deploymentPhaseOf(name: string): DeploymentPhase {
  return indexIn(deploymentPhases, 'Phase', name) as DeploymentPhase;
}
