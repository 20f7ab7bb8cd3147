/** Tells the routes that a service names from its fallback. Only the former have options. */
import type { ServiceSpec } from '#proto/gen/swarm';
import { isFallback } from './fallback.ts';
import { protectionSettings } from './options.ts';
import { routesOf, type ServiceRoute } from './routes.ts';

export function namedRoutesOf(spec: ServiceSpec | undefined): readonly ServiceRoute[] {
  return routesOf(spec).filter((route) => !isFallback(route));
}

export function hasFallback(spec: ServiceSpec | undefined): boolean {
  return routesOf(spec).some(isFallback);
}

/** Says which protections the routes lose with the new spec. Empty if they lose none. */
export function lostProtectionWarnings(
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
): string[] {
  if (namedRoutesOf(spec).length === 0) return [];
  const lost = protectionSettings
    .map(({ name }) => name)
    .filter((name) => before?.annotations?.labels[name] !== undefined)
    .filter((name) => spec?.annotations?.labels[name] === undefined);
  return lost.length === 0 ? [] : [`the routes are no longer protected by ${lost.join(' and ')}`];
}
