/**
 * Which routes wait. While a fallback exists, nodes get neither a new route nor the certificate of
 * its host until the leader has recorded that the route can take over. The fallback serves meanwhile.
 */
import type { Service } from '#proto/gen/swarm';
import type { Route } from '../settings/types/route.ts';
import type { ResourceLookup } from '../stored/stored-kind.ts';
import { certificateOf } from './certificates.ts';
import { isFallback } from './fallback.ts';
import {
  routedHosts,
  routingOf,
  type ServiceRoute,
  type ServicesView,
  servedRoutesOf,
} from './routes.ts';

export type WaitView = ResourceLookup & ServicesView;

export interface HostRoute extends ServiceRoute {
  readonly service: Service;
}

export function routesOfHost(view: WaitView, host: string): HostRoute[] {
  return (routedHosts(view).get(host) ?? []).flatMap((service) =>
    servedRoutesOf(view, service).flatMap((route) =>
      route.host === host ? { ...route, service } : [],
    ),
  );
}

/** Undefined if all routes of the host are served. */
function servedPathsOf(view: WaitView, host: string): readonly string[] | undefined {
  if (isFallback({ host })) return undefined;
  const record = certificateOf(view, host);
  const paths = record === undefined || record.unroutedAt !== undefined ? [] : record.move?.paths;
  return paths && routingOf(view).fallback && paths;
}

/** Whether `path` is one of `paths`, or below one. */
export function isCovered(path: string, paths: readonly string[]): boolean {
  return paths.some((served) => `${path}/`.startsWith(`${served}/`));
}

/** Whether all routes of the host wait. */
export function isHostWaiting(view: WaitView, host: string): boolean {
  return servedPathsOf(view, host)?.length === 0;
}

/** A route below one that is served takes nothing from the fallback, so it does not wait. */
export function isRouteWaiting(
  view: WaitView,
  { host, path }: Pick<Route, 'host' | 'path'>,
): boolean {
  const paths = servedPathsOf(view, host);
  return paths !== undefined && !isCovered(path, paths);
}

/** The services that have a route that waits. */
export function servicesThatWait(view: WaitView): Service[] {
  const { fallback, hosts } = routingOf(view);
  if (fallback === undefined) return [];
  return [...new Set([...hosts.values()].flat())].filter((service) =>
    servedRoutesOf(view, service).some((route) => isRouteWaiting(view, route)),
  );
}
