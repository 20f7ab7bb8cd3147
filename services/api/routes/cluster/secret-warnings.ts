/** Warns of secrets that are probably not read as their author means them. */
import { isShoalError } from '#lib/errors';
import type { Secret, SecretSpec, ServiceSpec } from '#proto/gen/swarm';
import { optionsOf } from '#proto/model/edge/options';
import { secretNamed } from '#proto/model/edge/secret-certificate';
import { usersWarnings } from '#proto/model/edge/users';
import { checkSecretEnv } from '#proto/model/secrets/check';
import { mayUse } from '../../access/confine/service-spec.ts';
import type { RouteDeps } from '../deps.ts';
import { localView } from './control.ts';

/** For the secrets that a service begins to use. It skips those that the user may not use. */
export function secretWarnings(
  { backend, user }: RouteDeps,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): string[] {
  const view = localView(backend.swarm);
  if (view === undefined) return [];
  const ifOwn = (secret: Secret | undefined): Secret | undefined =>
    user === undefined || mayUse(user, 'secret', secret?.spec?.annotations) ? secret : undefined;
  const name = optionsOf(spec)?.usersSecret;
  const isNew = name !== undefined && name !== optionsOf(before)?.usersSecret;
  const users = isNew ? ifOwn(secretNamed(view, name))?.spec : undefined;
  const own = { node: view.node, secret: { get: (id: string) => ifOwn(view.secret.get(id)) } };
  try {
    return [...(users ? usersWarnings(users) : []), ...checkSecretEnv(own, spec, before)];
  } catch (error) {
    if (!isShoalError(error)) throw error;
    // An older leader has accepted the spec without reading its secrets.
    return [error.message];
  }
}

/** Routes take new users at once, without an update of their service. */
export function newDataWarnings({ backend }: RouteDeps, secret: SecretSpec): string[] {
  const services = localView(backend.swarm)?.service.all() ?? [];
  const name = secret.annotations?.name ?? '';
  const hasUsers = services.some(({ spec }) => optionsOf(spec)?.usersSecret === name);
  return hasUsers ? usersWarnings(secret) : [];
}
