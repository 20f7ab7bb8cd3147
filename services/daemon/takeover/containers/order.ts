/** Decides which containers wait for which, and runs work in that order and otherwise in parallel. */
import { type Container, composeLabels } from './docker-json.ts';
import { attachmentsOf, isLocal } from './networks.ts';
import { findPeer, needsOf, type Source } from './translate.ts';

/** By container id: the ids of those that come before it. It has no cycles. */
export type Order = ReadonlyMap<string, ReadonlySet<string>>;

type Edge = readonly [later: string, earlier: string];

/** The containers of the services in Compose's `depends_on`, and whether they must be healthy. */
export function dependenciesOf(
  { Config }: Container,
  { containers }: Source,
): { readonly id: string; readonly mustBeHealthy: boolean }[] {
  const { project, service, dependsOn } = composeLabels;
  return (Config.Labels?.[dependsOn] ?? '').split(',').flatMap((entry) => {
    const [name, condition] = entry.split(':');
    return containers
      .filter(({ Config: { Labels } }) => Labels?.[service] === name)
      .filter(({ Config: { Labels } }) => Labels?.[project] === Config.Labels?.[project])
      .map(({ Id }) => ({ id: Id, mustBeHealthy: condition === 'service_healthy' }));
  });
}

/** The ids of the containers to which this one has links on user-defined networks. */
function linkedOf({ NetworkSettings }: Container, source: Source): string[] {
  const links = Object.values(NetworkSettings.Networks ?? {}).flatMap(({ Links }) => Links ?? []);
  return links.flatMap((link) => findPeer(source, link.split(':', 1).join())?.Id ?? []);
}

/** A container without a fixed address could take that of one that starts after it. */
function addressEdges({ containers, networks }: Source): Edge[] {
  const members = containers.flatMap((container) =>
    attachmentsOf(container, networks)
      .filter(({ network }) => isLocal(network))
      .map(({ name, endpoint: { IPAMConfig: fixed } }) => {
        return {
          id: container.Id,
          name,
          isFixed: Boolean(fixed?.IPv4Address || fixed?.IPv6Address),
        };
      }),
  );
  return members
    .filter(({ isFixed }) => isFixed)
    .flatMap((first) =>
      members
        .filter(({ name, isFixed }) => name === first.name && !isFixed)
        .map(({ id }): Edge => [id, first.id]),
    );
}

function dependencyEdges(source: Source): readonly [needs: Edge[], dependencies: Edge[]] {
  const edges = (earlier: (container: Container) => string[]): Edge[] =>
    source.containers.flatMap((each) => earlier(each).map((id): Edge => [each.Id, id]));
  return [
    edges((each) => needsOf(each, source).map(({ Id }) => Id)),
    edges((each) => [
      ...dependenciesOf(each, source).map(({ id }) => id),
      ...linkedOf(each, source),
    ]),
  ];
}

/** Leaves out each edge that would close a cycle, so earlier edges take precedence. */
function orderOf({ containers }: Source, edges: readonly Edge[]): Order {
  const order = new Map(containers.map(({ Id }) => [Id, new Set<string>()]));
  for (const [later, earlier] of edges) {
    const reached = new Set([earlier]);
    for (const id of reached) for (const next of order.get(id) ?? []) reached.add(next);
    if (!reached.has(later)) order.get(later)?.add(earlier);
  }
  return order;
}

export function creationOrder(source: Source): Order {
  return orderOf(source, dependencyEdges(source)[0]);
}

/** A fixed address that is taken fails a start, so addresses come before Compose's dependencies. */
export function startOrder(source: Source): Order {
  const [needs, dependencies] = dependencyEdges(source);
  return orderOf(source, [...needs, ...addressEdges(source), ...dependencies]);
}

/** An application stops before its database, so that it can finish its work. */
export function stopOrder(source: Source): Order {
  const edges = dependencyEdges(source).flat();
  return orderOf(
    source,
    edges.map(([later, earlier]): Edge => [earlier, later]),
  );
}

/**
 * Runs `work` for each container, also after a failure: on the way back, all that can run must run.
 * Rejects with the first failure when all work has ended.
 */
export async function inOrder(order: Order, work: (id: string) => Promise<void>): Promise<void> {
  const runs = new Map<string, Promise<void>>();
  const failures: unknown[] = [];
  const run = (id: string): Promise<void> =>
    runs.getOrInsertComputed(id, () =>
      Promise.all([...(order.get(id) ?? [])].map(run))
        .then(() => work(id))
        .catch((error: unknown) => void failures.push(error)),
    );
  await Promise.all([...order.keys()].map(run));
  if (failures.length > 0) throw failures[0];
}
