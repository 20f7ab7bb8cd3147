/** Finds the route that gets the questions of `shoal.route.auth`, as the proxy does. */
import type { ServiceSpec } from '#proto/gen/swarm';
import { optionsOf } from './options.ts';
import { type HostRoute, isCovered, isRouteWaiting, routesOfHost, type WaitView } from './waits.ts';

export interface LoginRoute {
  /** `HOST/PATH`, without the query. */
  readonly address: string;
  readonly route: HostRoute | undefined;
  /** Why the proxy cannot ask it, whatever its tasks do; empty if it can. Follows the address. */
  readonly obstacle: string;
}

export const waitingLogin = 'waits behind the fallback';

function needsLogin({ service }: HostRoute): boolean {
  const { options, usersSecret } = optionsOf(service.spec) ?? {};
  return Boolean(usersSecret ?? options?.authHost);
}

/**
 * `matches` has the longest path first. A wildcard or an outer route would get the questions once the
 * login service is removed, and many applications answer any path with status 200.
 */
function obstacleOf(view: WaitView, [route, ...outer]: readonly HostRoute[]): string {
  if (route === undefined) return 'has no route for exactly this host';
  if (optionsOf(route.service.spec)?.problem !== undefined) return 'has a closed route';
  if (needsLogin(route)) return 'has a route that needs a login itself';
  const hasStandIn = outer.some((one) => one.service !== route.service && !needsLogin(one));
  if (hasStandIn) return 'lies below an open route, and needs a host of its own';
  return isRouteWaiting(view, route) ? waitingLogin : '';
}

/** Undefined if the spec names no login service. */
export function loginRouteOf(
  view: WaitView,
  spec: ServiceSpec | undefined,
): LoginRoute | undefined {
  const { authHost = '', authPath = '' } = optionsOf(spec)?.options ?? {};
  if (authHost === '') return undefined;
  const [path = ''] = authPath.split('?');
  const matches = routesOfHost(view, authHost)
    .filter((one) => isCovered(path, [one.path]))
    .sort((a, b) => b.path.length - a.path.length);
  return { address: authHost + path, route: matches[0], obstacle: obstacleOf(view, matches) };
}
