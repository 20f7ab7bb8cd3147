/**
 * Where connections go, for the services of all features. No balancer keeps a stopped task, and
 * after the faults the balancers, tunnels and names of each node have exactly the running tasks.
 */
import { seededRandom } from '#lib/random';
import { resolve } from '#machine/network/resolver/answer';
import type { ContainerRequest } from '#machine/runtime/types';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import { type Node, NodeStatusState, type Service, type Task, TaskState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { gatewayNamespace } from '../host-kernel.ts';
import { isSick } from '../support/containers.ts';
import { overlaysOn } from '../support/kernel-needs.ts';
import { nodeChangesSince } from '../support/members.ts';
import {
  backendsOn,
  balancersOn,
  type Front,
  frontsOf,
  type Guest,
  guestOf,
  guestsOf,
  hasEnded,
  isServing,
  isSuperseded,
  memberHosts,
  overlayNamespace,
  type Place,
  placesOf,
  withoutPrefix,
} from '../support/networks.ts';
import { nameOf } from '../support/services.ts';
import { hasUsableCertificates } from '../support/silences.ts';

/** The manual: a task stops when all nodes have dropped it, or after this time. */
const drainMs = 10_000;
/** For the report of an exit, its commit, the table and the write. */
const crashedMs = 4_000;
/** For three missed probes, the round that counts them, and the write. */
const silentMs = 7_000;
/** After a fault, for an election and for the longest pause before a node connects again. */
const recoveryMs = 30_000;
/** Faults of a container's program. They delay no table. */
const programFaults = new Set(['crash', 'unhealthy', 'hang']);

function differenceOf(what: string, has: readonly string[], wants: readonly string[]) {
  if (has.length === wants.length && has.every((each, at) => each === wants[at])) return undefined;
  const [actual, expected] = [has, wants].map((list) => list.toSorted().join(', '));
  return actual === expected ? undefined : `${what}: [${actual}] instead of [${expected}]`;
}

/** Whether something has happened since `sinceMs` that may delay the tables. */
function wasTroubled(cluster: SimCluster, sinceMs: number, host?: SimHost): boolean {
  const faults = cluster.faultsSince(sinceMs, host).filter(({ kind }) => !programFaults.has(kind));
  return faults.length + nodeChangesSince(cluster, sinceMs, host).length > 0;
}

/**
 * Returns how long a fault may delay the tables. A node learns only from its next heartbeat that the
 * leader's machine is gone, so a long period adds to the time.
 */
function watchRecoveryTime(cluster: SimCluster): () => number {
  let periodMsMax = 0;
  cluster.on('commit', ({ changes }) => {
    for (const { table, object } of changes) {
      if (table === 'cluster') periodMsMax = Math.max(periodMsMax, heartbeatSettingMs(object.spec));
    }
  });
  return () => recoveryMs + periodMsMax;
}

/**
 * A certificate from a wrong clock outlasts that fault. Until it is valid, its node can neither get
 * tables nor report its tasks.
 */
class Lockouts {
  readonly #cluster: SimCluster;
  readonly #lastMs = new Map<SimHost, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  sample(): void {
    const cluster = this.#cluster;
    for (const host of cluster.hosts) {
      if (!hasUsableCertificates(cluster, host)) this.#lastMs.set(host, cluster.nowMs);
    }
  }

  /** Whether one of the hosts has been locked out since `sinceMs`. */
  since(sinceMs: number, ...hosts: readonly SimHost[]): boolean {
    return hosts.some((host) => (this.#lastMs.get(host) ?? Number.NEGATIVE_INFINITY) >= sinceMs);
  }
}

/** Returns whether a host has been a node that is not down for all the time since `sinceMs`. */
function watchAbsences(cluster: SimCluster): (host: SimHost, sinceMs: number) => boolean {
  const isDown = (node: Node | undefined): boolean => node?.status?.state === NodeStatusState.DOWN;
  const downAtMs = new Map<SimHost | undefined, number>();
  cluster.on('commit', ({ changes }) => {
    for (const { table, object, previous } of changes) {
      if (table === 'node' && (isDown(object) || isDown(previous)))
        downAtMs.set(cluster.hostOf(object.id), cluster.nowMs);
    }
  });
  return (host, sinceMs) =>
    (downAtMs.get(host) ?? -1) < sinceMs &&
    !nodeChangesSince(cluster, sinceMs, host).some(({ kind }) => /remove|leave/.test(kind)) &&
    cluster.view.node.all().some((node) => cluster.hostOf(node.id) === host && !isDown(node));
}

/** Only the host's own containers use the balancers of an overlay, which outlast them briefly. */
function hasClients(cluster: SimCluster, host: SimHost, namespace: string): boolean {
  if (namespace === gatewayNamespace) return true;
  const places = guestsOf(cluster).flatMap((guest) => (guest.host === host ? guest.places : []));
  return places.some(({ networkId }) => overlayNamespace(networkId) === namespace);
}

/**
 * Whether the host may have confirmed newer tables than it has now. Its journal does not survive a
 * power cut and is not written to a full disk, so it starts with older tables.
 */
function mayHaveLostTables(cluster: SimCluster, host: SimHost, sinceMs: number): boolean {
  const faults = cluster.faultsSince(sinceMs, host);
  const isUnwritten = faults.some(({ kind }) => kind === 'full disk' || kind === 'read-only disk');
  const ends = isUnwritten ? ['power cut', 'reboot', 'kill', 'restart'] : ['power cut'];
  return faults.some(({ kind, fromMs }) => fromMs >= sinceMs && ends.includes(kind));
}

/** A container that the managers want to stop gets its signal only when no node sends to it. */
function watchPlannedStops(cluster: SimCluster, lockouts: Lockouts): void {
  const toldAtMs = new Map<string, number>();
  const releasedAtMs = new Map<string, number>();
  const isWaitedFor = watchAbsences(cluster);
  const delayMs = watchRecoveryTime(cluster);
  cluster.on('commit', ({ changes }) => {
    for (const { table, object, previous } of changes) {
      if (table === 'service' && previous?.runsInDocker) releasedAtMs.set(object.id, cluster.nowMs);
      if (table === 'task' && object.desiredState > TaskState.RUNNING && !toldAtMs.has(object.id))
        toldAtMs.set(object.id, cluster.nowMs);
    }
  });
  const onStop = (host: SimHost, request: ContainerRequest): void => {
    const guest = guestOf(cluster, host, request);
    const service = cluster.view.service.get(guest?.task?.serviceId ?? '');
    const sinceMs = toldAtMs.get(guest?.task?.id ?? '');
    if (guest === undefined || service === undefined || sinceMs === undefined) return;
    if (nodeChangesSince(cluster, sinceMs, host).some(({ kind }) => kind === 'leave')) return;
    // A service that returns to Docker stops as a whole, also if it is taken over again meanwhile.
    if ((releasedAtMs.get(service.id) ?? -1) >= sinceMs) return;
    const fronts = frontsOf(service).filter(({ backendOf }) => backendOf(guest) !== undefined);
    if (fronts.length === 0) return;
    cluster.count('planned stops of backends');
    const isOverdue = cluster.nowMs - sinceMs >= drainMs;
    if (isOverdue && wasTroubled(cluster, sinceMs - delayMs())) return;
    for (const other of cluster.hosts.filter((each) => isWaitedFor(each, sinceMs))) {
      const front = fronts.find(
        (it) =>
          backendsOn(other, it).includes(it.backendOf(guest) ?? '') &&
          hasClients(cluster, other, it.namespace),
      );
      if (front === undefined || mayHaveLostTables(cluster, other, sinceMs)) continue;
      if (isOverdue && lockouts.since(sinceMs - recoveryMs, other)) continue;
      const facts = `${host.name} stops ${request.name}, but ${other.name} sends ${front.key} to it`;
      cluster.fail('a task stops only after the balancers have dropped it', facts);
    }
  };
  cluster.on('effect', (host, what, [id]) => {
    if (what !== 'containers.stop') return;
    const container = host.runtime.containerFacts.find((each) => each.id === id);
    if (container?.state === 'running' && !isSick(host, container.id))
      onStop(host, container.request);
  });
}

/** Returns a check that backends leave in time when their container ends or their host is lost. */
function watchDeadBackends(cluster: SimCluster, lockouts: Lockouts): () => void {
  const { links } = cluster.world;
  /** The host on which each backend last ran. */
  const homes = new Map<string, SimHost>();
  let before = new Map<string, number>();
  let leaderlessAtMs = 0;
  const delayMs = watchRecoveryTime(cluster);
  return () => {
    const { nowMs } = cluster;
    if (cluster.leader === undefined) leaderlessAtMs = nowMs;
    const alive = new Set<string>();
    for (const { host, places, gatewayAddress } of guestsOf(cluster)) {
      const overlays = places.map((it) => `${it.address} in ${overlayNamespace(it.networkId)}`);
      for (const backend of [`${gatewayAddress} in ${gatewayNamespace}`, ...overlays]) {
        alive.add(backend);
        homes.set(backend, host);
      }
    }
    const now = new Map<string, number>();
    const lasts = (state: string, forMs: number): boolean => {
      now.set(state, before.get(state) ?? nowMs);
      return nowMs - (now.get(state) ?? nowMs) > forMs;
    };
    const isCalm = nowMs - leaderlessAtMs > crashedMs && !wasTroubled(cluster, nowMs - delayMs());
    for (const host of memberHosts(cluster)) {
      for (const { namespace, key } of balancersOn(host)) {
        for (const each of backendsOn(host, { namespace, key })) {
          const backend = `${each.split(' ')[0]} in ${namespace}`;
          const state = `${host.name} sends ${key} to ${backend}`;
          const home = homes.get(backend) ?? host;
          const isLate = !alive.has(backend) && lasts(state, crashedMs) && isCalm;
          if (isLate && !lockouts.since(nowMs - recoveryMs, host, home))
            cluster.fail('no balancer keeps a stopped task', state);
          if (!links.dark.has(home.address) || wasTroubled(cluster, nowMs - 1_000, host)) continue;
          cluster.count('backends on lost hosts');
          if (lasts(`${state} on ${home.name}`, silentMs))
            cluster.fail('no balancer keeps a task of a lost host', `${state} on ${home.name}`);
        }
      }
    }
    before = now;
  };
}

/** What all hosts must agree with at one moment. */
interface Expected {
  readonly guests: readonly Guest[];
  readonly fronts: readonly (Pick<Front, 'namespace' | 'key'> & { backends: readonly string[] })[];
  /** The addresses of the tasks that are assigned and have not ended. */
  readonly places: readonly Place[];
  /** By network id: the names of all services, with their IPv4 addresses. */
  readonly names: ReadonlyMap<string, readonly Name[]>;
}

type Name = readonly [name: string, addresses: readonly string[]];

function expectedOf(cluster: SimCluster): Expected {
  const { view } = cluster;
  const guests = guestsOf(cluster);
  const serving = guests.filter(({ task }) => isServing(task));
  const fronts = view.service.all().flatMap(frontsOf);
  // The feature `primaries` checks that the stored primary is the right one.
  const chosen = serving.filter(({ task }) => !task || !isSuperseded(view, task));
  const isAssigned = (task: Task): boolean =>
    (task.status?.state ?? 0) >= TaskState.ASSIGNED && !hasEnded(task);
  const networkIds = new Set(guests.flatMap(({ places }) => places.map((it) => it.networkId)));
  return {
    guests,
    fronts: fronts.map(({ namespace, key, backendOf }) => {
      const backends = chosen.map(backendOf).filter((backend) => backend !== undefined);
      return { namespace, key, backends };
    }),
    places: view.task.all().filter(isAssigned).flatMap(placesOf),
    names: new Map([...networkIds].map((id) => [id, namesOn(cluster, id, serving)])),
  };
}

function namesOn({ view }: SimCluster, networkId: string, serving: readonly Guest[]): Name[] {
  const network = view.network.get(networkId)?.spec?.annotations?.name;
  const ipv4 = (addresses: string[]): string[] => addresses.filter((it) => !it.includes(':'));
  const services = view.service.all();
  // In a copy of a stack, each service has the name of its source as an alias.
  const hasAlias = ({ spec }: Service, alias: string): boolean =>
    spec?.task?.networks.some((it) => it.target === networkId && it.aliases.includes(alias)) ===
    true;
  return services.flatMap((named): Name[] => {
    const service = services.find((it) => hasAlias(it, nameOf(named))) ?? named;
    const tasks = serving
      .filter(({ task }) => task?.serviceId === service.id)
      .flatMap(({ places }) => places.filter((place) => place.networkId === networkId))
      .map(({ address }) => address);
    const virtual = (service.endpoint?.virtualIps ?? [])
      .filter((each) => each.networkId === networkId)
      .map(({ addr }) => withoutPrefix(addr));
    const name = `${nameOf(named)}.${network}`;
    return [
      [`tasks.${name}`, ipv4(tasks)],
      [name, ipv4(virtual.length > 0 ? virtual : tasks)],
    ];
  });
}

function wrongBalancers(host: SimHost, { guests, fronts }: Expected) {
  const namespaces = [gatewayNamespace, ...[...overlaysOn(host, guests)].map(overlayNamespace)];
  const needed = fronts.filter(({ namespace }) => namespaces.includes(namespace));
  return [...needed, ...balancersOn(host)].map(({ namespace, key }) => {
    const front = fronts.find((each) => each.namespace === namespace && each.key === key);
    const has = backendsOn(host, { namespace, key });
    return differenceOf(`the backends of ${key}`, has, front?.backends ?? []);
  });
}

/** A task has its routes from its assignment, so also while it waits to start. */
function wrongTunnels(cluster: SimCluster, host: SimHost, { guests, places: all }: Expected) {
  const addressOf = (nodeId: string): string => cluster.hostOf(nodeId)?.address ?? nodeId;
  const ids = cluster.view.node.all().map(({ id }) => id);
  const others = ids.filter((id) => id !== host.nodeId);
  const remote = all.filter(({ task }) => others.includes(task.nodeId));
  const stateOf = (name: string) => host.kernel.namespaces.get(name)?.state;
  const ends = (name: string, nodeIds: readonly string[]): string | undefined => {
    const has = [...(stateOf(name)?.tunnels.values() ?? [])].map(({ address }) => address);
    return differenceOf(`the tunnel entries in ${name}`, has, [...new Set(nodeIds)].map(addressOf));
  };
  const overlays = [...overlaysOn(host, guests)].flatMap((id) => {
    const name = overlayNamespace(id);
    const places = remote.filter(({ networkId }) => networkId === id);
    const routes = [...(stateOf(name)?.routes.values() ?? [])].filter(({ via }) => via);
    const [has, wants] = [routes.map((it) => it.destination), places.map((it) => it.address)];
    const nodeIds = places.map(({ task }) => task.nodeId);
    return [ends(name, nodeIds), differenceOf(`the routes in ${name}`, has, wants)];
  });
  return [ends(gatewayNamespace, others), ...overlays];
}

/** Asks the host's resolver as the container would, on each of its networks. */
function wrongNames(asker: Guest, expected: Expected) {
  const { names } = asker.host;
  const client = names.client(asker.gatewayAddress);
  if (client === undefined) return [`the resolver does not know ${asker.request.name}`];
  const random = seededRandom(1);
  const ask = ([name, addresses]: Name): string | undefined => {
    const result = resolve({ name, type: 'A' }, client, names, random);
    const has = result.kind === 'answer' ? result.records.map(({ data }) => `${data}`) : [];
    return differenceOf(`the addresses of ${name} for ${asker.request.name}`, has, addresses);
  };
  const networkIds = new Set(asker.places.map(({ networkId }) => networkId));
  return [...networkIds].flatMap((id) => expected.names.get(id)?.map(ask) ?? []);
}

function unsettled(cluster: SimCluster): string | undefined {
  const expected = expectedOf(cluster);
  for (const host of memberHosts(cluster)) {
    const askers = expected.guests.filter((it) => it.host === host && it.places.length > 0);
    const problem = [
      ...wrongBalancers(host, expected),
      ...wrongTunnels(cluster, host, expected),
      ...askers.flatMap((asker) => wrongNames(asker, expected)),
    ].find((each) => each !== undefined);
    if (problem !== undefined) return `on ${host.name}, ${problem}`;
  }
  return undefined;
}

function start(cluster: SimCluster): Behaviour {
  const lockouts = new Lockouts(cluster);
  watchPlannedStops(cluster, lockouts);
  const checkBackends = watchDeadBackends(cluster, lockouts);
  let checks = 0;
  return {
    check: () => {
      if (checks++ % 4 !== 0) return;
      lockouts.sample();
      checkBackends();
    },
    unsettled: () => unsettled(cluster),
  };
}

export const feature: Feature = {
  drivenBy: ['networks', 'crashes'],
  mustBeSeen: ['planned stops of backends', 'backends on lost hosts'],
  start,
};
