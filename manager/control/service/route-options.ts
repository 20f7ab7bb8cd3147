/** Refuses claims to the hosts of logins. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { optionsOf } from '#model/edge/options';
import { routesOf } from '#model/edge/routes';
import { wildcardOver } from '#model/settings/types/route';
import type { Service } from '#proto/gen/swarm';
import { type RouteChange, restorableSpecOf } from './routes.ts';

/**
 * The service on a login's host sees the cookies of its users, and decides who gets in. So only an
 * admin gives a stack a host that another stack relies on.
 */
export function refuseForeignLogins(view: ReadTx, { spec, stored, rights }: RouteChange): void {
  if (rights === undefined) return;
  const known = new Set(routesOf(stored?.spec).map(({ host }) => host));
  const added = routesOf(spec).filter(({ host }) => !known.has(host));
  if (added.length === 0) return;
  const isOwn = (one: Service): boolean =>
    stackOf(one.spec?.annotations) === stackOf(spec.annotations);
  const services = view.service.all();
  const owned = new Set(
    services.filter(isOwn).flatMap((one) => routesOf(one.spec).map(({ host }) => host)),
  );
  const claimable = services
    .filter((one) => !isOwn(one))
    .flatMap((one) => [one.spec, restorableSpecOf(one)])
    .flatMap((one) => optionsOf(one)?.options.authHost || [])
    .map((host) => [host, wildcardOver(host) ?? host])
    .filter((hosts) => !hosts.some((host) => owned.has(host)))
    .flat();
  const route = added.find(({ host }) => claimable.includes(host));
  if (route === undefined) return;
  throw new ShoalError(
    'permission_denied',
    `service ${spec.annotations?.name} cannot have route ${route.key}: a service of another ` +
      'stack has its login at this host; choose another host, or ask an admin',
  );
}
