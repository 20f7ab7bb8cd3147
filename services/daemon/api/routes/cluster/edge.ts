/** `/shoal/v1/routes`: the routes of all services, and the swarm's authority for them. */

import { invalid } from '#model/base/validate';
import { loginRouteOf } from '#model/edge/login-route';
import { optionsOf, protectionSettings } from '#model/edge/options';
import { routedHosts, routesOf } from '#model/edge/routes';
import { type HostRoute, isCovered, routesOfHost, type WaitView } from '#model/edge/waits';
import { settings } from '#model/settings/table';
import { type Route, wildcardOver } from '#model/settings/types/route';
import { ListServicesRequest, type RouteStatus, type ServiceSpec } from '#proto/gen/swarm';
import type { RouteAuthorityJson } from '#services/shared/api-types/edge';
import type { Backend } from '../../backend.ts';
import { issuerTexts, routesJson } from '../../convert/routes.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { Filters } from '../../http/filters.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions, localView } from './control.ts';
import { resolveService } from './resolve.ts';
import { planMove } from './route-move.ts';

const filterKeys = ['error', 'host', 'issuer', 'service', 'stack'] as const;
const issuers: readonly string[] = Object.values(issuerTexts);

function matcherOf(filters: Filters): (route: RouteStatus) => boolean {
  filters.requireOneOf('issuer', issuers);
  const hasError = filters.flag('error');
  return ({ host, serviceId, serviceName, stack, certificate, error }) =>
    (hasError === undefined || hasError === (error !== '')) &&
    filters.allows('host', (prefix) => host.startsWith(prefix.toLowerCase())) &&
    filters.allowsOneOf('service', () => [serviceName, serviceId, serviceId.slice(0, 12)]) &&
    filters.allowsOneOf('stack', () => [stack]) &&
    filters.allowsOneOf('issuer', () => [certificate && issuerTexts[certificate.issuer]]);
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const matches = matcherOf(request.filters(filterKeys));
  const { routes, nodes } = await control.listRoutes({}, callOptions(request));
  return json(routesJson(routes.filter(matches), nodes));
}

async function authority({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { certificate } = await backend.swarm.control().getRouteAuthority({}, callOptions(request));
  return json({ Certificate: certificate } satisfies RouteAuthorityJson);
}

async function renewAuthority({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { certificate } = await backend.swarm
    .control()
    .renewRouteAuthority({}, callOptions(request));
  return json({ Certificate: certificate } satisfies RouteAuthorityJson);
}

async function move({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readBody(request);
  const name = body.text('Service');
  if (name === '') throw invalid('Service', 'name the service that gets the route');
  const taker = await resolveService(control, request, name);
  const all = ListServicesRequest.create();
  const { services } = await control.listServices(all, callOptions(request));
  const wish = { route: body.text('Route'), port: body.number('Port'), force: body.flag('Force') };
  const { updates, result } = planMove(services, taker, wish);
  await control.moveRoutes(updates, callOptions(request));
  return json(result);
}

/** Warns of protections that depend on other services. */
export function protectionWarnings(spec: ServiceSpec, { swarm }: Pick<Backend, 'swarm'>): string[] {
  const labels = spec.annotations?.labels ?? {};
  const view = protectionSettings.some(({ name }) => labels[name]) ? localView(swarm) : undefined;
  if (view === undefined) return [];
  const login = loginRouteOf(view, spec);
  const closed = `requests get status 503 while the login service ${login?.address} ${login?.obstacle}`;
  return [...(login?.obstacle ? [closed] : []), ...outerRouteWarnings(view, spec)];
}

/** For the host, and for each name below a wildcard, the route that would get the path otherwise. */
function outerRoutes(view: WaitView, { host, path }: Pick<Route, 'host' | 'path'>): HostRoute[] {
  const nearest = (name = ''): HostRoute | undefined =>
    routesOfHost(view, name)
      .filter((one) => path.startsWith(`${one.path}/`))
      .sort((a, b) => b.path.length - a.path.length)[0];
  const below = [...routedHosts(view).keys()].filter((name) => wildcardOver(name) === host);
  return [nearest(host) ?? nearest(wildcardOver(host)), ...below.map(nearest)].flatMap(
    (one) => one ?? [],
  );
}

function outerRouteWarnings(view: WaitView, spec: ServiceSpec): string[] {
  const pairs = routesOf(spec).flatMap((route) =>
    outerRoutes(view, route).map((outer) => ({ ...route, outer })),
  );
  const warnings = pairs.flatMap(({ path, key, outer }) => {
    const { options, usersSecret } = optionsOf(outer.service.spec) ?? {};
    const isSafe = usersSecret || options?.authHost || isCovered(path, options?.denyPaths ?? []);
    const name = outer.service.spec?.annotations?.name;
    if (isSafe || name === spec.annotations?.name) return [];
    return (
      `without route ${key}, service ${name} would serve that path without its protections: ` +
      `if it runs the same application, give it ${settings.routeDenyPaths.name}=${path}`
    );
  });
  return [...new Set(warnings)];
}

export const edgeRoutes: Routes = [
  route('GET', '/shoal/v1/routes', list, {
    role: 'viewer',
    description: 'Lists the routes with their backends, certificates, traffic and errors.',
  }),
  route('POST', '/shoal/v1/routes/move', move, {
    role: 'operator',
    description: 'Moves `Route` to `Service`, optionally with `Port` and `Force`.',
  }),
  route('GET', '/shoal/v1/routes/ca', authority, {
    role: 'viewer',
    description: "Returns the root certificate of the swarm's CA for routes.",
  }),
  route('POST', '/shoal/v1/routes/ca/renew', renewAuthority, {
    role: 'admin',
    description: 'Renews that root certificate with the same key, and returns it.',
  }),
];
