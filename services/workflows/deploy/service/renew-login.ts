/** Sends a registry login to a service that stays as it is. */

import type { ServiceJson } from '#services/shared/api-types/cluster';
import { hasStatus, path } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';
import { isJob, rolloutOf } from '../wait/convergence.ts';

/** Returns whether the daemon says that the login is new. */
export async function renewLogin(
  context: DeployContext,
  service: ServiceJson,
  headers: Readonly<Record<string, string>>,
): Promise<boolean> {
  const client = context.client();
  const { ID, Spec, Version } = service;
  try {
    const options = { query: { image: Spec.TaskTemplate.ContainerSpec.Image }, headers };
    const answer = await client.post<{ Changed?: boolean }>(
      path`/shoal/v1/services/${ID}/login`,
      options,
    );
    return answer.Changed === true;
  } catch (error) {
    // A Docker Engine, or a proxy that passes only Docker's routes.
    if (!hasStatus(error, 403, 404, 501)) throw error;
  }
  if (isJob(service) || rolloutOf(service).kind === 'failed') {
    const effect = isJob(service) ? 'may run the job again' : 'resumes the paused update';
    context.note(
      `${Spec.Name} keeps its old registry login: this swarm renews it only with an update, ` +
        `which ${effect}. Use a daemon of Shoal, or change the service.\n`,
    );
    return false;
  }
  const query = { version: String(Version.Index), registryAuthFrom: 'spec' };
  await client.post(path`/services/${ID}/update`, { query, body: Spec, headers });
  return false;
}
