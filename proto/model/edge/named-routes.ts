/** Tells the routes that a service names from its fallback. Only the former have options. */

import { PortConfigProtocol, type ServiceSpec } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { bypassedPorts } from './bypass.ts';
import { isFallback } from './fallback.ts';
import { keptProtections, lostProtections } from './lost-protections.ts';
import { defaultPortOf, routesOf, type ServiceRoute } from './routes.ts';

export function namedRoutesOf(spec: ServiceSpec | undefined): readonly ServiceRoute[] {
  return routesOf(spec).filter((route) => !isFallback(route));
}

export function hasFallback(spec: ServiceSpec | undefined): boolean {
  return routesOf(spec).some(isFallback);
}

export function bypassedPortsOf(spec: ServiceSpec | undefined): number[] {
  const ports = spec?.endpoint?.ports ?? [];
  const tcp = ports.filter(({ protocol }) => protocol === PortConfigProtocol.TCP);
  return bypassedPorts(spec?.annotations?.labels, tcp);
}

/** Whether both specs name one same route. */
export function keepsRoute(spec: ServiceSpec, before: ServiceSpec | undefined): boolean {
  const keys = new Set(namedRoutesOf(before).map(({ key }) => key));
  return namedRoutesOf(spec).some(({ key }) => keys.has(key));
}

/** Says which protections the routes lose with the new spec. Empty if they lose none. */
export function lostProtectionWarnings(
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
): string[] {
  const labels = spec?.annotations?.labels ?? {};
  const lost = lostProtections(before?.annotations?.labels ?? {}, labels);
  const removed = lost.flatMap(({ label }) => (label in labels ? [] : label)).join(' and ');
  if (namedRoutesOf(spec).length === 0) {
    return removed === ''
      ? []
      : [`removing the last route also removes ${removed}: a new route would be public`];
  }
  const weakened = lost.flatMap(({ label, text }) => (label in labels ? text : [])).join(', ');
  return [
    ...(removed === '' ? [] : [`the routes are no longer protected by ${removed}`]),
    ...(weakened === '' ? [] : [`the routes are less protected: ${weakened}`]),
  ];
}

/**
 * The spec that an automatic rollback restores. It keeps the protections of `current`, because no
 * user has asked to open the routes.
 */
export function withProtectionsOf(
  current: ServiceSpec | undefined,
  restored: ServiceSpec | undefined,
): ServiceSpec | undefined {
  if (restored?.annotations === undefined || namedRoutesOf(restored).length === 0) return restored;
  const labels = keptProtections(current?.annotations?.labels, restored.annotations.labels);
  return withoutNewBypass(current, {
    ...restored,
    annotations: { ...restored.annotations, labels },
  });
}

/** A port stays if a route has its number from it, because that route would lead elsewhere. */
function withoutNewBypass(current: ServiceSpec | undefined, spec: ServiceSpec): ServiceSpec {
  const open = bypassedPortsOf(current);
  const opened = bypassedPortsOf(spec).filter((port) => !open.includes(port));
  if (spec.endpoint === undefined || opened.length === 0) return spec;
  const ports = spec.endpoint.ports.filter(
    ({ protocol, targetPort }) =>
      protocol !== PortConfigProtocol.TCP || !opened.includes(targetPort),
  );
  const closed = { ...spec, endpoint: { ...spec.endpoint, ports } };
  const routes = readStored(spec.annotations?.labels, settings.route);
  const namesPorts = routes.every(({ port }) => port !== undefined);
  return namesPorts || defaultPortOf(closed) === defaultPortOf(spec) ? closed : spec;
}
