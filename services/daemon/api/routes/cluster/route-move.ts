/** Plans `route move`: new specs for the services that lose or get routes. Pure. */

import { explain, ShoalError } from '#lib/errors';
import { stackOf } from '#model/access/roles';
import { portMax } from '#model/base/limits';
import { routeWarnings } from '#model/checks/routes';
import { optionsOf, protectionSettings } from '#model/edge/options';
import { defaultPortOf } from '#model/edge/routes';
import { readStored } from '#model/settings/read';
import { type Labels, type Setting, settings } from '#model/settings/table';
import {
  parseRoute,
  type Route,
  routeKey,
  sharedPort,
  wildcardOver,
} from '#model/settings/types/route';
import { entriesOf } from '#model/settings/values';
import {
  Annotations,
  type MoveRoutesRequest,
  type Service,
  ServiceSpec,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import type { RouteMoveJson } from '#services/shared/api-types/edge';
import { withoutRoutes } from '#services/shared/service-spec/route-labels';

export interface MoveWish {
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** Where the tasks of the new service listen; 0 for the default. */
  readonly port: number;
  /** Accepts the loss of protections and of a certificate, and another login service. */
  readonly force: boolean;
}

export interface MovePlan {
  readonly updates: MoveRoutesRequest;
  readonly result: RouteMoveJson;
}

interface Giver {
  readonly service: Service;
  readonly keys: readonly string[];
}

/** The settings that a route does not lose silently. */
const guarded: readonly Setting[] = [
  ...protectionSettings,
  settings.routeAuthHeaders,
  settings.routeCertificate,
];

/** These suit any application, unlike its protocol or `strip`. */
const inheritable = [
  ...guarded,
  settings.routeHeaders,
  settings.routeCompress,
  settings.routeLog,
  settings.routeRepeat,
];

function labelsOf({ spec }: Service): Labels {
  return spec?.annotations?.labels ?? {};
}

function nameOf({ spec }: Service): string {
  return spec?.annotations?.name ?? '';
}

function routesIn(labels: Labels): readonly Route[] {
  return readStored(labels, settings.route);
}

function parseWish({ route: text, port }: MoveWish): Route {
  let route: Route;
  try {
    route = parseRoute(text);
  } catch (error) {
    throw new ShoalError('invalid_argument', explain(error));
  }
  if (route.port !== undefined) {
    const message = `the port belongs to the new service: write ${routeKey(route)} SERVICE:${route.port}`;
    throw new ShoalError('invalid_argument', message);
  }
  if (Number.isInteger(port) && port >= 0 && port <= portMax) return route;
  throw new ShoalError('invalid_argument', `port ${port} is not a number from 1 to ${portMax}`);
}

/** A host belongs to one stack, so it takes its paths along, and a wildcard the names below it. */
function giversOf(services: readonly Service[], taker: Service, wanted: Route): Giver[] {
  const givers = services.flatMap((service) => {
    const isForeign = stackOf(service.spec?.annotations) !== stackOf(taker.spec?.annotations);
    const isBelow = ({ host }: Route): boolean => [host, wildcardOver(host)].includes(wanted.host);
    const keys = routesIn(labelsOf(service))
      .filter((one) =>
        isForeign && wanted.path === '' ? isBelow(one) : routeKey(one) === routeKey(wanted),
      )
      .map(routeKey);
    return service.id === taker.id || keys.length === 0 ? [] : { service, keys };
  });
  if (givers.length > 0) return givers;
  const key = routeKey(wanted);
  if (routesIn(labelsOf(taker)).map(routeKey).includes(key)) {
    throw new ShoalError('already_exists', `service ${nameOf(taker)} has route ${key} already`);
  }
  const advice = `add it with "shoal service update --route-add ${key} ${nameOf(taker)}"`;
  throw new ShoalError('not_found', `no service has route ${key}: ${advice}`);
}

/** The entries that stay keep their notation. */
function entriesWithout(labels: Labels, keys: readonly string[]): string[] {
  const { name } = settings.route;
  return entriesOf(labels[name]).filter(
    (entry) => !routesIn({ [name]: entry }).some((route) => keys.includes(routeKey(route))),
  );
}

/** The options go with the last route, as they do with `--route-rm`. */
function labelsAfter({ service, keys }: Giver): Labels {
  const { name } = settings.route;
  const labels = labelsOf(service);
  const rest = entriesWithout(labels, keys);
  if (rest.length > 0) return { ...labels, [name]: rest.join(',') };
  return withoutRoutes(labels);
}

/** A service without routes cannot be given options beforehand, so it takes those of the route. */
function inheritedLabels(givers: readonly Giver[], taker: Service): Labels {
  const [giver] = givers;
  if (giver === undefined || givers.length > 1 || routesIn(labelsOf(taker)).length > 0) return {};
  const isInherited = (label: string): boolean =>
    inheritable.some(({ name }) => name === label) && labelsOf(taker)[label] === undefined;
  const labels = Object.entries(labelsOf(giver.service));
  return Object.fromEntries(labels.filter(([label]) => isInherited(label)));
}

function refuseLosses({ service, keys }: Giver, taker: Service, next: Labels): void {
  const before = labelsOf(service);
  const lost = guarded
    .filter(({ name }) => before[name] !== undefined && before[name] !== next[name])
    .map(({ name }) => `${name}=${before[name]}`);
  if (lost.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `route ${keys[0]} would lose ${lost.join(' and ')} of service ${nameOf(service)}: give ` +
      `service ${nameOf(taker)} the same first, or add --force to move the route all the same`,
  );
}

/** The new service would decide who gets in, and many applications answer any path with 200. */
function refuseLogins({ keys }: Giver, services: readonly Service[], taker: Service): void {
  for (const service of services) {
    const { authHost = '', authPath = '' } = optionsOf(service.spec)?.options ?? {};
    const address = `${authHost}${authPath.split('?')[0]}/`;
    const key = keys.find((one) => address.startsWith(`${one}/`));
    if (key === undefined) continue;
    throw new ShoalError(
      'failed_precondition',
      `route ${key} is the login of service ${nameOf(service)}, so service ${nameOf(taker)} would ` +
        'decide who gets in there: add --force if it is a login service',
    );
  }
}

function updateOf(service: Service, labels: Labels): UpdateServiceRequest {
  const { id: serviceId, meta, spec } = service;
  const annotations = Annotations.create({ ...spec?.annotations, labels });
  return UpdateServiceRequest.create({
    serviceId,
    serviceVersion: meta?.version,
    spec: ServiceSpec.create({ ...spec, annotations }),
  });
}

/** `services` are those that the user sees. */
export function planMove(services: readonly Service[], taker: Service, wish: MoveWish): MovePlan {
  const givers = giversOf(services, taker, parseWish(wish));
  const own = labelsOf(taker);
  const byDefault = defaultPortOf(taker.spec ?? ServiceSpec.create());
  const ports = routesIn(own).map((route) => route.port ?? byDefault);
  const port = wish.port || (sharedPort(ports) ?? byDefault);
  const keys = [...new Set(givers.flatMap((giver) => giver.keys))];
  const entries = [...entriesWithout(own, keys), ...keys.map((key) => `${key}:${port}`)];
  const inherited = inheritedLabels(givers, taker);
  const labels = { ...own, ...inherited, [settings.route.name]: entries.join(',') };
  for (const giver of wish.force ? [] : givers) {
    refuseLosses(giver, taker, labels);
    refuseLogins(giver, services, taker);
  }
  const update = updateOf(taker, labels);
  return {
    updates: {
      givers: givers.map((giver) => updateOf(giver.service, labelsAfter(giver))),
      taker: update,
      volumeRights: undefined,
    },
    result: {
      ServiceName: nameOf(taker),
      Port: port,
      Moved: givers.flatMap((giver) =>
        giver.keys.map((Route) => ({ Route, From: nameOf(giver.service) })),
      ),
      CopiedLabels: Object.keys(inherited),
      Warnings: update.spec ? routeWarnings(update.spec) : [],
    },
  };
}

/** The update takes its routes from the other services of its stack. */
export function planTaking(
  services: readonly Service[],
  taker: UpdateServiceRequest,
): MoveRoutesRequest {
  const { annotations } = taker.spec ?? {};
  const keys = routesIn(annotations?.labels ?? {}).map(routeKey);
  const givers = services
    .filter(
      ({ id, spec }) =>
        id !== taker.serviceId && stackOf(spec?.annotations) === stackOf(annotations),
    )
    .filter((service) => routesIn(labelsOf(service)).some((one) => keys.includes(routeKey(one))))
    .map((service) => ({ ...updateOf(service, labelsAfter({ service, keys })), mark: taker.mark }));
  return { givers, taker, volumeRights: undefined };
}
