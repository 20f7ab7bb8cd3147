/** Lists the routes with their backends, certificates and traffic, and names their problems. Pure. */

import type { TrafficSource } from '#manager/model/traffic';
import { versionOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { holdOf } from '#manager/tasks/orchestrator/holds/holds';
import { stackOf } from '#model/access/roles';
import { hasFailed, isActive, observedState, taskStateText } from '#model/base/task-state';
import { certificateProblemOf, certificateStatusOf } from '#model/edge/certificates';
import { isFallback } from '#model/edge/fallback';
import { lagText } from '#model/edge/lag-text';
import { optionNamesIn } from '#model/edge/option-labels';
import { portFor, routesOf, routingOf, type ServiceRoute } from '#model/edge/routes';
import { hostnameOf, isDown } from '#model/node/basics';
import { isOfKind, problemRecords } from '#model/problems/open';
import { canaryCount, isSideBySide, isStandby } from '#model/release/release';
import { settings } from '#model/settings/table';
import type { BackendFault } from '#proto/gen/shoal';
import {
  type EdgeNodeStatus,
  type ExpiredHold,
  type ListRoutesResponse,
  type Node,
  RouteStatus,
  type RouteTraffic,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { closureOf } from './closed-routes.ts';
import type { NodeEdgeStatus } from './node-link.ts';
import type { Lag } from './protections/keeper.ts';
import { listed } from './publication.ts';
import { isReady, servingNodes } from './readiness.ts';
import type { Period } from './route-history.ts';
import { whyRouteWaits } from './wait-reasons.ts';

/** What only the leader knows. */
export interface EdgeObservations extends Pick<TrafficSource, 'recentOf' | 'silentNodes'> {
  /** Undefined while the node does not report. */
  statusOf(nodeId: string): NodeEdgeStatus | undefined;
  lags(): readonly Lag[];
  troubledServices(): readonly string[];
  historyOf(serviceId: string, route: string): readonly Period[];
  expiredHoldOf(serviceId: string): ExpiredHold | undefined;
}

export interface RouteListInput {
  readonly view: ReadTx;
  readonly nowMs: number;
  /** Undefined on a manager that does not lead. */
  readonly observed: EdgeObservations | undefined;
  desiredTasks(service: Service): number;
}

export const unservedText = `no node serves routes: none with shoald meets ${settings.edgeConstraint.name}`;

export function rivalErrorOf(route: ServiceRoute): string {
  return `not served: an older service ${isFallback(route) ? 'is the fallback' : 'has this host'}`;
}

export function routeProblemId(serviceId: string, key: string): string {
  return `route/${serviceId}/${key}`;
}

export function certificateProblemId(stack: string, host: string): string {
  return `certificate/${stack}/${host}`;
}

/** The nodes that should serve routes. */
export function edgeNodesOf(
  view: ReadTx,
  observed: EdgeObservations | undefined,
): EdgeNodeStatus[] {
  return servingNodes(view).map((node) => nodeStatusOf(node, nodeProblemOf(node, observed)));
}

function nodeStatusOf(node: Node, problem: string): EdgeNodeStatus {
  return { nodeId: node.id, hostname: hostnameOf(node), problem, isDown: isDown(node) };
}

export interface TaskFault extends BackendFault {
  readonly task: Task;
}

/** The ports of tasks that have failed the probe of some node, by the id of their service. */
export function faultsOf(
  view: ReadTx,
  observed: EdgeObservations | undefined,
): ReadonlyMap<string, readonly TaskFault[]> {
  const faults = new Map<string, TaskFault>();
  for (const fault of servingNodes(view).flatMap(
    ({ id }) => observed?.statusOf(id)?.faults ?? [],
  )) {
    const task = view.task.get(fault.taskId);
    if (task !== undefined) faults.set(`${task.id} ${fault.port}`, { ...fault, task });
  }
  return Map.groupBy([...faults.values()], ({ task }) => task.serviceId);
}

export function listRoutes(input: RouteListInput): ListRoutesResponse {
  const { view, observed } = input;
  const services = view.service.all().filter(({ spec }) => routesOf(spec).length > 0);
  const serving = servingNodes(view).sort((a, b) => compare(hostnameOf(a), hostnameOf(b)));
  const nodes = edgeNodesOf(view, observed).sort((a, b) => compare(a.hostname, b.hostname));
  const ofNodes = {
    shared: sharedProblemOf(serving, observed),
    byRoute: byRoute(serving, observed),
    faults: faultsOf(view, observed),
    lags: observed?.lags() ?? [],
  };
  const routes = services.flatMap((service) => statusesOf(service, input, ofNodes));
  routes.sort((a, b) => compare(a.host, b.host) || compare(a.path, b.path));
  return { routes, nodes };
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}

interface NodeProblems {
  /** What concerns all routes. */
  readonly shared: string;
  readonly byRoute: ReadonlyMap<string, string>;
  readonly faults: ReturnType<typeof faultsOf>;
  readonly lags: readonly Lag[];
}

function laggingNodesOf(view: ReadTx, { id }: Service, lags: readonly Lag[]): EdgeNodeStatus[] {
  return lags
    .filter(({ serviceIds }) => serviceIds.has(id))
    .flatMap(({ nodeId }) => view.node.get(nodeId) ?? [])
    .map((node) => nodeStatusOf(node, ''))
    .sort((a, b) => compare(a.hostname, b.hostname));
}

function statusesOf(service: Service, input: RouteListInput, ofNodes: NodeProblems): RouteStatus[] {
  const { view, nowMs, observed } = input;
  const tasks = view.task.where('service', service.id);
  const ready = tasks.filter((task) => isReady(view, task) && !isStandby(service, task));
  const desiredBackends = withCanaries(service, input.desiredTasks(service));
  const recent = observed?.recentOf(service.id);
  const faults = ofNodes.faults.get(service.id) ?? [];
  const hold = holdOf(view, service);
  const stopped = hold && view.task.get(hold.taskId);
  // Failures from before a planned stop do not explain it.
  const latest = tasks.filter(
    (task) => !stopped || !hasFailed(task) || versionOf(task) > versionOf(stopped),
  );
  const causeOf = (id: string): string => {
    const problem = problemRecords.get(view, id);
    // These outlast their causes by some seconds, and the list has its own words for them.
    return isOfKind(problem, 'route-down', 'route-closed', 'route-waits')
      ? ''
      : (problem?.cause ?? '');
  };
  const rivals = routingOf(view).rivals.get(service.id);
  return routesOf(service.spec).map((route) => {
    const { host, path, port, key } = route;
    const common = RouteStatus.create({
      ...{ host, path, port, desiredBackends },
      serviceId: service.id,
      serviceName: service.spec?.annotations?.name ?? '',
      stack: stackOf(service.spec?.annotations),
      options: isFallback(route) ? [] : optionNamesIn(service.spec?.annotations?.labels),
    });
    if (service.runsInDocker)
      return { ...common, error: 'not served: the service still runs in Docker' };
    // The other service may be of a stack that the user must not see.
    if (rivals?.has(key)) return { ...common, error: rivalErrorOf(route) };
    const backends = ready.filter((task) => portFor(task, key) !== undefined);
    const isFaulty = (task: Task): boolean =>
      faults.some((fault) => fault.task === task && fault.port === portFor(task, key));
    const ofCertificate =
      certificateProblemOf(view, host, nowMs) || causeOf(certificateProblemId(common.stack, host));
    // The fallback serves a route that waits, so nothing else affects its clients.
    const waiting = whyRouteWaits(view, route, nowMs);
    const laggingNodes =
      waiting || isFallback(route) ? [] : laggingNodesOf(view, service, ofNodes.lags);
    const lagging = listed(laggingNodes.map(({ hostname }) => hostname));
    const problems = waiting
      ? [waiting, ofCertificate]
      : [
          closureOf(view, service, route)?.cause ?? '',
          lagging && lagText(lagging),
          ofNodes.shared,
          ofCertificate,
          hold && stopped && !isFallback(route) ? holdText(stopped, hold.waitMs) : '',
          backends.length > 0
            ? causeOf(routeProblemId(service.id, key))
            : `no task is ready: ${whyNotReady(view, latest, route, desiredBackends)}`,
          formerPortProblem(view, tasks, backends, route),
          ofNodes.byRoute.get(key) ?? '',
        ];
    return {
      ...common,
      readyBackends: backends.filter((task) => !isFaulty(task)).length,
      certificate: certificateStatusOf(view, host),
      error: problems.filter((problem) => problem !== '').join('; '),
      laggingNodes,
      isWaiting: waiting !== undefined,
      expiredHold: isFallback(route) ? undefined : observed?.expiredHoldOf(service.id),
      traffic: recent === undefined ? [] : trafficOf(recent, key),
    };
  });
}

/** While both sides of a release get traffic, its canaries serve beside the replicas. */
function withCanaries(service: Service, replicas: number): number {
  const percent = service.release?.percent ?? 0;
  if (!isSideBySide(service) || percent === 0 || percent === 100) return replicas;
  return replicas + canaryCount({ percent, durationMs: undefined }, replicas);
}

/** Outdated tasks keep their port, so a route with a wrong new port works until they are gone. */
function formerPortProblem(
  view: ReadTx,
  tasks: readonly Task[],
  backends: readonly Task[],
  route: ServiceRoute,
): string {
  const hasPort = (task: Task): boolean => portFor(task, route.key) === route.port;
  const [former] = backends;
  if (former === undefined || backends.some(hasPort)) return '';
  const why = whyNotReady(view, tasks.filter(hasPort), route, backends.length);
  return `no task is ready on port ${route.port}, so requests still go to port ${portFor(former, route.key)}: ${why}`;
}

function holdText({ serviceAnnotations }: Task, waitMs: number): string {
  const name = serviceAnnotations?.name;
  return `planned work has stopped ${name}, and requests wait until ${waitMs / 1_000}s after that stop`;
}

function whyNotReady(
  view: ReadTx,
  tasks: readonly Task[],
  { key, port }: ServiceRoute,
  desired: number,
): string {
  const newestFirst = tasks
    .filter((task) => portFor(task, key) !== undefined)
    .sort((a, b) => versionOf(b) - versionOf(a));
  const active = newestFirst.find((task) => isActive(task.desiredState) && !hasFailed(task));
  if (active === undefined && desired === 0) return 'the service has no replicas';
  if (active?.status?.err) return active.status.err;
  const failure = newestFirst.find(hasFailed)?.status?.err;
  if (failure) return `a task has failed: ${failure}`;
  if (active === undefined) return 'no task has been created for this route yet';
  const node = view.node.get(active.nodeId);
  if (node !== undefined && isDown(node)) return `node ${hostnameOf(node)} is down`;
  const state = observedState(active);
  if (state !== TaskState.STARTING) return `the newest task is ${taskStateText(state)}`;
  return `the newest task is starting, and is not healthy or does not listen on port ${port} yet`;
}

function trafficOf(
  { periodMs, totals }: ReturnType<TrafficSource['recentOf']>,
  key: string,
): RouteTraffic[] {
  const seconds = Math.max(1, periodMs / 1_000);
  return totals
    .filter(({ route }) => route === key)
    .sort((a, b) => a.revision - b.revision)
    .map(({ revision, isCanary, requests, abandoned, errors, latencyMs }) => ({
      revision,
      isCanary,
      requestsPerSecond: (requests + abandoned) / seconds,
      errorsPerSecond: errors / seconds,
      meanLatencyMs: latencyMs / Math.max(1, requests),
    }));
}

const programMissing = 'HAProxy is not installed: install the package haproxy on the node';

function nodeProblemOf(node: Node, observed: EdgeObservations | undefined): string {
  if (isDown(node)) return 'the node is down';
  const status = observed?.statusOf(node.id);
  if (status !== undefined) return status.problem;
  return node.description?.edge?.haproxyVersion === '' ? programMissing : '';
}

/** A node that is down is only a problem of the routes if no other node serves them. */
function sharedProblemOf(serving: readonly Node[], observed: EdgeObservations | undefined): string {
  if (serving.length === 0) return unservedText;
  const up = serving.filter((node) => !isDown(node));
  if (up.length === 0) return 'all nodes that serve routes are down';
  const failing = up.filter((node) => observed?.statusOf(node.id)?.isFailing !== false);
  return grouped(failing.map((node) => [node, nodeProblemOf(node, observed)]));
}

function byRoute(
  serving: readonly Node[],
  observed: EdgeObservations | undefined,
): Map<string, string> {
  const problems = new Map<string, [Node, string][]>();
  for (const node of serving) {
    for (const [key, problem] of observed?.statusOf(node.id)?.routeProblems ?? []) {
      problems.getOrInsertComputed(key, () => []).push([node, problem]);
    }
  }
  return new Map([...problems].map(([key, entries]) => [key, grouped(entries)]));
}

/** Names each problem once, with the nodes that have it. */
function grouped(problems: readonly (readonly [Node, string])[]): string {
  const failing = problems.filter(([, problem]) => problem !== '');
  const texts = [...Map.groupBy(failing, ([, problem]) => problem)].map(([problem, group]) => {
    const names = group.map(([node]) => hostnameOf(node));
    return `${names.length > 1 ? 'nodes' : 'node'} ${listed(names)}: ${problem}`;
  });
  return listed(texts, '; ');
}
