/** Finds the route that gets the questions of `shoal.route.auth`, as the proxy does. */
import type { ServiceSpec } from '#proto/gen/swarm';
import { optionsOf } from './options.ts';
import { wildcardOver } from './route.ts';
import { type HostRoute, isCovered, isRouteWaiting, routesOfHost, type WaitView } from './waits.ts';

export interface LoginRoute {
  /** `HOST/PATH`, without the query. */
  readonly address: string;
  readonly route: HostRoute | undefined;
  /** Why the proxy cannot ask it, whatever its tasks do; empty if it can. Follows the address. */
  readonly obstacle: string;
}

export const waitingLogin = 'waits behind the fallback';

function obstacleOf(view: WaitView, route: HostRoute | undefined): string {
  if (route === undefined) return 'has no route';
  const { options, usersSecret, problem } = optionsOf(route.service.spec) ?? {};
  if (problem !== undefined) return 'has a closed route';
  if (usersSecret ?? options?.authHost) return 'has a route that needs a login itself';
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
  const [route] = [authHost, wildcardOver(authHost) ?? authHost].flatMap((host) =>
    routesOfHost(view, host)
      .filter((one) => isCovered(path, [one.path]))
      .sort((a, b) => b.path.length - a.path.length),
  );
  return { address: authHost + path, route, obstacle: obstacleOf(view, route) };
}
