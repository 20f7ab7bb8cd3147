/** Names and selects the deployments of a stack. All lists are oldest first. */
import type { PastDeploymentJson } from '#services/shared/api-types/stacks';
import { resultText } from '#services/shared/service-spec/version-text';
import { capitalized } from './text.ts';
import type { Health } from './tone.ts';

export type History = readonly PastDeploymentJson[];

/** Stands for an ID in an address, because a problem does not name its deployment. */
export const lastFailure = 'failed';

/** Only the record of a push has a list of warnings. */
export function isPush({ Warnings }: PastDeploymentJson): boolean {
  return Warnings !== undefined;
}

export function isUnderWay({ State }: PastDeploymentJson): boolean {
  return State === 'running';
}

function hasFailed({ State, Ending }: PastDeploymentJson): boolean {
  return Ending === undefined ? State === 'failed' : Ending === 'refused';
}

export function deploymentHealth(deployment: PastDeploymentJson): Health {
  const { State, Phase = 'rollout', Ending } = deployment;
  const label = capitalized(resultText(deployment).replace('-', ' '));
  if (State === 'running') {
    if (Ending === 'cancelled') return { label: 'Cancelling', tone: 'busy' };
    return { label: Phase === 'rollout' ? 'Rolling out' : label, tone: 'busy' };
  }
  if (State === 'detached') return { label: 'Not waited for', tone: 'idle' };
  if (State === 'succeeded') return { label, tone: 'good' };
  return { label, tone: hasFailed(deployment) ? 'bad' : 'idle' };
}

/** A noun, which is true whatever the result is. */
export function deploymentTitle(deployment: PastDeploymentJson): string {
  const { Cause, Restored } = deployment;
  if (Cause === 'rollback') return Restored ? `Rollback to deployment ${Restored}` : 'Rollback';
  if (Cause === 'other') return 'Change';
  return isPush(deployment) ? 'Push' : 'Deployment';
}

/** The deployment with this ID, and its automatic rollback. */
export function withId(all: History, id: string): History {
  const wanted = id === lastFailure ? all.filter(isPush).findLast(hasFailed)?.ID : id;
  return all.filter(({ ID }) => ID !== undefined && ID === wanted);
}

/** What is under way, the last deployment, and the one with `id`. A rollback keeps its cause. */
export function latest(all: History, id: string | undefined): History {
  const shown = all.filter((one) => isUnderWay(one) || one === all.at(-1));
  const ids = [id, ...shown.map(({ ID }) => ID)];
  return all.filter((one) => shown.includes(one) || (one.ID !== undefined && ids.includes(one.ID)));
}

/** The record that has the subject and the author of a commit. Only a push that has fetched it does. */
export function describing(all: History, commit: string): PastDeploymentJson | undefined {
  return all.findLast((one) => one.Commit === commit && isPush(one) && Boolean(one.Message));
}
