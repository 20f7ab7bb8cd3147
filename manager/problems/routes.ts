/**
 * Judges routes by what their clients get, and by their certificates and proxies. Pure. It reads the
 * tasks of a service only if something speaks against one of its routes.
 */

import { groupBy } from '#lib/collections';
import { closureOf } from '#manager/edge/closed-routes';
import { isReady } from '#manager/edge/readiness';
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
import type { RouteHistory } from '#manager/edge/traffic';
import { hint } from '#manager/explain/finding';
import { hasEnded, isActive, reportedAtMs } from '#manager/orchestrator/task';
import type { ReadTx } from '#manager/store/types';
import { BackendFaultKind } from '#proto/gen/shoal';
import {
  type EdgeNodeStatus,
  HostCertificateIssuer,
  NodeStatusState,
  ProblemSeverity,
  type Service,
  type Task,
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
import { problemRecords } from '#proto/model/problems';
import { isStandby } from '#proto/model/release/release';
import { isJob } from '#proto/model/revision/iteration';
import { desiredReplicas } from '#proto/model/scaling/replicas';
import { msOfTimestamp, rfc3339 } from '#proto/model/time';
import { judgeTraffic } from './route-traffic.ts';
import {
  ids,
  minuteMs,
  ofNode,
  ofService,
  type ProblemObject,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** A node has watched the task for several seconds before it reports it. */
const faultPatienceMs = 9_000;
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
}

/** An application fails while its database is away, and is not at fault if that is planned. */
interface StackState {
  /** The symptom ids of the services that should have a ready task, and have none. */
  readonly absent: readonly string[];
  /** How long each of the others has had one. */
  readonly upMs: number;
}

/** What is read once in a round. */
interface Round extends RouteFacts {
  readonly failing: ReadonlySet<string>;
  readonly faults: ReadonlyMap<string, readonly TaskFault[]>;
  readonly histories: ReadonlyMap<string, readonly RouteHistory[]>;
  readonly rivals: ReturnType<typeof routingOf>['rivals'];
  stateOf(stack: string): StackState;
}

function ofRoute(service: Service, objectName: string): ProblemObject {
  return { ...ofService(service), objectType: 'route', objectName };
}

function stackStateOf(
  { view, nowMs }: RouteFacts,
  services: readonly Service[],
  failing: ReadonlySet<string>,
): StackState {
  const starts = (task: Task): boolean => isActive(task) && !hasEnded(task);
  const absent: string[] = [];
  let upMs = Number.POSITIVE_INFINITY;
  for (const { id } of services.filter(({ spec }) => !isJob(spec))) {
    const tasks = view.task.where('service', id);
    const ages = tasks.flatMap((task) => (isReady(view, task) ? nowMs - reportedAtMs(task) : []));
    const ageMs = Math.max(...ages);
    if (ageMs >= 0) upMs = Math.min(upMs, ageMs);
    const isMissed = ages.length === 0 && (failing.has(ids.tasks(id)) || tasks.some(starts));
    if (isMissed) absent.push(ids.tasks(id));
  }
  return { absent, upMs };
}

/** Reads each stack once, and only on demand. The services outside stacks are unrelated. */
function stackStates(facts: RouteFacts, failing: ReadonlySet<string>): Round['stateOf'] {
  let stacks: ReadonlyMap<string | undefined, readonly Service[]> | undefined;
  const states = new Map([['', stackStateOf(facts, [], failing)]]);
  return (stack) => {
    stacks ??= groupBy(facts.view.service.all(), (service) => ofService(service).stack);
    const state = states.get(stack) ?? stackStateOf(facts, stacks.get(stack) ?? [], failing);
    states.set(stack, state);
    return state;
  };
}

function faultVerdict(name: string, faults: readonly TaskFault[], ready: number): Verdict {
  const [{ task, kind, port, hostname }] = faults as [TaskFault];
  const more = faults.length > 1 ? ` and ${faults.length - 1} more` : '';
  const which = `task ${name}.${task.slot || task.nodeId} on ${hostname}${more}`;
  const isPartial = faults.length < ready;
  const others = isPartial ? '; the other tasks get the requests' : '';
  const common = { severity: isPartial ? WARNING : CRITICAL, patienceMs: faultPatienceMs };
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

function isScaledToZero(service: Service): boolean {
  return service.spec?.replicated !== undefined && desiredReplicas(service) === 0;
}

/** The routes of a service share their options. Those of the fallback come last. */
function hasClosedRoute(view: ReadTx, service: Service): boolean {
  const routes = routesOf(service.spec);
  const samples = new Set([routes[0], routes.at(-1)]);
  return [...samples].some((route) => route && closureOf(view, service, route) !== undefined);
}

function closedVerdict(
  { view, failing }: Round,
  service: Service,
  route: ServiceRoute,
): Verdict | 'undecided' | undefined {
  const closure = closureOf(view, service, route);
  if (closure === undefined) return undefined;
  const { cause, help, login } = closure;
  const verdict = { kind: 'route-closed', severity: CRITICAL, cause, hints: [hint(...help)] };
  if (login === undefined || isScaledToZero(login)) return verdict;
  const rootId = ids.tasks(login.id);
  // A planned start or restart of the login service does not count.
  return failing.has(rootId) ? { ...verdict, rootId } : 'undecided';
}

function verdictOn(
  round: Round,
  service: Service,
  route: ServiceRoute,
): Verdict | 'undecided' | undefined {
  const { view, failing } = round;
  const { key } = route;
  const { objectName: name, stack = '' } = ofService(service);
  const down = { kind: 'route-down', severity: CRITICAL, hints: [seeRoutes] };
  if (round.rivals.get(service.id)?.has(key)) return { ...down, cause: rivalErrorOf(route) };
  const closed = closedVerdict(round, service, route);
  if (closed !== undefined) return closed;
  const rootId = ids.tasks(service.id);
  const ready = view.task
    .where('service', service.id)
    .filter((task) => isReady(view, task) && !isStandby(service, task))
    .filter((task) => portFor(task, key) !== undefined);
  if (ready.length === 0) {
    // A planned start or restart of a replica does not count against its routes.
    if (!failing.has(rootId)) return 'undecided';
    return { ...down, cause: `no task of ${name} is ready`, rootId };
  }
  const faults = (round.faults.get(service.id) ?? []).filter(
    ({ task, port }) => ready.includes(task) && portFor(task, key) === port,
  );
  const history = round.histories.get(service.id)?.find(({ route }) => route === key);
  const { absent, upMs } = round.stateOf(stack);
  const traffic = history && judgeTraffic(history, upMs);
  if (traffic === undefined && faults.length === 0) return undefined;
  if (faults[0]?.kind === BackendFaultKind.TLS) return faultVerdict(name, faults, ready.length);
  const failed = [rootId, ...absent].find((id) => failing.has(id));
  if (failed === undefined && absent.length > 0) return 'undecided';
  if (traffic === undefined || faults.length > 0) {
    return { ...faultVerdict(name, faults, ready.length), ...(failed && { rootId: failed }) };
  }
  const hints = [hint('Read its output', 'service', 'logs', '--tail', '20', name)];
  return { ...traffic, severity: CRITICAL, hints, rootId: failed };
}

/**
 * The fallback serves a route that waits, so no client is affected. Without a known fault, the wait
 * gets the time that a certificate may take.
 */
function unlessWaiting(
  { view, nowMs }: Round,
  service: Service,
  route: ServiceRoute,
  verdict: Verdict | 'undecided' | undefined,
): Verdict | 'undecided' | undefined {
  const cause = whyRouteWaits(view, route, nowMs);
  if (cause === undefined || verdict === 'undecided') return verdict;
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

function judgeService(round: Round, service: Service): Symptom[] {
  if (isScaledToZero(service)) return [];
  return routesOf(service.spec).flatMap((route) => {
    const id = routeProblemId(service.id, route.key);
    const verdict = unlessWaiting(round, service, route, verdictOn(round, service, route));
    if (verdict === 'undecided') return undecided(id);
    return verdict === undefined
      ? []
      : symptom(id, ofRoute(service, routeTitle(route.key)), verdict);
  });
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
  const verdict = { kind: 'proxy', severity: CRITICAL, cause: unservedText, hints: [seeRoutes] };
  return [symptom('proxy', theSwarm, verdict)];
}

/** `failing` has the ids of the symptoms of services. */
export function judgeRoutes(facts: RouteFacts, failing: ReadonlySet<string>): Symptom[] {
  const { view, edge } = facts;
  const { hosts, fallback, rivals } = routingOf(view);
  if (hosts.size === 0 && fallback === undefined) return [];
  const histories = groupBy(edge.troubledRoutes(), ({ serviceId }) => serviceId);
  const faults = faultsOf(view, edge);
  const stateOf = stackStates(facts, failing);
  const round = { ...facts, failing, faults, histories, rivals, stateOf };
  const listed = problemRecords.all(view).filter(({ objectType }) => objectType === 'route');
  const suspects = new Set([
    ...[...histories.keys(), ...faults.keys(), ...rivals.keys()],
    ...listed.map(({ serviceId }) => serviceId),
    ...servicesThatWait(view).map(({ id }) => id),
  ]);
  const isSuspect = ({ id }: Service): boolean =>
    suspects.has(id) || (failing.size > 0 && failing.has(ids.tasks(id)));
  const services = view.service
    .all()
    .filter((one) => isRoutedService(one) && (isSuspect(one) || hasClosedRoute(view, one)));
  return [
    ...services.flatMap((service) => judgeService(round, service)),
    ...[...hosts].flatMap(([host, [owner]]) => (owner ? judgeCertificate(facts, host, owner) : [])),
    ...judgeProxies(facts),
  ];
}
