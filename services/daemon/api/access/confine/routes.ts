/** What a viewer or operator sees of routes, and which secrets their routes may use. */

import type { CallOptions } from '#lib/rpc/types';
import { coversStack } from '#model/access/roles';
import type { ClusterView } from '#model/alerts/records';
import { swarmUseOf } from '#model/checks/swarm-secrets';
import { hasFallback } from '#model/edge/named-routes';
import { optionsOf } from '#model/edge/options';
import { certificateSecretOf, routesOf } from '#model/edge/routes';
import { settings } from '#model/settings/table';
import type { ResourceView } from '#model/stored/stored-kind';
import {
  type ListRoutesResponse,
  ListSecretsRequestFilters,
  type ServiceSpec,
  type UserSpec,
} from '#proto/gen/swarm';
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

interface SecretFacts {
  readonly user: UserSpec;
  readonly spec: ServiceSpec;
  readonly before: ServiceSpec | undefined;
  /** Without any limits. */
  readonly control: Pick<Control, 'listSecrets'>;
  readonly view: ResourceView & ClusterView;
}

const secretUses: Readonly<Record<string, (spec: ServiceSpec | undefined) => string | undefined>> =
  {
    'the certificate': certificateSecretOf,
    'the users of': (spec) => optionsOf(spec)?.usersSecret,
  };

/**
 * An operator can keep a secret that an admin has named, but cannot use it for further hosts. A
 * missing secret gets the same answer as one of another stack.
 */
export async function routeSecretObjections(
  { user, spec, before, control, view }: SecretFacts,
  options?: CallOptions,
): Promise<readonly string[]> {
  const hosts = new Set(routesOf(before).map(({ host }) => host));
  const keepsHosts = routesOf(spec).every(({ host }) => hosts.has(host));
  const objections: string[] = [];
  for (const [use, secretOf] of Object.entries(secretUses)) {
    const name = secretOf(spec);
    if (name === undefined || (keepsHosts && name === secretOf(before))) continue;
    const filters = ListSecretsRequestFilters.create({ names: [name] });
    const { secrets } = await control.listSecrets({ filters }, options);
    const secret = secrets[0]?.spec?.annotations;
    const ofSwarm = secret && swarmUseOf(view, secret);
    if (user.stacks.length > 0 && !(secret && mayUse(user, 'secret', secret))) {
      objections.push(`${use} ${name}, which is not a secret of the user's stacks`);
    } else if (ofSwarm) objections.push(`the secret ${name} of ${ofSwarm.user}`);
  }
  return objections;
}

/** The tasks of the fallback get the requests for hosts of all stacks. */
export function fallbackObjections(spec: ServiceSpec | undefined): readonly string[] {
  return hasFallback(spec) ? [`the label ${settings.routeFallback.name}`] : [];
}
