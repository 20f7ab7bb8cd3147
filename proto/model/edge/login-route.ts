/** Finds the route that gets the questions of `shoal.route.auth`, as the proxy does. */
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import { optionsOf } from './options.ts';
import { wildcardOver } from './route.ts';
import { routedHosts, type ServiceRoute, type ServicesView, servedRoutesOf } from './routes.ts';

export interface LoginRoute {
  /** `HOST/PATH`, without the query. */
  readonly address: string;
  /** Undefined if no route covers the address. */
  readonly target: { readonly service: Service; readonly route: ServiceRoute } | undefined;
}

/** Undefined if the spec names no login service. */
export function loginRouteOf(
  view: ServicesView,
  spec: ServiceSpec | undefined,
): LoginRoute | undefined {
  const { authHost = '', authPath = '' } = optionsOf(spec)?.options ?? {};
  if (authHost === '') return undefined;
  const [path = ''] = authPath.split('?');
  const [target] = [authHost, wildcardOver(authHost) ?? authHost].flatMap((host) =>
    (routedHosts(view).get(host) ?? [])
      .flatMap((service) => servedRoutesOf(view, service).map((route) => ({ service, route })))
      .filter(({ route }) => route.host === host && `${path}/`.startsWith(`${route.path}/`))
      .sort((a, b) => b.route.path.length - a.route.path.length),
  );
  return { address: authHost + path, target };
}
