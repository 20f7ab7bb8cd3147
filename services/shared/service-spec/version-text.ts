/** The name of a deployment's version. */

import { visible } from '#lib/text/visible';
import type { DeploymentJson } from '#services/shared/api-types/deployments';

/** Such as `7 (3f9c2ab)`. */
export function versionText(number: number, commit = ''): string {
  return commit === '' ? String(number) : `${number} (${shortCommit(commit)})`;
}

export function shortCommit(commit: string): string {
  return visible(commit.replace(/^([\da-f]{7})[\da-f]{33,57}/, '$1'));
}

/** One word for what a deployment does, or how it has ended. */
export function resultText({
  State,
  Phase = 'rollout',
  Ending,
}: Partial<Pick<DeploymentJson, 'State' | 'Phase' | 'Ending'>>): string {
  if (State === 'running') return Phase === 'rollout' ? State : Phase;
  return Ending ?? (State === 'succeeded' && Phase !== 'rollout' ? 'unchanged' : (State ?? ''));
}
