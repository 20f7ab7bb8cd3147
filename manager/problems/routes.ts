/**
 * Judges routes by what their clients get, and by their certificates and proxies. Pure. It reads the
 * tasks of a service only if something speaks against one of its routes.
 */

import { closureOf } from '#manager/edge/closed-routes';
import { isReady } from '#manager/edge/readiness';
import type { Period } from '#manager/edge/route-history';
import {
  certificateProblemId,
  type EdgeObservations,
  edgeNodesOf,
  faultsOf,
  rivalErrorOf,
  routeProblemId,
  type TaskFault,
  unservedText,
} from '#manager/edge/route-status';
import { type Hint, hint } from '#manager/explain/finding';
import type { ReadTx } from '#manager/store/types';
import { BackendFaultKind } from '#proto/gen/shoal';
import {
  type EdgeNodeStatus,
  HostCertificateIssuer,
  NodeStatusState,
  type Problem,
  ProblemSeverity,
  type Service,
} from '#proto/gen/swarm';
import { certificateOf, certificateProblemOf } from '#proto/model/edge/certificates';
import { routeTitle } from '#proto/model/edge/route-titles';
import {
  isRoutedService,
  portFor,
  routesOf,
  routingOf,
  type ServiceRoute,
} from '#proto/model/edge/routes';
import { whyRouteWaits } from '#proto/model/edge/wait-reasons';
import { servicesThatWait } from '#proto/model/edge/waits';
import { isOfKind, problemRecords } from '#proto/model/problems';
import { isStandby } from '#proto/model/release/release';
import { isScaledToZero } from '#proto/model/scaling/replicas';
import { msOfTimestamp, rfc3339 } from '#proto/model/time';
import { hasRecovered, lastFailureMs, lastingFailure, returningFailure } from './route-traffic.ts';
import { type StackState, stackStates } from './stacks.ts';
import {
  ids,
  minuteMs,
  ofNode,
  ofService,
  outageMs,
  type ProblemObject,
  type Symptom,
  symptom,
  taskWords,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';
import { isInherited } from './track.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** A node has watched the task for several seconds before it reports it. */
const faultPatienceMs = 9_000;
/** A new daemon needs this long to suspect and probe its tasks again. */
const probeAgainMs = 15_000;
/** The leader renews a certificate when a third of its life is left. */
const certificateLeftMin = 0.1;
/** Only a person renews a certificate from a secret. */
const secretLeftMsMin = 14 * 24 * 60 * minuteMs;
/** A host that the leader cannot reach is ordered after 10 minutes, which often succeeds. */
const unreachablePatienceMs = 15 * minuteMs;

const seeRoutes = hint('See all routes', 'route', 'ls');

export interface RouteFacts {
  readonly view: ReadTx;
  readonly nowMs: number;
  readonly edge: EdgeObservations;
  /** How long this manager has been the leader. */
  readonly leadsForMs: number;
}

/** What is read once in a round. */
interface Round extends RouteFacts {
  readonly failing: ReadonlySet<string>;
  readonly faults: ReadonlyMap<string, readonly TaskFault[]>;
  readonly rivals: ReturnType<typeof routingOf>['rivals'];
  stateOf(service: Service): StackState;
}

function ofRoute(service: Service, objectName: string): ProblemObject {
  return { ...ofService(service), objectType: 'route', objectName };
}

function faultVerdict(
  view: ReadTx,
  name: string,
  faults: readonly TaskFault[],
  ready: number,
): Verdict {
  const [{ task, kind, port }] = faults as [TaskFault];
  const more = faults.length > 1 ? ` and ${faults.length - 1} more` : '';
  const which = `${taskWords(view, task)}${more}`;
  const isPartial = faults.length < ready;
  const others = isPartial ? '; the other tasks get the requests' : '';
  const common = {
    severity: isPartial ? WARNING : CRITICAL,
    patienceMs: faultPatienceMs,
    deadlineMs: outageMs,
  };
  if (kind === BackendFaultKind.TLS) {
    const cause = `${which}: port ${port} expects HTTPS, but routes send plain HTTP${others}`;
    const hints = [
      hint('Send HTTPS to the tasks', 'service', 'update', '--route-protocol', 'https', name),
    ];
    return { ...common, kind: 'route-errors', cause, hints };
  }
  const cause = `${which}: port ${port} accepts connections, but answers nothing${others}`;
  const help = 'Replace the tasks, and give the service a health check';
  const hints = [hint(help, 'service', 'update', '--force', name)];
  return { ...common, kind: 'route-hangs', cause, hints, rootId: ids.node(task.nodeId) };
}

/** The routes of a service share their options. Those of the fallback come last. */
function hasClosedRoute(view: ReadTx, service: Service): boolean {
  const routes = routesOf(service.spec);
  const samples = new Set([routes[0], routes.at(-1)]);
  return [...samples].some((route) => route && closureOf(view, service, route) !== undefined);
}

function closedVerdict(
  { view }: Round,
  service: Service,
  route: ServiceRoute,
): Verdict | undefined {
  const closure = closureOf(view, service, route);
  if (closure === undefined) return undefined;
  const { cause, help, login } = closure;
  // A planned restart of the login service is an excuse, until the deadline.
  const excuse = login && { rootId: ids.tasks(login.id), deadlineMs: outageMs };
  return { kind: 'route-closed', severity: CRITICAL, cause, hints: [hint(...help)], ...excuse };
}

function readOutput(service: Service): Hint {
  return hint('Read its output', 'service', 'logs', '--tail', '20', ofService(service).objectName);
}

/** What is wrong with the route at this moment. */
function verdictOn(
  round: Round,
  service: Service,
  route: ServiceRoute,
  periods: readonly Period[],
): Verdict | undefined {
  const { view, failing } = round;
  const { key } = route;
  const { objectName: name } = ofService(service);
  const down = { kind: 'route-down', severity: CRITICAL, hints: [seeRoutes] } as const;
  if (round.rivals.get(service.id)?.has(key)) return { ...down, cause: rivalErrorOf(route) };
  const closed = closedVerdict(round, service, route);
  if (closed !== undefined) return closed;
  const ownId = ids.tasks(service.id);
  const ready = view.task
    .where('service', service.id)
    .filter((task) => isReady(view, task) && !isStandby(service, task))
    .filter((task) => portFor(task, key) !== undefined);
  const { causes, upMs } = round.stateOf(service);
  const traffic = lastingFailure(periods, upMs);
  if (ready.length === 0) {
    // A sound service has no task for a route that an update is adding.
    const patienceMs = failing.has(ownId) ? undefined : Number.POSITIVE_INFINITY;
    const cause = `no task of ${name} is ready`;
    return { ...down, cause, rootId: ownId, patienceMs, deadlineMs: traffic?.deadlineMs };
  }
  const faults = (round.faults.get(service.id) ?? []).filter(
    ({ task, port }) => ready.includes(task) && portFor(task, key) === port,
  );
  if (traffic === undefined && faults.length === 0) return undefined;
  const rootId = [ownId, ...causes()].find((id) => failing.has(id));
  const ofTraffic = traffic && {
    ...traffic,
    severity: CRITICAL,
    hints: [readOutput(service)],
    rootId,
  };
  // A task that gets no requests any more does not explain the failures of the others.
  const isUnexplained = faults.length < ready.length && traffic?.deadlineMs === 0;
  if (faults.length === 0 || isUnexplained) return ofTraffic;
  const ofFaults = faultVerdict(view, name, faults, ready.length);
  return rootId === undefined || faults[0]?.kind === BackendFaultKind.TLS
    ? ofFaults
    : { ...ofFaults, rootId };
}

/**
 * Failures in bursts are one problem, which ends after its calm. Only a listed problem counts as its
 * root, so that the cause of each burst does not begin and end with that burst.
 */
function burstsVerdict(
  round: Round,
  service: Service,
  periods: readonly Period[],
  listed: Problem | undefined,
): Verdict | undefined {
  const found = returningFailure(periods);
  const calmMs = Math.max(found?.calmMs ?? 0, listed?.calmMs ?? 0);
  // A new leader has seen too few bursts to tell them from stray failures.
  const isUnseen = listed !== undefined && isInherited(listed, round);
  const failedMs = Math.min(lastFailureMs(periods, isUnseen), round.leadsForMs);
  if (found === undefined && failedMs >= calmMs) return undefined;
  const rootId = [ids.tasks(service.id), ...round.stateOf(service).causes()].find(
    (id) => round.failing.has(id) && problemRecords.get(round.view, id) !== undefined,
  );
  return {
    kind: 'route-errors',
    cause: 'requests have failed in bursts, which may return',
    isCalm: lastingFailure(periods, 0) === undefined,
    ...found,
    severity: CRITICAL,
    hints: [readOutput(service)],
    rootId,
    calmMs,
    deadlineMs: 0,
  };
}

/** A listed problem that no longer shows stays until the requests prove that it is gone. */
function judgeRecovery(
  round: Round,
  service: Service,
  periods: readonly Period[],
  listed: Problem,
): Symptom[] {
  const isOfRequests = isOfKind(listed, 'route-errors', 'route-hangs');
  const unseenMs = isOfRequests && isInherited(listed, round) ? round.leadsForMs : Infinity;
  const failedMs = Math.min(lastFailureMs(periods, true), unseenMs);
  // The failures may go on at a node that does not report.
  const isUnheard = isOfRequests && round.edge.silentNodes().length > 0;
  if (isUnheard) return [undecided(listed.id, probeAgainMs)];
  const { upMs } = round.stateOf(service);
  const quietMs = isOfRequests ? minuteMs : 0;
  if (hasRecovered(periods, { failedMs, upMs, quietMs })) return [];
  return [{ id: listed.id, problem: { ...listed, isCalm: true }, patienceMs: 0 }];
}

/**
 * The fallback serves a route that waits, so no client is affected. Without a known fault, the wait
 * gets the time that a certificate may take.
 */
function unlessWaiting(
  { view, nowMs }: Round,
  service: Service,
  route: ServiceRoute,
  verdict: Verdict | undefined,
): Verdict | undefined {
  const cause = whyRouteWaits(view, route, nowMs);
  if (cause === undefined) return verdict;
  const rootId = certificateProblemId(ofService(service).stack ?? '', route.host);
  const usual = { rootId, patienceMs: unreachablePatienceMs };
  return {
    ...(verdict ?? usual),
    kind: 'route-waits',
    severity: WARNING,
    cause,
    hints: [seeRoutes],
  };
}

function judgeRoute(round: Round, service: Service, route: ServiceRoute): Symptom[] {
  const id = routeProblemId(service.id, route.key);
  const listed = problemRecords.get(round.view, id);
  const periods = round.edge.historyOf(service.id, route.key);
  const present = verdictOn(round, service, route, periods);
  const bursts = burstsVerdict(round, service, periods, listed);
  // A burst that has become an outage is named as such.
  const isOutage = present?.deadlineMs === 0 || present?.kind === 'route-closed';
  const worst = isOutage ? { ...present, calmMs: bursts?.calmMs ?? 0 } : (bursts ?? present);
  const verdict = unlessWaiting(round, service, route, worst);
  if (verdict === undefined) return listed ? judgeRecovery(round, service, periods, listed) : [];
  return [symptom(id, ofRoute(service, routeTitle(route.key)), verdict)];
}

function judgeCertificate({ view, nowMs }: RouteFacts, host: string, owner: Service): Symptom[] {
  const certificate = certificateOf(view, host);
  if (certificate === undefined) return [];
  const { issuer, source, notBefore, notAfter, acme, error } = certificate;
  const isSecret = issuer === HostCertificateIssuer.SECRET;
  const leftMs = msOfTimestamp(notAfter) - nowMs;
  const lifeMs = msOfTimestamp(notAfter) - msOfTimestamp(notBefore);
  const leftMsMin = isSecret ? Math.min(secretLeftMsMin, lifeMs / 3) : certificateLeftMin * lifeMs;
  const endsSoon = leftMs < leftMsMin;
  if (!endsSoon && error === '') return [];
  const expiry = endsSoon && leftMs >= 0 ? `the certificate expires at ${rfc3339(notAfter)}` : '';
  const causes = [expiry, certificateProblemOf(view, host, nowMs)];
  const isUnderWay = !endsSoon && acme?.unreachableAt !== undefined && acme.failures === 0;
  const renew = hint('Store a new certificate', 'secret', 'update', source, 'FILE');
  const object = ofRoute(owner, host);
  return [
    symptom(certificateProblemId(object.stack ?? '', host), object, {
      kind: 'certificate',
      severity: leftMs < 0 ? CRITICAL : WARNING,
      cause: causes.filter((cause) => cause !== '').join(': '),
      hints: [isSecret ? renew : seeRoutes],
      patienceMs: isUnderWay ? unreachablePatienceMs : undefined,
    }),
  ];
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
      rootId: `condition/${nodeId}/edge`,
    }),
  ];
}

