/**
 * Chooses the ports of the routes that an update leaves without one. Their default follows the
 * published ports, so it may change although the program listens where it did. A port that differs
 * from the default is written into the label, where rollbacks find it.
 */

import { ShoalError } from '#lib/errors';
import type { TcpPort } from '#model/edge/bypass';
import { defaultPortAmong, routeKey, routeLabel, sharedPort } from '#model/settings/types/route';
import { entriesOf } from '#model/settings/values';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { routesOf } from './route-labels.ts';

export interface RoutePorts {
  /** The labels to store. */
  readonly labels: Readonly<Record<string, string>>;
  /** One for each port that was added. */
  readonly warnings: readonly string[];
}

export function isTcp({ Protocol }: { readonly Protocol?: string }): boolean {
  return (Protocol || 'tcp').toLowerCase() === 'tcp';
}

export function tcpPortsOf({ EndpointSpec }: ServiceSpecJson): TcpPort[] {
  return (EndpointSpec?.Ports ?? [])
    .filter(isTcp)
    .map(({ TargetPort, HostIP }) => ({ targetPort: TargetPort, hostIp: HostIP ?? '' }));
}

function targetsOf(spec: ServiceSpecJson): number[] {
  return tcpPortsOf(spec).map(({ targetPort }) => targetPort);
}

/**
 * A route keeps its port, and a new one takes the port that the others share. Returns undefined if
 * the label can stay as it is. Throws `invalid_argument` if the program may have moved.
 */
export function chooseRoutePorts(
  sent: ServiceSpecJson,
  stored: ServiceSpecJson,
): RoutePorts | undefined {
  const entries = entriesOf(sent.Labels?.[routeLabel]);
  const routes = routesOf(sent);
  const storedDefault = defaultPortAmong(targetsOf(stored));
  const before = new Map(routesOf(stored).map((it) => [routeKey(it), it.port ?? storedDefault]));
  // The validation of the spec reports invalid entries.
  if (before.size === 0 || routes.length !== entries.length) return undefined;
  refuseMovedPort(sent, stored, before);
  const byDefault = defaultPortAmong(targetsOf(sent));
  const known = routes.flatMap((route) => route.port ?? before.get(routeKey(route)) ?? []);
  const shared = sharedPort(known.length > 0 ? known : [...before.values()]);
  const warnings: string[] = [];
  const written = routes.map((route, at) => {
    const key = routeKey(route);
    const port = before.get(key) ?? shared ?? byDefault;
    if (route.port !== undefined || port === byDefault) return entries[at];
    const choice = before.has(key)
      ? `keeps port ${port}`
      : `takes port ${port} of the other routes`;
    warnings.push(`route ${key} ${choice}: write ${key}:${port} where you define the service`);
    return `${entries[at]}:${port}`;
  });
  if (warnings.length === 0) return undefined;
  return { labels: { ...sent.Labels, [routeLabel]: written.join(',') }, warnings };
}

/**
 * Throws if the rest of the spec replaces the port of such a route by another one. Only the user
 * knows whether the route should follow. `before` has the stored ports by route.
 */
function refuseMovedPort(
  sent: ServiceSpecJson,
  stored: ServiceSpecJson,
  before: ReadonlyMap<string, number>,
): void {
  const open = new Set(
    routesOf(sent)
      .filter(({ port }) => port === undefined)
      .map(routeKey),
  );
  const namedIn = (spec: ServiceSpecJson): ReadonlySet<number> => {
    const others = routesOf(spec).filter((route) => !open.has(routeKey(route)));
    return new Set([...targetsOf(spec), ...others.flatMap(({ port }) => port ?? [])]);
  };
  const [old, named] = [namedIn(stored), namedIn(sent)];
  const added = [...named].find((port) => !old.has(port));
  if (added === undefined) return;
  for (const [key, port] of before) {
    if (!open.has(key) || !old.has(port) || named.has(port)) continue;
    throw new ShoalError(
      'invalid_argument',
      `service ${sent.Name}: the update replaces port ${port} by ${added}, and route ${key} names ` +
        `no port: write ${key}:${added} to move the route, or ${key}:${port} to keep it`,
    );
  }
}
