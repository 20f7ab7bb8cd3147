/** Finds the published ports whose clients reach a protected route's tasks past its protections. */
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { defaultPortAmong, routeLabel } from '../settings/types/route.ts';
import { entriesOf } from '../settings/values.ts';
import { isFallback } from './fallback.ts';
import { isProtectionLabel } from './lost-protections.ts';

export interface TcpPort {
  readonly targetPort: number;
  /** Empty for all addresses of the node. */
  readonly hostIp: string;
}

function isLoopback({ hostIp }: TcpPort): boolean {
  return hostIp === '::1' || hostIp.startsWith('127.');
}

function isProtected(labels: Labels | undefined): boolean {
  return Object.keys(labels ?? {}).some(isProtectionLabel);
}

function openTargets(ports: readonly TcpPort[]): number[] {
  return [
    ...new Set(ports.filter((port) => !isLoopback(port)).map(({ targetPort }) => targetPort)),
  ];
}

/** Returns the ports of the tasks, given the service's labels and its published TCP ports. */
export function bypassedPorts(labels: Labels | undefined, ports: readonly TcpPort[]): number[] {
  if (!isProtected(labels)) return [];
  const byDefault = defaultPortAmong(ports.map(({ targetPort }) => targetPort));
  const routed = readStored(labels, settings.route)
    .filter((route) => !isFallback(route))
    .map(({ port }) => port ?? byDefault);
  return openTargets(ports).filter((port) => routed.includes(port));
}

export interface Exposure {
  readonly labels: Labels;
  readonly ports: readonly TcpPort[];
}

/**
 * Returns the ports that an automatic rollback must not publish, because `current` has protections
 * and no such way past them. The labels then name the port of each route that had its number from them.
 */
export function withoutNewBypass(
  current: Exposure,
  { labels, ports }: Exposure,
): { readonly labels: Labels; readonly closed: readonly number[] } {
  const open = openTargets(current.ports);
  const bypassed = isProtected(current.labels) ? bypassedPorts(labels, ports) : [];
  const closed = bypassed.filter((port) => !open.includes(port));
  const targets = ports.map(({ targetPort }) => targetPort);
  const byDefault = defaultPortAmong(targets);
  if (byDefault === defaultPortAmong(targets.filter((port) => !closed.includes(port)))) {
    return { labels, closed };
  }
  const routes = entriesOf(labels[routeLabel]).map((route) =>
    route.includes(':') ? route : `${route}:${byDefault}`,
  );
  return { labels: { ...labels, [routeLabel]: routes.join(',') }, closed };
}