function judgeProxies(facts: RouteFacts): Symptom[] {
  const nodes = edgeNodesOf(facts.view, facts.edge);
  if (nodes.length > 0) return nodes.flatMap((node) => judgeProxy(facts, node));
  const verdict: Verdict = {
    kind: 'proxy',
    severity: CRITICAL,
    cause: unservedText,
    hints: [seeRoutes],
  };
  return [symptom('proxy', theSwarm, verdict)];
}

/** `failing` has the ids of the symptoms of nodes and services. */
export function judgeRoutes(facts: RouteFacts, failing: ReadonlySet<string>): Symptom[] {
  const { view, edge } = facts;
  const { hosts, fallback, rivals } = routingOf(view);
  if (hosts.size === 0 && fallback === undefined) return [];
  const faults = faultsOf(view, edge);
  const stateOf = stackStates(view, facts.nowMs);
  const round = { ...facts, failing, faults, rivals, stateOf };
  const listed = problemRecords.all(view).filter(({ objectType }) => objectType === 'route');
  const suspects = new Set([
    ...[...edge.troubledServices(), ...faults.keys(), ...rivals.keys()],
    ...listed.map(({ serviceId }) => serviceId),
    ...servicesThatWait(view).map(({ id }) => id),
  ]);
  const isSuspect = ({ id }: Service): boolean =>
    suspects.has(id) || (failing.size > 0 && failing.has(ids.tasks(id)));
  const services = view.service
    .all()
    .filter((one) => isRoutedService(one) && !isScaledToZero(one))
    .filter((one) => isSuspect(one) || hasClosedRoute(view, one));
  return [
    ...services.flatMap((one) =>
      routesOf(one.spec).flatMap((route) => judgeRoute(round, one, route)),
    ),
    ...[...hosts].flatMap(([host, [owner]]) => (owner ? judgeCertificate(facts, host, owner) : [])),
    ...judgeProxies(facts),
  ];
}
