/**
 * The services behind a route. Requests need a service if a routed service of its stack depends on it,
 * directly or through others, and if its tasks accept connections. Such a service is an *upstream*.
 */
import type { UpstreamStatus } from '#proto/gen/swarm';
import { stackLabel } from '../access/roles.ts';
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';

/** How long the running requests have to finish before an upstream's task gets its stop signal. */
export const upstreamDrainMs = 5_000;

/** The usual ports of databases and brokers. Without a volume, their state is in memory. */
const statefulPorts = Object.values({
  amqp: 5672,
  cassandra: 9042,
  elasticsearch: 9200,
  etcd: 2379,
  kafka: 9092,
  memcached: 11_211,
  mongodb: 27_017,
  mqtt: 1883,
  mysql: 3306,
  nats: 4222,
  postgres: 5432,
  redis: 6379,
  zookeeper: 2181,
}).map(String);

/** A service, as both the managers and the plan of a deployment know it. */
export interface Member {
  readonly name: string;
  readonly labels: Labels;
  readonly isRouted: boolean;
  readonly isJob: boolean;
}

/** Whether the user has said that no request needs the service. */
export function isUnneeded(labels: Labels | undefined): boolean {
  return labels?.[settings.holdRoutes.name] === 'false';
}

export interface Position<M> {
  /** The routed services that depend on it, in the order of the members. */
  readonly fronts: readonly M[];
  /** It needs no other service, so it may be the one that has the state. */
  readonly isLast: boolean;
}

/** The members that requests need, provided that they accept connections. */
export function findUpstreams<M extends Member>(members: readonly M[]): Map<M, Position<M>> {
  const byName = new Map(members.map((member) => [member.name.toLowerCase(), member]));
  const found = new Map<M, M[]>();
  for (const front of members.filter(({ isRouted }) => isRouted)) {
    for (const member of neededBy(front, byName))
      found.getOrInsertComputed(member, () => []).push(front);
  }
  return new Map(
    [...found]
      .filter(([{ labels }]) => !isUnneeded(labels))
      .map(([member, fronts]) => [member, { fronts, isLast: neededBy(member, byName).size === 0 }]),
  );
}

/**
 * The search passes through jobs, because an application often names only its migration. It stays in
 * the stack: a user who may change one stack must not delay the requests of another.
 */
function neededBy<M extends Member>(first: M, byName: ReadonlyMap<string, M>): Set<M> {
  const [reached, needed] = [new Set([first]), new Set<M>()];
  for (const { labels } of reached) {
    for (const { service, condition } of readStored(labels, settings.dependsOn) ?? []) {
      const next = byName.get(service.toLowerCase());
      if (next === undefined || next.labels[stackLabel] !== labels[stackLabel]) continue;
      reached.add(next);
      if (next !== first && !next.isJob && condition !== 'completed') needed.add(next);
    }
  }
  return needed;
}

/** The names of the routed services whose requests need the service. A worker listens nowhere. */
export function frontsOf(upstream: UpstreamStatus | undefined): readonly string[] {
  return upstream?.listeners.length ? upstream.fronts : [];
}

/**
 * Whether all that is known speaks for a server that leaves its state to others. A worker or a scheduler
 * may listen for metrics, but the application does not call it. In doubt, requests wait instead.
 */
export function isStateless(upstream: UpstreamStatus | undefined): boolean {
  if (!upstream?.isCalled || upstream.isLast || upstream.hasAnonymousVolumes) return false;
  return !listensAsDatabase(upstream);
}

export function listensAsDatabase(upstream: UpstreamStatus | undefined): boolean {
  return upstream?.listeners.some((name) => statefulPorts.includes(name)) ?? false;
}
