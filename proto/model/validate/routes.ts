/** Validates the routes of a service together, and warns about those that may not work. */
import { PortConfigProtocol, type ServiceSpec, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { routeKey } from '../edge/route.ts';
import { defaultPortOf, hasRoutes, httpsPort, routesOf } from '../edge/routes.ts';
import { isOrderOpen, whyNoOverlap } from '../edge/update-order.ts';
import { releasePolicyOf } from '../release/release.ts';
import { isJob } from '../revision/iteration.ts';
import { invalidLabel, read, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { replicasOf, serviceModeOf, updateConfigOf } from '../spec-defaults.ts';

/** Throws `invalid_argument` with the label. */
export function validateRoutes(spec: ServiceSpec): void {
  const { name } = settings.route;
  const keys = read(spec.annotations?.labels, settings.route).map(routeKey);
  if (keys.length > 0 && isJob(spec)) {
    throw invalidLabel(name, 'a job cannot have routes, because its tasks end');
  }
  const twice = keys.find((key, at) => keys.indexOf(key) < at);
  if (twice === undefined) return;
  throw invalidLabel(name, `route ${twice} is given twice: a route leads to one port`);
}

export function routeWarnings(spec: ServiceSpec): string[] {
  if (!hasRoutes(spec)) return [];
  return [...guessedPortWarnings(spec), ...tlsPortWarnings(spec), ...orderWarnings(spec)];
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
  const route = routesOf(spec).find(({ port }) => port === httpsPort);
  if (route === undefined) return [];
  return [
    `route ${route.key} sends requests without TLS to port ${httpsPort} of the tasks: ` +
      'name the port on which they speak plain HTTP',
  ];
}

/** While some replicas stay, stopping the others first loses no request. */
function orderWarnings(spec: ServiceSpec): string[] {
  const { order, parallelism } = updateConfigOf(spec);
  if (order === UpdateConfigUpdateOrder.START_FIRST || releasePolicyOf(spec)) return [];
  const replicas = serviceModeOf(spec) === 'global' ? Number.POSITIVE_INFINITY : replicasOf(spec);
  if (replicas === 0 || (parallelism !== 0 && parallelism < replicas)) return [];
  const reason = isOrderOpen(spec.update) ? whyNoOverlap(spec) : undefined;
  const gap = 'requests to its routes will fail during updates of this service';
  return [
    reason === undefined
      ? `${gap}, because its update order is stop-first: use --update-order start-first`
      : `${gap}, which stop the old task first because ${reason}: ` +
        'use --update-order start-first if that does no harm',
  ];
}
