/** Decides under which hosts the proxy lists a route, and which paths it must refuse there. Pure. */
import { isProtected } from '#model/edge/options';
import { isCovered } from '#model/edge/waits';
import { isWildcard, wildcardOver } from '#model/settings/types/route';
import type { EdgeRoute } from './types.ts';

export interface Address {
  readonly route: EdgeRoute;
  /** The key in `routes.map`. The host of a request has no colon, so it cannot pose as a path. */
  readonly key: string;
  /**
   * The paths of other services' protected routes below it. A request such as `/Admin` matches the
   * outer route, whose tasks may run the same application.
   */
  readonly guardedPaths: readonly string[];
}

function protectsPath({ path, options }: EdgeRoute): boolean {
  return path !== '' && isProtected(options);
}

/**
 * The routes of a wildcard that are listed under a name below it. The proxy tries the wildcard only
 * if no route of the name matches, which suffices unless one of the two protects a path.
 */
function inherited(own: readonly EdgeRoute[], wildcard: readonly EdgeRoute[]): EdgeRoute[] {
  if (!own.some(protectsPath) && !wildcard.some(protectsPath)) return [];
  const paths = own.map(({ path }) => path);
  return wildcard.filter((one) =>
    protectsPath(one) ? !paths.includes(one.path) : !isCovered(one.path, paths),
  );
}

export function addressesOf(routes: readonly EdgeRoute[]): Address[] {
  const byHost = Map.groupBy(routes, ({ host }) => host);
  return [...byHost].flatMap(([host, own]) => {
    const wildcard = isWildcard(host) ? undefined : byHost.get(wildcardOver(host) ?? '');
    const all = [...own, ...inherited(own, wildcard ?? [])];
    const guarded = all.filter(protectsPath);
    return all.map((route) => ({
      route,
      key: `${host}:${route.path}/`,
      guardedPaths: guarded
        .filter(({ owner, path }) => owner !== route.owner && path.startsWith(`${route.path}/`))
        .map(({ path }) => path),
    }));
  });
}
