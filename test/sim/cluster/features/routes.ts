/**
 * Routes: users create, update and remove routed services, while proxies crash and requests are in
 * flight. A task stops only after the proxies have dropped it and its requests have ended. No
 * route is served without its protections. In the end each proxy has exactly the running tasks, the
 * current protections and the stored certificates.
 */

import type { Random } from '#lib/random';
import type { EdgeDesired } from '#machine/edge/types';
import { certificateOf } from '#model/edge/certificates';
import { type Node, NodeStatusState, TaskState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { isSick } from '../support/containers.ts';
import { nodeChangesSince } from '../support/members.ts';
import { guestsOf, isServing, memberHosts } from '../support/networks.ts';
import {
  drawProtections,
  hasUsers,
  removeUsers,
  staleProtections,
  storeUsers,
  watchProtections,
} from '../support/route-protections.ts';
import { deploy, remove, removeAll, servicesNamed, specOf, taskIdOf } from '../support/services.ts';
import { taskLog } from '../support/task-log.ts';

const prefix = 'site';
const names = ['site1', 'site2'];
const routeLabel = 'shoal.route';
/** The manual: a task waits at most this long for its requests. */
const drainMs = 10_000;
/** Well below that, so that a calm drain never reaches its limit. */
const requestMsMax = 3_000;
/** After these, a host may have older tables than it has confirmed. */
const losingTables = new Set(['power cut', 'full disk', 'read-only disk', 'damaged file']);
const keysPath = `${paths.dataRoot}/worker/edge`;

async function deploySite(cluster: SimCluster, random: Random): Promise<unknown> {
  if (!hasUsers(cluster)) await storeUsers(cluster, random);
  const protections = drawProtections(random);
  const name = pick(random, names);
  const route = pick(random, [`${name}.test`, `${name}.test`, `${name}.test,www.${name}.test`]);
  const spec = specOf(name, {
    image: `${prefix}:${1 + random.integer(2)}`,
    replicas: 1 + random.integer(2),
    labels: { [routeLabel]: route, ...protections },
  });
  return deploy(cluster, random, spec, `at ${route} with [${Object.keys(protections)}]`);
}

function weightedTasks(served: EdgeDesired | undefined): string[] {
  const backends = served?.routes.flatMap((route) => route.backends) ?? [];
  return backends.filter(({ weight }) => weight > 0).map(({ taskId }) => taskId);
}

function runningTasks(cluster: SimCluster): Set<string> {
  const containers = cluster.hosts.flatMap(({ runtime }) => runtime.containerFacts);
  return new Set(containers.filter(({ state }) => state === 'running').map(taskIdOf));
}

/** Each proxy sends a slow request to each of its tasks. It hangs if the task is lost meanwhile. */
async function sendRequests(cluster: SimCluster, random: Random): Promise<void> {
  const requests = cluster.hosts.flatMap(({ edgeProxy }) =>
    weightedTasks(edgeProxy.served)
      .filter((taskId) => !edgeProxy.busy.has(taskId))
      .map((taskId) => ({ edgeProxy, taskId })),
  );
  for (const { edgeProxy, taskId } of requests) edgeProxy.busy.add(taskId);
  await cluster.sleep(random.integer(requestMsMax));
  const running = runningTasks(cluster);
  for (const { edgeProxy, taskId } of requests) {
    if (running.has(taskId)) edgeProxy.busy.delete(taskId);
  }
}

async function crashProxy(cluster: SimCluster, random: Random): Promise<void> {
  const hosts = cluster.hosts.filter(({ edgeProxy }) => edgeProxy.served !== undefined);
  if (hosts.length === 0) return;
  const host = pick(random, hosts);
  const over = cluster.fault('proxy crash', [host], random.integer(5_000));
  host.edgeProxy.startFailure = 'port 80 is taken';
  host.edgeProxy.crash();
  cluster.count('proxies that crashed');
  await over;
  host.edgeProxy.startFailure = undefined;
}

/** Returns whether the leader has had reason to wait for a host all the time since `sinceMs`. */
function watchPresence(cluster: SimCluster): (host: SimHost, sinceMs: number) => boolean {
  const isReady = (node: Node | undefined): boolean => node?.status?.state !== NodeStatusState.DOWN;
  const downAtMs = new Map<SimHost | undefined, number>();
  cluster.on('commit', ({ changes }) => {
    for (const { table, object, previous } of changes) {
      if (table === 'node' && !(isReady(object) && isReady(previous)))
        downAtMs.set(cluster.hostOf(object.id), cluster.nowMs);
    }
  });
  return (host, sinceMs) =>
    memberHosts(cluster).includes(host) &&
    isReady(cluster.view.node.get(host.nodeId)) &&
    (downAtMs.get(host) ?? -1) < sinceMs &&
    !nodeChangesSince(cluster, sinceMs, host).some(({ kind }) => /remove|leave/.test(kind)) &&
    !cluster.faultsSince(sinceMs, host).some(({ kind }) => losingTables.has(kind));
}

function watchPlannedStops(cluster: SimCluster): void {
  const toldAtMs = new Map<string, number>();
  const isWaitedFor = watchPresence(cluster);
  cluster.on('commit', ({ changes }) => {
    for (const { table, object } of changes) {
      if (table !== 'task' || object.desiredState <= TaskState.RUNNING) continue;
      if (toldAtMs.has(object.id)) continue;
      toldAtMs.set(object.id, cluster.nowMs);
      if (cluster.hosts.some(({ edgeProxy }) => edgeProxy.busy.has(object.id)))
        cluster.count('drains with requests in flight');
    }
  });
  cluster.on('effect', (host, what, [id]) => {
    if (what !== 'containers.stop') return;
    const container = host.runtime.containerFacts.find((each) => each.id === id);
    if (container?.state !== 'running' || isSick(host, container.id)) return;
    const task = cluster.view.task.get(taskIdOf(container));
    const sinceMs = toldAtMs.get(task?.id ?? '');
    const labels = cluster.view.service.get(task?.serviceId ?? '')?.spec?.annotations?.labels;
    if (task === undefined || sinceMs === undefined || labels?.[routeLabel] === undefined) return;
    // A task whose limit has passed, or whose node is gone, does not wait any more.
    if (cluster.nowMs - sinceMs >= drainMs || !isWaitedFor(host, sinceMs)) return;
    cluster.count('planned stops of routed tasks');
    for (const { name, edgeProxy } of cluster.hosts.filter((it) => isWaitedFor(it, sinceMs))) {
      const facts = `${host.name} stops ${container.request.name}, which ${name} still uses`;
      if (weightedTasks(edgeProxy.served).includes(task.id))
        cluster.fail('a task stops only after the proxies have dropped it', facts);
      if (edgeProxy.busy.has(task.id))
        cluster.fail('a task stops only after its requests have ended', facts);
    }
  });
}

/** One line for each host with its certificate, and one for each task that should get requests. */
function expectedLines(cluster: SimCluster): string[] {
  const { view } = cluster;
  const guests = guestsOf(cluster).filter(({ task }) => isServing(task));
  return view.service.all().flatMap(({ id, spec, runsInDocker }) => {
    const hosts = runsInDocker ? [] : (spec?.annotations?.labels[routeLabel]?.split(',') ?? []);
    return hosts.flatMap((host) => [
      `${host} has certificate ${certificateOf(view, host)?.chain ?? 'to come'}`,
      ...guests
        .filter(({ task }) => task?.serviceId === id)
        .map(({ gatewayAddress }) => `${host} leads to ${gatewayAddress}`),
    ]);
  });
}

function servedLines(served: EdgeDesired | undefined): string[] {
  if (served === undefined) return [];
  return [
    ...[...served.certificates].map(([host, { chain }]) => `${host} has certificate ${chain}`),
    ...served.routes.flatMap(({ host, backends }) =>
      backends
        .filter(({ weight }) => weight > 0)
        .map(({ address }) => `${host} leads to ${address}`),
    ),
  ];
}

function hasRoute(cluster: SimCluster, taskId: string): boolean {
  const service = cluster.view.service.get(taskLog(cluster).get(taskId)?.task.serviceId ?? '');
  return service?.spec?.annotations?.labels[routeLabel] !== undefined;
}

function unsettled(cluster: SimCluster): string | undefined {
  const wanted = expectedLines(cluster);
  const running = runningTasks(cluster);
  for (const host of memberHosts(cluster)) {
    const served = servedLines(host.edgeProxy.served);
    const missing = wanted.find((line) => !served.includes(line));
    if (missing !== undefined) return `on ${host.name}, it is not true that ${missing}`;
    const surplus = served.find((line) => !wanted.includes(line));
    if (surplus !== undefined) return `on ${host.name}, ${surplus}`;
    const { routes = [], usersKey = '' } = host.edgeProxy.served ?? {};
    const [stale] = routes.flatMap((route) => staleProtections(cluster, route, usersKey) ?? []);
    if (stale !== undefined) return `on ${host.name}, ${stale}`;
    // A container that has started again answers the proxy's keepalive with a reset.
    const busy = [...host.edgeProxy.busy].find((id) => hasRoute(cluster, id) && !running.has(id));
    if (busy !== undefined) return `on ${host.name}, a request to task ${busy} is open`;
  }
  return undefined;
}

function leftover(cluster: SimCluster): string | undefined {
  if (servicesNamed(cluster, prefix).length > 0) return 'a routed service exists';
  if (hasUsers(cluster)) return 'the secret with the users exists';
  const host = memberHosts(cluster).find(
    ({ edgeProxy, disk }) => edgeProxy.served !== undefined || disk.memory.has(keysPath),
  );
  return host && `${host.name} still has a proxy or keys`;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(prefix);
  watchPlannedStops(cluster);
  watchProtections(cluster);
  const update = async (random: Random): Promise<void> => {
    await deploySite(cluster, random);
    for (let count = 0; count < 3; count++) await sendRequests(cluster, random);
    if (random.integer(2) === 0) await storeUsers(cluster, random);
  };
  return {
    setUp: async (random) => void (await deploySite(cluster, random)),
    operations: {
      'deploy a routed service': { everyMs: 8_000, isAlways: true, run: update },
      'remove a routed service': {
        everyMs: 30_000,
        run: (random) => remove(cluster, random, pick(random, names)),
      },
    },
    faults: { 'proxy crash': { everyMs: 15_000, run: (random) => crashProxy(cluster, random) } },
    unsettled: () => unsettled(cluster),
    tearDown: async () => {
      await removeAll(cluster, prefix);
      await removeUsers(cluster);
    },
    leftover: () => leftover(cluster),
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: [
    'planned stops of routed tasks',
    'drains with requests in flight',
    'proxies that crashed',
    'protected routes with backends',
  ],
  start,
};
