/** Validates the routes of a service together, and warns about those that may not work. */

import { PortConfigProtocol, type ServiceSpec, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { bypassedPortsOf, namedRoutesOf } from '../edge/named-routes.ts';
import { optionsOf, readOptions } from '../edge/options.ts';
import { defaultPortOf, hasRoutes, httpsPort } from '../edge/routes.ts';
import { releasePolicyOf } from '../release/release.ts';
import { replicasOf, serviceModeOf } from '../service/defaults.ts';
import { isJob } from '../service/iteration.ts';
import { invalidLabel, read, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { routeKey } from '../settings/types/route.ts';
import { updateConfigOf } from '../updates/defaults.ts';
import { whyNoOverlap } from '../updates/order.ts';

/** Throws `invalid_argument` with the label. */
export function validateRoutes(spec: ServiceSpec): void {
  const { name } = settings.route;
  const labels = spec.annotations?.labels;
  const keys = read(labels, settings.route).map(routeKey);
  if (keys.length > 0 && isJob(spec)) {
    throw invalidLabel(name, 'a job cannot have routes, because its tasks end');
  }
  if (isJob(spec) && read(labels, settings.routeFallback) !== undefined) {
    const reason = 'a job cannot be the fallback, because its tasks end';
    throw invalidLabel(settings.routeFallback.name, reason);
  }
  const twice = keys.find((key, at) => keys.indexOf(key) < at);
  if (twice !== undefined) {
    throw invalidLabel(name, `route ${twice} is given twice: a route leads to one port`);
  }
  const { canonical } = readOptions(labels).options;
  if (canonical === '' || namedRoutesOf(spec).some(({ host }) => host === canonical)) return;
  throw invalidLabel(
    settings.routeCanonical.name,
    `service ${spec.annotations?.name} would have no route for ${canonical}: name one of its hosts`,
  );
}

export function routeWarnings(spec: ServiceSpec): string[] {
  if (!hasRoutes(spec)) return [];
  return [
    ...guessedPortWarnings(spec),
    ...tlsPortWarnings(spec),
    ...optionWarnings(spec),
    ...orderWarnings(spec),
  ];
}

function optionWarnings(spec: ServiceSpec): string[] {
  const { options, usersSecret } = optionsOf(spec) ?? {};
  const routes = namedRoutesOf(spec);
  if (options === undefined || routes.length === 0) return [];
  const warnings: string[] = [];
  for (const port of bypassedPortsOf(spec)) {
    warnings.push(
      `port ${port} is published, and its clients pass none of the protections of ` +
        `the routes: remove it with --publish-rm ${port}`,
    );
  }
  if ((usersSecret ?? options.authHost) !== '' && routes[0]?.allowsHttp) {
    warnings.push(
      `with ${settings.routeHttp.name}=serve, passwords and sessions can travel without TLS: ` +
        'use --route-http redirect',
    );
  }
  if (options.strip && routes.every(({ path }) => path === '')) {
    warnings.push(`${settings.routeStrip.name} does nothing, because no route has a path`);
  }
  return warnings;
}

function guessedPortWarnings(spec: ServiceSpec): string[] {
  const targets = (spec.endpoint?.ports ?? [])
    .filter(({ protocol }) => protocol === PortConfigProtocol.TCP)
    .map(({ targetPort }) => targetPort);
  const guessed = defaultPortOf(spec);
  const routes = readStored(spec.annotations?.labels, settings.route);
  const route = routes.find(({ port }) => port === undefined);
  if (route === undefined || targets.length === 0 || targets.includes(guessed)) return [];
  const key = routeKey(route);
  return [
    `route ${key} leads to port ${guessed}, because the service publishes several ports: ` +
      `write ${key}:${targets[0]} for another one`,
  ];
}

function tlsPortWarnings(spec: ServiceSpec): string[] {
  const route = namedRoutesOf(spec).find(({ port }) => port === httpsPort);
  if (route === undefined || optionsOf(spec)?.options.isTls) return [];
  return [
    `route ${route.key} sends requests without TLS to port ${httpsPort} of the tasks: ` +
      'add --route-protocol https, or name the port on which they speak plain HTTP',
  ];
}

/** Stopping tasks first loses no request while some replicas stay, or while requests can wait. */
function orderWarnings(spec: ServiceSpec): string[] {
  const { order, parallelism } = updateConfigOf(spec);
  if (order === UpdateConfigUpdateOrder.START_FIRST || releasePolicyOf(spec)) return [];
  const replicas = serviceModeOf(spec) === 'global' ? Number.POSITIVE_INFINITY : replicasOf(spec);
  if (replicas === 0 || (parallelism !== 0 && parallelism < replicas)) return [];
  const { routeWait, routeDrain } = settings;
  const labels = spec.annotations?.labels;
  const waitMs = readStored(labels, routeWait);
  if (waitMs > 0) {
    if (labels?.[routeDrain.name] === undefined || readStored(labels, routeDrain) < waitMs)
      return [];
    return [
      'a long request can make others fail during updates of this service, because they wait for it: ' +
        `make ${routeWait.name} longer than ${routeDrain.name}`,
    ];
  }
  const reason = whyNoOverlap(spec);
  const gap = 'requests to its routes will fail during updates of this service';
  return [
    reason === undefined
      ? `${gap}, because its update order is stop-first: use --update-order start-first`
      : `${gap}, which stop the old task first because ${reason}: ` +
        `remove ${routeWait.name}, so that they wait`,
  ];
}
