/** What an automatic rollback changes in an earlier spec, because no user has asked to open a route. */
import { isDeepStrictEqual } from 'node:util';
import { visible } from '#lib/text/visible';
import { withoutNewBypass } from '#model/edge/bypass';
import { keptProtections } from '#model/edge/lost-protections';
import { settings } from '#model/settings/table';
import { routeKey, routeLabel } from '#model/settings/types/route';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { routesOf } from '#services/shared/service-spec/route-labels';
import { isTcp, tcpPortsOf } from '#services/shared/service-spec/route-ports';
import { uncoveredPaths } from '../plan/routes.ts';

/** Does to `spec` what the daemon's `withProtectionsOf` does. Returns `spec` if nothing changes. */
export function protectedLike(current: ServiceSpecJson, spec: ServiceSpecJson): ServiceSpecJson {
  if (routesOf(spec).length === 0) return spec;
  const { labels: Labels, closed } = withoutNewBypass(
    { labels: current.Labels ?? {}, ports: tcpPortsOf(current) },
    { labels: keptProtections(current.Labels, spec.Labels), ports: tcpPortsOf(spec) },
  );
  if (closed.length === 0)
    return isDeepStrictEqual(Labels, spec.Labels) ? spec : { ...spec, Labels };
  const Ports = (spec.EndpointSpec?.Ports ?? []).filter(
    (port) => !(isTcp(port) && closed.includes(port.TargetPort)),
  );
  return { ...spec, Labels, EndpointSpec: { ...spec.EndpointSpec, Ports } };
}

/**
 * `spec` with the protections of the services that have one of its routes now. It denies the
 * protected paths that fall to it, because `wanted` has no route for them.
 */
export function withInherited(
  running: readonly ServiceSpecJson[],
  wanted: readonly ServiceSpecJson[],
  spec: ServiceSpecJson,
): ServiceSpecJson {
  const keys = routesOf(spec).map(routeKey);
  const heir = running
    .filter((one) => routesOf(one).some((route) => keys.includes(routeKey(route))))
    .reduce((kept, holder) => protectedLike(holder, kept), spec);
  const paths = uncoveredPaths(running, wanted, heir);
  if (paths.length === 0) return heir;
  const denying = { [settings.routeDenyPaths.name]: [...new Set(paths)].join(',') };
  return { ...heir, Labels: keptProtections(denying, heir.Labels) };
}

/** Says how the spec that the service gets differs from the earlier one. */
export function keptNotes(earlier: ServiceSpecJson, kept: ServiceSpecJson): string[] {
  const labels = Object.entries(kept.Labels ?? {})
    .filter(([name, value]) => name !== routeLabel && earlier.Labels?.[name] !== value)
    .map(([name, value]) => `the protection ${visible(`${name}=${value}`)}`);
  const targetsOf = (spec: ServiceSpecJson): number[] =>
    tcpPortsOf(spec).map((one) => one.targetPort);
  const ports = [...new Set(targetsOf(earlier))]
    .filter((port) => !targetsOf(kept).includes(port))
    .map((port) => `port ${port} closed, whose clients would pass no protection`);
  return [...labels, ...ports].map((what) => `service ${kept.Name} keeps ${what}`);
}
