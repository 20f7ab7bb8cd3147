/** Checks the secrets that routes take their users from. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { optionsOf } from '#model/edge/options';
import { usersIn } from '#model/edge/users';
import { invalidLabel } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { Secret, ServiceSpec } from '#proto/gen/swarm';
import { restorableSpecOf } from '../service/routes.ts';
import { shortNameProblem } from './certificate-checks.ts';

/** Checks only a new name, so that a service whose routes are closed can still be changed. */
export function refuseBadUsers(view: ReadTx, spec: ServiceSpec, before?: ServiceSpec): void {
  const name = optionsOf(spec)?.usersSecret;
  if (name === undefined || name === optionsOf(before)?.usersSecret) return;
  const users = shortNameProblem(view, spec, name) ?? usersIn(view, name);
  if (typeof users === 'string') throw invalidLabel(settings.routeUsers.name, users);
}

/** An automatic rollback must not close the routes, so the spec that it would restore counts. */
function servicesNaming(view: ReadTx, name: string): string[] {
  const names = (spec: ServiceSpec | undefined): boolean => optionsOf(spec)?.usersSecret === name;
  return view.service
    .all()
    .filter((service) => names(service.spec) || names(restorableSpecOf(service)))
    .map(({ spec }) => spec?.annotations?.name ?? '')
    .sort();
}

/** Throws `invalid_argument`, as for a secret that tasks use. */
export function refuseUsedForUsers(view: ReadTx, { spec }: Secret): void {
  const name = spec?.annotations?.name ?? '';
  const services = servicesNaming(view, name);
  if (services.length === 0) return;
  const message = `secret '${name}' is in use as the users of the routes of: ${services.join(', ')}`;
  throw new ShoalError('invalid_argument', message);
}

export function refuseBadUsersReplacement(view: ReadTx, next: Secret): void {
  const name = next.spec?.annotations?.name ?? '';
  const [service] = servicesNaming(view, name);
  if (service === undefined) return;
  const users = usersIn({ secret: { where: () => [next] } }, name);
  if (typeof users !== 'string') return;
  const message = `the new data would close the routes of service ${service}: ${users}`;
  throw new ShoalError('invalid_argument', message);
}
