/** Derives the routes and backends of the proxy from the table of the gateway network. Pure. */

import { backendWeightMax, type EdgeBackend, type EdgeRoute } from '#machine/edge/types';
import type { EdgeNetworks } from '#machine/network/edge/paths';
import { fittestOf } from '#machine/network/rows/backends';
import { isFallback } from '#model/edge/fallback';
import { guardedKey, isGuarded } from '#model/edge/options';
import { isRouted, portFor } from '#model/edge/routes';
import { sideWeights } from '#model/release/weights';
import { routeKey } from '#model/settings/types/route';
import {
  type BackendFault,
  EndpointState,
  type NetworkTable,
  type TableEndpoint,
  type TableService,
} from '#proto/gen/shoal';
import { lotsOf } from './affinity.ts';

export type Paths = Pick<EdgeNetworks, 'pathTo' | 'silentNodes'>;

export interface EdgePlan {
  readonly routes: readonly EdgeRoute[];
  /** By route key: why this node cannot reach a ready task. */
  readonly problems: ReadonlyMap<string, string>;
  /** The tasks that are about to stop, and wait for their requests. */
  readonly draining: readonly string[];
  /** The tasks of held routes. Their own stop or that of their database waits for their requests. */
  readonly held: readonly string[];
  /** Tasks are ready, but each of them lacks a path or is on a silent node. */
  readonly seemsCutOff: boolean;
}

export const noPlan: EdgePlan = {
  routes: [],
  problems: new Map(),
  draining: [],
  held: [],
  seemsCutOff: false,
};

const { ENDPOINT_READY, ENDPOINT_STANDBY, ENDPOINT_DRAINING } = EndpointState;

export function hasRoutes(table: NetworkTable): boolean {
  return table.services.some(({ routes }) => routes.length > 0);
}

/**
 * While there is a fallback, it keeps each host for which the node has no certificate, so that a
 * client never gets an untrusted one instead of the fallback's.
 */
export function withoutUncertified(
  plan: EdgePlan,
  certificates: ReadonlyMap<string, unknown>,
): EdgePlan {
  if (!plan.routes.some(isFallback)) return plan;
  const routes = plan.routes.filter((route) => isFallback(route) || certificates.has(route.host));
  return { ...plan, routes };
}

export function planEdge(
  table: NetworkTable,
  paths: Paths,
  faults: readonly BackendFault[] = [],
): EdgePlan {
  const faulty = new Set(faults.map(({ taskId, port }) => `${taskId} ${port}`));
  const routed = table.endpoints.filter(isRouted);
  const byService = Map.groupBy(routed, ({ serviceId }) => serviceId);
  const routes = new Map<string, EdgeRoute>();
  const problems = new Map<string, string>();
  for (const service of table.services) {
    for (const row of service.routes) {
      const key = routeKey(row);
      if (routes.has(key)) continue;
      const owner = service.serviceId;
      const options = isFallback(row) ? undefined : service.routeOptions;
      const portKey = isGuarded(options) ? guardedKey(key) : key;
      const { targets, problem } = targetsOf(portKey, byService.get(owner) ?? [], paths);
      if (problem !== undefined) problems.set(key, problem);
      const backends = backendsOf(service, targets, paths.silentNodes, faulty);
      const previewToken = service.release?.previewToken ?? '';
      const hold = isFallback(row) ? undefined : service.hold;
      const route = { ...row, owner, previewToken, options, backends, hold };
      routes.set(key, { ...route, ...affinityOf(service, targets, backends) });
    }
  }
  const draining = routed.filter(({ state }) => state === ENDPOINT_DRAINING);
  const held = new Set(table.services.flatMap(({ serviceId, hold }) => (hold ? serviceId : [])));
  const ready = routed.filter(({ state }) => state === ENDPOINT_READY);
  const isInReach = (endpoint: TableEndpoint): boolean =>
    !paths.silentNodes.has(endpoint.nodeId) && 'address' in paths.pathTo(endpoint);
  return {
    routes: [...routes.values()],
    problems,
    draining: draining.map(({ taskId }) => taskId),
    held: routed.filter(({ serviceId }) => held.has(serviceId)).map(({ taskId }) => taskId),
    seemsCutOff: ready.length > 0 && !ready.some(isInReach),
  };
}

