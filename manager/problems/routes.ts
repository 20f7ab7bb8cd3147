/** Judges routes by what their clients get, and by their certificates and proxies. Pure. */
import { type EdgeObservations, listRoutes } from '#manager/edge/route-status';
import { hint } from '#manager/explain/finding';
import type { ReadTx } from '#manager/store/types';
import {
  type EdgeNodeStatus,
  HostCertificateIssuer,
  NodeStatusState,
  ProblemSeverity,
  type RouteStatus,
} from '#proto/gen/swarm';
import { certificateOf, certificateProblemOf } from '#proto/model/edge/certificates';
import { endedOf, sumOf, type TrafficCounts } from '#proto/model/edge/traffic-counts';
import { desiredReplicas } from '#proto/model/scaling/replicas';
import { msOfTimestamp, rfc3339 } from '#proto/model/time';
import {
  ids,
  minuteMs,
  ofNode,
  type ProblemObject,
  type Symptom,
  symptom,
  undecided,
  type Verdict,
} from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** Single failures of a quiet route are no problem. */
const failuresMin = 5;
const errorShareMax = 0.05;
/** Visitors also leave pages that are only a little slow. */
const abandonedShareMax = 0.2;
/** Failures that have stopped for this long begin no problem, although they are in the last minute. */
const stillFailsMs = 10_000;
/** The leader renews a certificate when a third of its life is left. */
const certificateLeftMin = 0.1;
/** Only a person renews a certificate from a secret. */
const secretLeftMsMin = 14 * 24 * 60 * minuteMs;

export interface RouteFacts {
  readonly view: ReadTx;
  readonly nowMs: number;
  readonly edge: EdgeObservations;
}

function keyOf({ host, path }: RouteStatus): string {
  return `${host}${path}`;
}

function ofRoute(route: RouteStatus, objectName = keyOf(route)): ProblemObject {
  return { objectType: 'route', objectName, serviceId: route.serviceId, stack: route.stack };
}

function countsOf({ edge }: RouteFacts, route: RouteStatus, periodMs?: number): TrafficCounts {
  const { totals } = edge.recentOf(route.serviceId, periodMs);
  return sumOf(totals.filter((total) => total.route === keyOf(route)));
}

function trafficVerdict(route: RouteStatus, counts: TrafficCounts): Verdict | undefined {
  const ended = endedOf(counts);
  const hints = [hint('Read its output', 'service', 'logs', '--tail', '20', route.serviceName)];
  const verdict = (kind: string, failures: number, what: string): Verdict => {
    const share = Math.min(1, failures / ended);
    const cause = `${Math.round(100 * share)}% of the requests of the last minute ${what}`;
    return { kind, severity: CRITICAL, cause, hints };
  };
  const { errors, abandoned } = counts;
  if (errors >= failuresMin && errors > errorShareMax * ended) {
    return verdict('route-errors', errors, 'failed, or got a status of 500 or more');
  }
  if (abandoned < failuresMin || abandoned <= abandonedShareMax * ended) return undefined;
  return verdict('route-hangs', abandoned, 'got no answer before their clients gave up');
}

function judgeRoute(
  facts: RouteFacts,
  route: RouteStatus,
  failing: ReadonlySet<string>,
): Symptom[] {
  const id = `route/${route.serviceId}/${keyOf(route)}`;
  const rootId = ids.tasks(route.serviceId);
  if (route.desiredBackends === 0) return [];
  if (route.readyBackends === 0) {
    const isRival = route.error.startsWith('not served');
    // A replica that starts or restarts as planned is no problem of its routes.
    if (!isRival && !failing.has(rootId)) return [undecided(id)];
    const cause = isRival ? route.error : `no task of ${route.serviceName} is ready`;
    const hints = [hint('See all routes', 'route', 'ls')];
    const verdict = { kind: 'route-down', severity: CRITICAL, cause, hints, rootId };
    return [symptom(id, ofRoute(route), verdict)];
  }
  const verdict = trafficVerdict(route, countsOf(facts, route));
  if (verdict === undefined) return [];
  const { errors, abandoned } = countsOf(facts, route, stillFailsMs);
  if (errors + abandoned === 0) return [undecided(id)];
  return [symptom(id, ofRoute(route), { ...verdict, rootId })];
}

function judgeCertificate({ view, nowMs }: RouteFacts, route: RouteStatus): Symptom[] {
  const certificate = certificateOf(view, route.host);
  if (certificate === undefined) return [];
  const { issuer, source, notBefore, notAfter } = certificate;
  const isSecret = issuer === HostCertificateIssuer.SECRET;
  const leftMs = msOfTimestamp(notAfter) - nowMs;
  const lifeMs = msOfTimestamp(notAfter) - msOfTimestamp(notBefore);
  const leftMsMin = isSecret ? Math.min(secretLeftMsMin, lifeMs / 3) : certificateLeftMin * lifeMs;
  const expiry = leftMs < leftMsMin ? `the certificate expires at ${rfc3339(notAfter)}` : '';
  const cause = certificateProblemOf(view, route.host, nowMs) || expiry;
  if (cause === '') return [];
  const help = isSecret
    ? hint('Store a new certificate', 'secret', 'update', source, 'FILE')
    : hint('See all routes', 'route', 'ls');
  const verdict = { kind: 'certificate', severity: leftMs < 0 ? CRITICAL : WARNING, cause };
  const id = `certificate/${route.stack}/${route.host}`;
  return [symptom(id, ofRoute(route, route.host), { ...verdict, hints: [help] })];
}

function judgeProxy({ view, edge }: RouteFacts, { nodeId, problem }: EdgeNodeStatus): Symptom[] {
  const id = `proxy/${nodeId}`;
  const node = view.node.get(nodeId);
  if (node?.status?.state !== NodeStatusState.READY) return [undecided(id)];
  if (problem === '') return edge.statusOf(nodeId) === undefined ? [undecided(id)] : [];
  return [
    symptom(id, ofNode(node), {
      kind: 'proxy',
      severity: edge.statusOf(nodeId)?.isFailing === false ? WARNING : CRITICAL,
      cause: `does not serve all routes: ${problem}`,
      hints: [hint('On that node, run', 'doctor')],
    }),
  ];
}

/** `failing` has the ids of the symptoms of services. */
export function judgeRoutes(facts: RouteFacts, failing: ReadonlySet<string>): Symptom[] {
  const { view, nowMs, edge: observed } = facts;
  const { routes, nodes } = listRoutes({
    ...{ view, nowMs, observed },
    desiredTasks: (service) => {
      if (service.isHeld) return 0;
      return service.spec?.replicated === undefined ? 1 : desiredReplicas(service);
    },
  });
  if (routes.length === 0) return [];
  const hosts = new Map(routes.map((route) => [`${route.stack}/${route.host}`, route]));
  return [
    ...routes.flatMap((route) => judgeRoute(facts, route, failing)),
    ...[...hosts.values()].flatMap((route) => judgeCertificate(facts, route)),
    ...nodes.flatMap((node) => judgeProxy(facts, node)),
  ];
}
