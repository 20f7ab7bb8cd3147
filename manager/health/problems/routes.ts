/**
 * Judges routes by what their clients get. Pure. It reads the tasks of a service only if something
 * speaks against one of its routes.
 */

import { type Hint, hint } from '#manager/health/explain/finding';
import { isOfLastDeployment } from '#manager/state/history/deployments';
import type { ReadTx } from '#manager/state/store/types';
import { closureOf } from '#manager/traffic/edge/closed-routes';
import { bucketMs } from '#manager/traffic/edge/limits';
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
import { msOfTimestamp } from '#model/base/time';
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
import {
  type Problem,
  ProblemSeverity,
  type Service,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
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
import { isAway } from './nodes.ts';
import { hasRecovered, lastFailureMs, lastingFailure, returningFailure } from './route-traffic.ts';
import { undoHint } from './services.ts';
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

const { WARNING, CRITICAL } = ProblemSeverity;

/** A node has watched the task for several seconds before it reports it. */
const faultPatienceMs = 9_000;
/** A new daemon needs this long to suspect and probe its tasks again. */
const probeAgainMs = 15_000;
/** Long enough for a person on call to read the alert and ask for the status. */
const recentUpdateMs = 15 * minuteMs;

/** What is read once in a round. */
interface Round extends RouteFacts {
  readonly failing: ReadonlySet<string>;
  readonly faults: ReadonlyMap<string, readonly TaskFault[]>;
  readonly rivals: ReturnType<typeof routingOf>['rivals'];
  stateOf(service: Service): StackState;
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

/**
 * A change that is under way or has just ended is the likeliest cause of failures since then, unless
 * a node is lost. Failures that end with an update come from its stops, and are reported late.
 */
function failureHint({ view, nowMs }: Round, service: Service, periods: readonly Period[]): Hint {
  const { objectName: name, stack = '' } = ofService(service);
  const { state, completedAt } = service.updateStatus ?? {};
  const ageMs = nowMs - msOfTimestamp(completedAt);
  if (
    state === UpdateStatusUpdateState.COMPLETED &&
    ageMs < recentUpdateMs &&
    lastFailureMs(periods, true) <= ageMs - bucketMs &&
    !view.node.all().some(isAway)
  ) {
    const text = 'It was updated recently. Read its logs, and if the update is the cause, undo it';
    return isOfLastDeployment(view, service)
      ? hint(text, 'stack', 'rollback', stack)
      : hint(text, 'service', 'rollback', name);
  }
  return undoHint(service) ?? hint('Read its output', 'service', 'logs', '--tail', '20', name);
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
  periods: readonly Period[],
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
  const rootId = [ownId, ...absent].find((id) => failing.has(id));
  const ofTraffic = traffic && {
    ...traffic,
    severity: CRITICAL,
    hints: [failureHint(round, service, periods)],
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
  const { absent, nodeIds } = round.stateOf(service);
  const rootId = [ids.tasks(service.id), ...absent].find(
    (id) => round.failing.has(id) && problemRecords.get(round.view, id) !== undefined,
  );
  const now = lastingFailure(periods, Number.POSITIVE_INFINITY);
  const { kind = 'route-errors', cause = 'requests have failed in bursts' } =
    now?.patienceMs === 0 ? now : (found ?? now ?? {});
  return {
    kind,
    cause: now === undefined ? `${cause}; none fails at the moment` : cause,
    isCalm: now === undefined,
    severity: CRITICAL,
    hints: [failureHint(round, service, periods)],
    rootId,
    suspects: nodeIds,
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

/** A route that is down or closed in a burst is named as such. */
function combined(present: Verdict | undefined, bursts: Verdict | undefined): Verdict | undefined {
  if (present === undefined || bursts === undefined) return present ?? bursts;
  const { kind, cause, deadlineMs } = present;
  if (deadlineMs === 0 || kind === 'route-closed')
    return { ...present, calmMs: bursts.calmMs ?? 0 };
  return kind === 'route-down' ? { ...bursts, kind, cause } : bursts;
}

function judgeRoute(round: Round, service: Service, route: ServiceRoute): Symptom[] {
  const id = routeProblemId(service.id, route.key);
  const listed = problemRecords.get(round.view, id);
  const periods = round.edge.historyOf(service.id, route.key);
  const bursts = burstsVerdict(round, service, periods, listed);
  const verdict = isScaledToZero(service)
    ? idleVerdict(service, periods)
    : unlessWaiting(
        round,
        service,
        route,
        combined(verdictOn(round, service, route, periods), bursts),
      );
  if (verdict === undefined) return listed ? judgeRecovery(round, service, periods, listed) : [];
  return [symptom(id, ofRoute(service, routeTitle(route.key)), verdict)];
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
