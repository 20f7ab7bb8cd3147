/** Asks the daemon for the swarm's policy: which kinds of host access services may have. */

import { neededBy } from '#model/host-access/policy';
import type { Permission } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { type Api, unlessRefused } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';

/** Undefined if the daemon is a Docker Engine. */
export async function readPolicy(client: Api): Promise<readonly Permission[] | undefined> {
  const policy = client.get<{ Allowed: Permission[] }>('/shoal/v1/policy');
  return (await unlessRefused(policy, 404, 501))?.Allowed;
}

/** Managers without a policy would accept the labels for `needed`, and ignore them. */
export async function requirePolicy(client: Api, needed: readonly Permission[]): Promise<void> {
  if (needed.length === 0 || (await readPolicy(client)) !== undefined) return;
  throw new Error(
    `this swarm has no policy for ${needed.join(', ')}: its managers do not run Shoal`,
  );
}

/** Names the services that can start no more tasks. */
export async function noteWithdrawn(
  context: DeployContext,
  withdrawn: readonly Permission[],
): Promise<void> {
  if (withdrawn.length === 0) return;
  context.note(`No longer allowed: ${withdrawn.join(', ')}\n`);
  for (const { Spec } of await context.client().get<ServiceJson[]>('/services')) {
    const needed = neededBy(Spec.TaskTemplate.ContainerSpec.Labels);
    const lost = needed.filter((permission) => withdrawn.includes(permission));
    if (lost.length === 0) continue;
    const effect = 'its tasks keep running, but new ones stay pending';
    context.note(`service ${Spec.Name} uses ${lost.join(', ')}: ${effect}\n`);
  }
}
