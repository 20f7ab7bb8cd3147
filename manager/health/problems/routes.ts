/**
 * Judges routes by what their clients get. Pure. It reads the tasks of a service only if something
 * speaks against one of its routes.
 */

import { type Hint, hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { closureOf } from '#manager/traffic/edge/closed-routes';
import { bucketMs, historyMs } from '#manager/traffic/edge/limits';
import { isReady } from '#manager/traffic/edge/readiness';
import type { Period } from '#manager/traffic/edge/route-history';
import {
  certificateProblemId,
  faultsOf,
  rivalErrorOf,
  routeProblemId,
  type TaskFault,
} from '#manager/traffic/edge/route-status';
import { whyRouteWaits } from '#manager/traffic/edge/wait-reasons';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { routeTitle } from '#model/edge/route-titles';
import {
  isRoutedService,
  portFor,
  routesOf,
  routingOf,
  type ServiceRoute,
} from '#model/edge/routes';
import { servicesThatWait } from '#model/edge/waits';
import { isOfKind, problemRecords } from '#model/problems/open';
import { isStandby } from '#model/release/release';
import { isScaledToZero } from '#model/scaling/replicas';
import { BackendFaultKind } from '#proto/gen/shoal';
import { type Problem, ProblemSeverity, type Service } from '#proto/gen/swarm';
import {
  judgeCertificate,
  judgeDashboard,
  judgeLags,
  judgeProxies,
  ofRoute,
  type RouteFacts,
  seeRoutes,
  unreachablePatienceMs,
} from './edge.ts';
import { hasRecovered, lastFailureMs, lastingFailure, returningFailure } from './route-traffic.ts';
import { type StackState, stackStates } from './stacks.ts';
import {
  ids,
  minuteMs,
  ofService,
  outageMs,
  type Symptom,
  symptom,
  taskWords,
  undecided,
  type Verdict,
} from './symptom.ts';
import { isInherited } from './track.ts';
import { isAwaited, suspectedUpdate } from './updates.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** A node has watched the task for several seconds before it reports it. */
const faultPatienceMs = 9_000;
/** A new daemon needs this long to suspect and probe its tasks again. */
const probeAgainMs = 15_000;
/** Failures that are this far apart are different outages. */
const pauseMs = 30_000;

/** What is read once in a round. */
interface Round extends RouteFacts {
  readonly failing: ReadonlySet<string>;
  readonly faults: ReadonlyMap<string, readonly TaskFault[]>;
  readonly rivals: ReturnType<typeof routingOf>['rivals'];
  stateOf(service: Service): StackState;
}

/** What is known of one route. */
interface Past {
  readonly periods: readonly Period[];
  readonly listed: Problem | undefined;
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

/** `beganMs` is the age of the first failure that is known; undefined if the history has none. */
function failureHint(
  round: Round,
  service: Service,
  { periods, listed }: Past,
  beganMs: number | undefined,
): Hint {
  const logs = hint(
    'Read its output',
    'service',
    'logs',
    '--tail',
    '20',
    ofService(service).objectName,
  );
  const hasOtherCause = listed?.rootId && listed.rootId !== ids.tasks(service.id);
  if (beganMs === undefined || hasOtherCause) return logs;
  // The failures may be older than the history.
  const isCut = listed !== undefined && periods.every(({ ageMs }) => ageMs <= beganMs);
  const listedMs = isCut ? round.nowMs - msOfTimestamp(listed.since) : 0;
  const failures = {
    beganMs: Math.max(beganMs, listedMs),
    lastMs: lastFailureMs(periods, true),
    periods,
  };
  return suspectedUpdate(round, service, failures) ?? logs;
}

/** A user has asked for this, so it is a problem only while requests keep coming. */
function idleVerdict(service: Service, periods: readonly Period[]): Verdict | undefined {
  const { objectName: name } = ofService(service);
  if (lastingFailure(periods, 0)?.deadlineMs !== 0) return undefined;
  const cause = `gets requests, but ${name} is scaled to 0`;
  const hints = [hint('Remove the route, or start a replica', 'service', 'scale', `${name}=1`)];
  return { kind: 'route-down', severity: WARNING, cause, hints, deadlineMs: 0 };
}

/** What is wrong with the route at this moment. */
function verdictOn(
  round: Round,
  service: Service,
  route: ServiceRoute,
  past: Past,
): Verdict | undefined {
  const { view, failing } = round;
  const { key } = route;
  const { objectName: name } = ofService(service);
  const down = { kind: 'route-down', severity: CRITICAL, hints: [seeRoutes] } as const;
  if (round.rivals.get(service.id)?.has(key)) return { ...down, cause: rivalErrorOf(route) };
  const closed = closedVerdict(round, service, route);
  if (closed !== undefined) return closed;
  const primaryId = ids.primary(service.id);
  const ownId = failing.has(primaryId) ? primaryId : ids.tasks(service.id);
  const ready = view.task
    .where('service', service.id)
    .filter((task) => isReady(view, task) && !isStandby(service, task))
    .filter((task) => portFor(task, key) !== undefined);
  const { absent, nodeIds, upMs } = round.stateOf(service);
  const traffic = lastingFailure(past.periods, upMs);
  if (ready.length === 0) {
    if (traffic === undefined && isAwaited(view, service, round.nowMs)) return undefined;
    // A sound service has no task for a route that an update is adding.
    const patienceMs = failing.has(ownId) ? undefined : Number.POSITIVE_INFINITY;
    const cause = `no task of ${name} is ready`;
    return { ...down, cause, rootId: ownId, patienceMs, deadlineMs: traffic?.deadlineMs };
  }
  const faults = (round.faults.get(service.id) ?? []).filter(
    ({ task, port }) => ready.includes(task) && portFor(task, key) === port,
  );
  if (traffic === undefined && faults.length === 0) return undefined;
  const rootId = [ownId, ...absent].find((id) => failing.has(id));
  const ofTraffic = traffic && {
    ...traffic,
    severity: CRITICAL,
    hints: [failureHint(round, service, past, traffic.beganMs)],
    rootId,
    suspects: nodeIds,
  };
  // A task that gets no requests any more does not explain the failures of the others.
  const isUnexplained = faults.length < ready.length && traffic?.deadlineMs === 0;
  if (faults.length === 0 || isUnexplained) return ofTraffic;
  const ofFaults = faultVerdict(view, name, faults, ready.length);
  if (faults[0]?.kind === BackendFaultKind.TLS) return ofFaults;
  return { ...ofFaults, rootId: rootId ?? ofFaults.rootId, suspects: nodeIds };
}

/**
 * Failures in bursts are one problem, which ends after its calm. Only a listed problem counts as its
 * root, so that the cause of each burst does not begin and end with that burst.
 */
function burstsVerdict(round: Round, service: Service, past: Past): Verdict | undefined {
  const { periods, listed } = past;
  const found = returningFailure(periods);
  const calmMs = Math.max(found?.calmMs ?? 0, listed?.calmMs ?? 0);
  // A new leader has seen too few bursts to tell them from stray failures.
  const isUnseen = listed !== undefined && isInherited(listed, round);
  const failedMs = Math.min(lastFailureMs(periods, isUnseen), round.leadsForMs);
  if (found === undefined && failedMs >= calmMs) return undefined;
  const { absent, nodeIds } = round.stateOf(service);
  const rootId = [ids.tasks(service.id), ...absent].find(
    (id) => round.failing.has(id) && problemRecords.get(round.view, id) !== undefined,
  );
  const now = lastingFailure(periods, Number.POSITIVE_INFINITY);
  const named = now?.patienceMs === 0 ? now : (found ?? now);
  const { kind = 'route-errors', cause = 'requests have failed in bursts' } = named ?? {};
  return {
    kind,
    cause: now === undefined ? `${cause}; none fails at the moment` : cause,
    isCalm: now === undefined,
    severity: now === undefined ? WARNING : CRITICAL,
    hints: [failureHint(round, service, past, named?.beganMs)],
    rootId,
    // While nothing fails, there is no evidence against a node.
    suspects: now === undefined ? [] : nodeIds,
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
  return [
    { id: listed.id, problem: { ...listed, isCalm: true, severity: WARNING }, patienceMs: 0 },
  ];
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

/** A route that is down or closed in a burst is named as such. A long outage ends without a calm. */
function combined(present: Verdict | undefined, bursts: Verdict | undefined): Verdict | undefined {
  if (present === undefined || bursts === undefined) return present ?? bursts;
  const { kind, cause, deadlineMs } = present;
  if (deadlineMs === 0) return present;
  if (kind === 'route-closed') return { ...present, calmMs: bursts.calmMs ?? 0 };
  if (kind !== 'route-down') return bursts;
  return { ...bursts, kind, cause, hints: present.hints };
}

/** An outage has its own start, although earlier failures have kept the problem listed. */
function withOwnStart(
  { nowMs, leadsForMs }: Round,
  { periods, listed }: Past,
  verdict: Verdict,
): Verdict {
  if (listed === undefined) return verdict;
  const since = (ageMs: number): Verdict => ({ ...verdict, since: timestampOfMs(nowMs - ageMs) });
  if (verdict.kind === 'route-down') return listed.kind === 'route-down' ? verdict : since(0);
  const now = lastingFailure(periods, Number.POSITIVE_INFINITY);
  if (now?.patienceMs !== 0 || now.cause !== verdict.cause) return verdict;
  const earlier = periods.filter(({ ageMs }) => ageMs > now.beganMs);
  const soundSinceMs = Math.min(lastFailureMs(earlier, true), leadsForMs, historyMs);
  const followsPause = soundSinceMs - now.beganMs >= pauseMs;
  const isNewer = nowMs - now.beganMs > msOfTimestamp(listed.since) + 2 * bucketMs;
  return followsPause && isNewer ? since(now.beganMs) : verdict;
}

function judgeRoute(round: Round, service: Service, route: ServiceRoute): Symptom[] {
  const id = routeProblemId(service.id, route.key);
  const listed = problemRecords.get(round.view, id);
  const periods = round.edge.historyOf(service.id, route.key);
  const past = { periods, listed };
  const bursts = burstsVerdict(round, service, past);
  const verdict = isScaledToZero(service)
    ? idleVerdict(service, periods)
    : unlessWaiting(
        round,
        service,
        route,
        combined(verdictOn(round, service, route, past), bursts),
      );
  if (verdict === undefined) return listed ? judgeRecovery(round, service, periods, listed) : [];
  return [symptom(id, ofRoute(service, routeTitle(route.key)), withOwnStart(round, past, verdict))];
}

/** `failing` has the ids of the symptoms of nodes and services. */
export function judgeRoutes(facts: RouteFacts, failing: ReadonlySet<string>): Symptom[] {
  const { view, edge } = facts;
  const { hosts, fallback, rivals } = routingOf(view);
  if (hosts.size === 0 && fallback === undefined) return judgeDashboard(facts);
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
    .filter((one) => isRoutedService(one) && (isSuspect(one) || hasClosedRoute(view, one)));
  return [
    ...services.flatMap((one) =>
      routesOf(one.spec).flatMap((route) => judgeRoute(round, one, route)),
    ),
    ...[...hosts].flatMap(([host, [owner]]) =>
      owner ? judgeCertificate(facts, host, ofRoute(owner, host)) : [],
    ),
    ...judgeDashboard(facts),
    ...judgeProxies(facts),
    ...judgeLags(facts),
  ];
}
