/** Tells the routes that a service names from its fallback. Only the former have options. */

import { type PortConfig, PortConfigProtocol, type ServiceSpec } from '#proto/gen/swarm';
import { bypassedPorts, withoutNewBypass } from './bypass.ts';
import { isFallback } from './fallback.ts';
import { keptProtections, lostProtections } from './lost-protections.ts';
import { routesOf, type ServiceRoute } from './routes.ts';

export function namedRoutesOf(spec: ServiceSpec | undefined): readonly ServiceRoute[] {
  return routesOf(spec).filter((route) => !isFallback(route));
}

export function hasFallback(spec: ServiceSpec | undefined): boolean {
  return routesOf(spec).some(isFallback);
}

function isTcp({ protocol }: PortConfig): boolean {
  return protocol === PortConfigProtocol.TCP;
}

function tcpPortsOf(spec: ServiceSpec | undefined): PortConfig[] {
  return (spec?.endpoint?.ports ?? []).filter(isTcp);
}

export function bypassedPortsOf(spec: ServiceSpec | undefined): number[] {
  return bypassedPorts(spec?.annotations?.labels, tcpPortsOf(spec));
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
  const kept = keptProtections(current?.annotations?.labels, restored.annotations.labels);
  const { labels, closed } = withoutNewBypass(
    { labels: current?.annotations?.labels ?? {}, ports: tcpPortsOf(current) },
    { labels: kept, ports: tcpPortsOf(restored) },
  );
  const endpoint = restored.endpoint && {
    ...restored.endpoint,
    ports: restored.endpoint.ports.filter(
      (port) => !(isTcp(port) && closed.includes(port.targetPort)),
    ),
  };
  return { ...restored, annotations: { ...restored.annotations, labels }, endpoint };
}
