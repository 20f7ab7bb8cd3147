/** Warns of secrets that are probably not read as their author means them. */
import { isShoalError } from '#lib/errors';
import { loginWarnings } from '#lib/git/registry-logins';
import { decodeLoosely } from '#lib/text/text-file';
import { optionsOf } from '#model/edge/options';
import { usersWarnings } from '#model/edge/users';
import { stacksUsing } from '#model/git/followed';
import { checkSecretEnv } from '#model/secrets/check';
import { secretNamed } from '#model/secrets/named';
import type { Secret, SecretSpec, ServiceSpec } from '#proto/gen/swarm';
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
  const own = { secret: { get: (id: string) => ifOwn(view.secret.get(id)) } };
  try {
    return [...(users ? usersWarnings(users) : []), ...checkSecretEnv(own, spec, before)];
  } catch (error) {
    if (!isShoalError(error)) throw error;
    // The service is stored already. A rollback is not checked, and a secret may have changed.
    return [error.message];
  }
}

function warningsOfLogins({ annotations, data }: SecretSpec): string[] {
  return loginWarnings(`secret ${annotations?.name}`, decodeLoosely(Buffer.from(data)));
}

/** For `stack follow --registry-secret`. Call it once the leader has let the user use that secret. */
export function registrySecretWarnings({ backend }: RouteDeps, name: string): string[] {
  const view = name === '' ? undefined : localView(backend.swarm);
  const spec = view && secretNamed(view, name)?.spec;
  return spec ? warningsOfLogins(spec) : [];
}

/** Routes and followed stacks take new logins without an update of a service. */
export function newDataWarnings({ backend }: RouteDeps, secret: SecretSpec): string[] {
  const view = localView(backend.swarm);
  if (view === undefined) return [];
  const name = secret.annotations?.name ?? '';
  const hasUsers = view.service.all().some(({ spec }) => optionsOf(spec)?.usersSecret === name);
  const hasLogins = stacksUsing(view, name).some(
    ({ spec }) => spec?.registrySecret.toLowerCase() === name.toLowerCase(),
  );
  return [
    ...(hasUsers ? usersWarnings(secret) : []),
    ...(hasLogins ? warningsOfLogins(secret) : []),
  ];
}
