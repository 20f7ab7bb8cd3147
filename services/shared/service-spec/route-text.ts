/** Describes routes in words, for the command line and the dashboard. */
import { fallbackHosts, isFallback } from '#model/edge/fallback';
import { routeTitle } from '#model/edge/route-titles';
import { routeLabel } from '#model/settings/types/route';
import type { EdgeNodeJson, RouteJson, RouteTrafficJson } from '#services/shared/api-types/edge';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

export function routesText({ Labels }: ServiceSpecJson): string {
  return Labels?.[routeLabel] ?? '';
}

/** The nodes that are named for one problem. */
const nodesMax = 4;

/** `HOST`, `HOST/PATH`, or words for the fallback. */
export function routeName({ Host, Path }: Pick<RouteJson, 'Host' | 'Path'>): string {
  return routeTitle(Host + Path);
}

export function isFallbackRoute({ Host }: RouteJson): boolean {
  return isFallback({ host: Host });
}

/** Whether the fallback still serves it. */
export function isWaiting(route: RouteJson): boolean {
  return route.Waiting === true;
}

export function optionsText(route: RouteJson): string {
  return isFallbackRoute(route) ? 'gets all other hosts' : (route.Options ?? []).join(', ');
}

/** `swarm`, `acme (HOST)`, `secret (NAME)` or `none`. The fallback has `its own`. */
export function issuerText({ Host, Certificate }: RouteJson): string {
  if (Certificate === undefined) return Host === fallbackHosts.https ? 'its own' : 'none';
  const { Issuer, Source } = Certificate;
  return Source === undefined ? Issuer : `${Issuer} (${Source})`;
}

export type TrafficSum = Omit<RouteTrafficJson, 'Revision' | 'Canary'>;

export function totalTraffic({ Traffic }: Pick<RouteJson, 'Traffic'>): TrafficSum {
  const sum = (value: (part: RouteTrafficJson) => number): number =>
    Traffic.reduce((total, part) => total + value(part), 0);
  const requests = sum(({ RequestsPerSecond }) => RequestsPerSecond);
  const latencyMs = sum((part) => part.MeanLatencyMs * part.RequestsPerSecond);
  return {
    RequestsPerSecond: requests,
    ErrorsPerSecond: sum(({ ErrorsPerSecond }) => ErrorsPerSecond),
    MeanLatencyMs: requests === 0 ? 0 : latencyMs / requests,
  };
}

export function rateText(perSecond: number): string {
  return String(perSecond < 10 ? Number(perSecond.toPrecision(2)) : Math.round(perSecond));
}

/** One sentence for each problem, with the nodes that have it. */
export function nodeProblems(nodes: readonly EdgeNodeJson[]): string[] {
  const problems = new Set(nodes.flatMap(({ Problem }) => Problem ?? []));
  return [...problems].map((problem) => {
    const names = nodes
      .filter(({ Problem }) => Problem === problem)
      .map(({ Hostname, ID }) => Hostname || ID);
    const more = names.length > nodesMax ? ` and ${names.length - nodesMax} more` : '';
    const noun = names.length === 1 ? 'node' : 'nodes';
    return `${noun} ${names.slice(0, nodesMax).join(', ')}${more}: ${problem}`;
  });
}
