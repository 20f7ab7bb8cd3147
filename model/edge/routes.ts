/** The routes of a service, and which of them the edge serves. */
import { PortConfigProtocol, type Service, type ServiceSpec, type Task } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { compareCreation } from '../base/creation-order.ts';
import { forStored, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { defaultPortAmong, routeKey } from '../settings/types/route.ts';
import { fallbackHosts, isFallback } from './fallback.ts';
import { HostClaims, type Rival } from './host-claims.ts';
import { frontsOf } from './upstreams.ts';

export interface ServiceRoute {
  /** In lower case and ASCII. It may begin with `*.`, or be one of `fallbackHosts`. */
  readonly host: string;
  /** Empty for the whole host; otherwise with a slash at the start and none at the end. */
  readonly path: string;
  /** `HOST` or `HOST/PATH`. */
  readonly key: string;
  /** Where the tasks listen. */
  readonly port: number;
  readonly isH2c: boolean;
  readonly allowsHttp: boolean;
  readonly mayRepeat: boolean;
}

export interface ServicesView {
  readonly service: { all(): readonly Service[] };
}

export const httpPort = 80;
export const httpsPort = 443;

const noRoutes: readonly ServiceRoute[] = [];

const storedRoutes = forStored((spec: ServiceSpec): readonly ServiceRoute[] => {
  const labels = spec.annotations?.labels;
  const routes = new Map<string, ServiceRoute>();
  for (const { host, path, port = defaultPortOf(spec) } of readStored(labels, settings.route)) {
    const key = routeKey({ host, path });
    const isH2c = readStored(labels, settings.routeProtocol) === 'h2c';
    const allowsHttp = readStored(labels, settings.routeHttp) === 'serve';
    const mayRepeat = readStored(labels, settings.routeRepeat) === 'safe';
    if (!routes.has(key)) routes.set(key, { host, path, key, port, isH2c, allowsHttp, mayRepeat });
  }
  const fallback = readStored(labels, settings.routeFallback);
  for (const scheme of ['http', 'https'] as const) {
    if (fallback === undefined) break;
    const [host, port] = [fallbackHosts[scheme], fallback[scheme]];
    routes.set(host, {
      host,
      path: '',
      key: host,
      port,
      isH2c: false,
      allowsHttp: true,
      mayRepeat: false,
    });
  }
  return [...routes.values()];
});

/** The routes that the spec asks for. Invalid ones, which older managers store, are left out. */
export function routesOf(spec: ServiceSpec | undefined): readonly ServiceRoute[] {
  const labels = spec?.annotations?.labels;
  const label = labels?.[settings.route.name] ?? labels?.[settings.routeFallback.name];
  if (label === undefined) return noRoutes;
  if ((spec?.replicatedJob ?? spec?.globalJob) !== undefined) return noRoutes;
  return storedRoutes(spec) ?? noRoutes;
}

export function hasRoutes(spec: ServiceSpec | undefined): boolean {
  return routesOf(spec).length > 0;
}

export function defaultPortOf({ endpoint }: ServiceSpec): number {
  const tcp = (endpoint?.ports ?? []).filter(({ protocol }) => protocol === PortConfigProtocol.TCP);
  return defaultPortAmong(tcp.map(({ targetPort }) => targetPort));
}

/** The name of the secret with the certificate for the hosts of the service. */
export function certificateSecretOf(spec: ServiceSpec | undefined): string | undefined {
  if (!hasRoutes(spec)) return undefined;
  return readStored(spec?.annotations?.labels, settings.routeCertificate) || undefined;
}

/** How long a task that is to stop may finish its requests; 0 for the default. */
export function drainMsOf(spec: ServiceSpec | undefined): number {
  const labels = spec?.annotations?.labels;
  if (labels?.[settings.routeDrain.name] === undefined || !hasRoutes(spec)) return 0;
  return Math.round(readStored(labels, settings.routeDrain));
}

/** Whether a label says that all routed services on its networks need the service. */
export function isMarkedDatabase({ spec }: Pick<Service, 'spec'>): boolean {
  return readStored(spec?.annotations?.labels, settings.holdRoutes) === 'true';
}

/** Whether the routes of other services are held while planned work stops this one. */
export function holdsRoutes(service: Pick<Service, 'spec' | 'upstream'>): boolean {
  return frontsOf(service.upstream).length > 0 || isMarkedDatabase(service);
}

/** The `Task.route_ports` for a task of the spec. */
export function routePortsOf(spec: ServiceSpec | undefined): Record<string, number> {
  return Object.fromEntries(routesOf(spec).map(({ key, port }) => [key, port]));
}

/** Also safe for a host such as `constructor`, which every object has as a property. */
export function portFor({ routePorts }: Pick<Task, 'routePorts'>, key: string): number | undefined {
  return Object.hasOwn(routePorts, key) ? routePorts[key] : undefined;
}

export function isRouted({ routePorts }: Pick<Task, 'routePorts'>): boolean {
  return Object.keys(routePorts).length > 0;
}

/** A service that a takeover holds still runs in Docker, so its routes are not served yet. */
export function isRoutedService({ spec, runsInDocker }: Service): boolean {
  return !runsInDocker && hasRoutes(spec);
}

export interface Routing {
  /** By host: the services that serve it, oldest first. */
  readonly hosts: ReadonlyMap<string, readonly Service[]>;
  /** The service that gets all other hosts. */
  readonly fallback: Service | undefined;
  /** By service id and route key: the older service because of which a route is not served. */
  readonly rivals: ReadonlyMap<string, ReadonlyMap<string, Rival>>;
}

const noRouting: Routing = { hosts: new Map(), fallback: undefined, rivals: new Map() };

/** By the first routed service: the last result, and the services that it was made from. */
const routings = new WeakMap<Service, { services: readonly Service[]; routing: Routing }>();

function routingAmong(services: readonly Service[]): Routing {
  const claims = new HostClaims();
  const hosts = new Map<string, Service[]>();
  const rivals = new Map<string, Map<string, Rival>>();
  let fallback: Service | undefined;
  for (const service of services.toSorted(compareCreation)) {
    const stack = stackOf(service.spec?.annotations);
    for (const route of routesOf(service.spec)) {
      const rival = claims.rivalOf(stack, route);
      if (rival !== undefined) {
        rivals.set(service.id, (rivals.get(service.id) ?? new Map()).set(route.key, rival));
        continue;
      }
      claims.add(service, route);
      const sharing = hosts.get(route.host) ?? [];
      if (isFallback(route)) fallback = service;
      else if (sharing.at(-1) !== service) hosts.set(route.host, [...sharing, service]);
    }
  }
  return { hosts, fallback, rivals };
}

/**
 * The control API refuses routes that conflict. A takeover or an older manager may have stored such
 * routes all the same; the older service then keeps its route.
 */
export function routingOf(view: ServicesView): Routing {
  const services = view.service.all().filter(isRoutedService);
  const [first] = services;
  if (first === undefined) return noRouting;
  const last = routings.get(first);
  const isKnown =
    last?.services.length === services.length &&
    last.services.every((service, at) => service === services[at]);
  if (isKnown) return last.routing;
  const routing = routingAmong(services);
  routings.set(first, { services, routing });
  return routing;
}

/** By host: the services that serve it, oldest first. */
export function routedHosts(view: ServicesView): ReadonlyMap<string, readonly Service[]> {
  return routingOf(view).hosts;
}

/** The routes of the service that the edge serves. */
export function servedRoutesOf(view: ServicesView, service: Service): readonly ServiceRoute[] {
  if (!isRoutedService(service)) return noRoutes;
  const rivals = routingOf(view).rivals.get(service.id);
  return routesOf(service.spec).filter(({ key }) => !rivals?.has(key));
}
