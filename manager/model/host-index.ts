/** The keys of the store's index that finds the services whose routes may conflict with new ones. */

import { routesOf } from '#model/edge/routes';
import { isWildcard, wildcardOver } from '#model/settings/types/route';
import type { Service, ServiceSpec } from '#proto/gen/swarm';

/** The key for all names below a wildcard. No host contains a space. */
function below(wildcard: string): string {
  return `below ${wildcard}`;
}

/** Includes the previous spec, because a rollback may restore its routes. */
export function hostKeysOf({ spec, previousSpec }: Service): readonly string[] {
  const routes = [...routesOf(spec), ...routesOf(previousSpec)];
  return routes.flatMap(({ host }) => [host, below(wildcardOver(host) ?? host)]);
}

/** The keys of the spec's hosts, of the wildcards over them, and of the names below them. */
export function rivalKeysOf(spec: ServiceSpec): readonly string[] {
  return routesOf(spec).flatMap(({ host }) => [
    host,
    isWildcard(host) ? below(host) : (wildcardOver(host) ?? host),
  ]);
}
