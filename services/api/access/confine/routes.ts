/** What a viewer or operator sees of routes, and which certificates their routes may use. */
import type { CallOptions } from '#lib/rpc/types';
import {
  type ListRoutesResponse,
  ListSecretsRequestFilters,
  type ServiceSpec,
  type UserSpec,
} from '#proto/gen/swarm';
import { coversStack } from '#proto/model/access/roles';
import { certificateSecretOf, routesOf } from '#proto/model/edge/routes';
import type { Control } from '../../routes/cluster/control.ts';
import { mayUse } from './service-spec.ts';

/** The problem of a node may name the routes of any stack. */
export function ownRoutes(user: UserSpec, response: ListRoutesResponse): ListRoutesResponse {
  if (user.stacks.length === 0) return response;
  const hidden = 'the node does not serve all routes: ask an admin';
  return {
    ...response,
    routes: response.routes.filter(({ stack }) => coversStack(user, stack)),
    nodes: response.nodes.map((node) => ({ ...node, problem: node.problem && hidden })),
  };
}

interface CertificateFacts {
  readonly user: UserSpec;
  readonly spec: ServiceSpec;
  readonly before: ServiceSpec | undefined;
  /** Without any limits. */
  readonly control: Pick<Control, 'listSecrets'>;
}

/**
 * An operator can keep the secret that an admin has named, but cannot use it for further hosts. A
 * missing secret gets the same answer as one of another stack.
 */
export async function certificateObjections(
  { user, spec, before, control }: CertificateFacts,
  options?: CallOptions,
): Promise<readonly string[]> {
  const name = certificateSecretOf(spec);
  if (name === undefined || user.stacks.length === 0) return [];
  const hosts = new Set(routesOf(before).map(({ host }) => host));
  const isKept =
    name === certificateSecretOf(before) && routesOf(spec).every(({ host }) => hosts.has(host));
  if (isKept) return [];
  const filters = ListSecretsRequestFilters.create({ names: [name] });
  const { secrets } = await control.listSecrets({ filters }, options);
  if (secrets.some((secret) => mayUse(user, 'secret', secret.spec?.annotations))) return [];
  return [`the certificate ${name}, which is not a secret of the user's stacks`];
}