interface Target extends Pick<EdgeBackend, 'address' | 'source' | 'port'> {
  readonly endpoint: TableEndpoint;
}

/** Includes tasks that are not ready: one that has become unhealthy may still have requests. */
function targetsOf(
  key: string,
  endpoints: readonly TableEndpoint[],
  paths: Paths,
): { readonly targets: readonly Target[]; readonly problem: string | undefined } {
  const targets: Target[] = [];
  let problem: string | undefined;
  for (const endpoint of endpoints) {
    const port = portFor(endpoint, key);
    if (port === undefined) continue;
    const path = paths.pathTo(endpoint);
    if ('address' in path) targets.push({ ...path, port, endpoint });
    else if (endpoint.state === ENDPOINT_READY) {
      problem ??= `task ${endpoint.names[0] ?? endpoint.taskId} gets no requests: ${path.reason}`;
    }
  }
  return { targets, problem };
}

function backendsOf(
  { release }: TableService,
  targets: readonly Target[],
  silentNodes: ReadonlySet<string>,
  faulty: ReadonlySet<string>,
): EdgeBackend[] {
  const failing = targets.filter(({ endpoint, port }) => faulty.has(`${endpoint.taskId} ${port}`));
  const inState = (...states: EndpointState[]): TableEndpoint[] =>
    targets.map(({ endpoint }) => endpoint).filter(({ state }) => states.includes(state));
  const sound = without(failing, answering(inState(ENDPOINT_READY), silentNodes));
  const ready = new Set(fittestOf([...sound]));
  const canaries = inState(ENDPOINT_READY, ENDPOINT_STANDBY).filter(({ isCanary }) => isCanary);
  const previews = answering(release === undefined ? [] : canaries, silentNodes);
  const canary = [...ready].filter(({ isCanary }) => isCanary).length;
  const weights = sideWeights(release, { canary, stable: ready.size - canary }, backendWeightMax);
  return targets.map(({ endpoint, ...target }) => ({
    taskId: endpoint.taskId,
    ...target,
    weight: ready.has(endpoint) ? weights[endpoint.isCanary ? 'canary' : 'stable'] : 0,
    isPreview: previews.has(endpoint),
  }));
}

/**
 * `backends` are those of `targets`, in their order. While a promoted release replaces the stable
 * tasks, the share of the new ones only grows, so that no client returns to the old version.
 */
function affinityOf(
  { affinity, release, promotedPercent }: TableService,
  targets: readonly Target[],
  backends: readonly EdgeBackend[],
): Pick<EdgeRoute, 'lots' | 'previewLots'> {
  if (!affinity) return { lots: [], previewLots: [] };
  const side = (isCanary: boolean): EdgeBackend[] =>
    backends.filter(({ weight }, at) => weight > 0 && targets[at]?.endpoint.isCanary === isCanary);
  const ready = targets.filter(({ endpoint }) => endpoint.state === ENDPOINT_READY);
  const replaced = ready.filter(({ endpoint }) => endpoint.isCanary).length / ready.length;
  const percent = release?.canaryPercent ?? Math.max(promotedPercent, 100 * replaced);
  return {
    lots: lotsOf(side(false), side(true), percent),
    previewLots: lotsOf(backends.filter(({ isPreview }) => isPreview)),
  };
}

/** A side of a release keeps its share even if all its tasks fail, so that the release notices. */
function without(
  failing: readonly Target[],
  ready: ReadonlySet<TableEndpoint>,
): ReadonlySet<TableEndpoint> {
  if (failing.length === 0) return ready;
  const sound = new Set(ready);
  for (const { endpoint } of failing) sound.delete(endpoint);
  const soundSides = new Set([...sound].map(({ isCanary }) => isCanary));
  return new Set([...ready].filter((one) => sound.has(one) || !soundSides.has(one.isCanary)));
}

/** If all nodes are silent, the probes may be wrong, and trying is better than refusing. */
function answering(
  endpoints: readonly TableEndpoint[],
  silentNodes: ReadonlySet<string>,
): ReadonlySet<TableEndpoint> {
  const alive = endpoints.filter(({ nodeId }) => !silentNodes.has(nodeId));
  return new Set(alive.length > 0 ? alive : endpoints);
}
