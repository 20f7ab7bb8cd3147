/** Says which endpoints of a table get connections, and which keep theirs. Pure. */
import {
  EndpointRole,
  EndpointState,
  type NetworkTable,
  type TableEndpoint,
} from '#proto/gen/shoal';

export function isServing({ state, serviceId }: TableEndpoint): boolean {
  return state === EndpointState.ENDPOINT_READY && serviceId !== '';
}

/** Leaves out the tasks on less fit nodes, unless there are no others. */
export function fittestOf(endpoints: readonly TableEndpoint[]): readonly TableEndpoint[] {
  const fit = endpoints.filter(({ isAvoided }) => !isAvoided);
  return fit.length > 0 ? fit : endpoints;
}

/** The endpoints that can take new connections, by service. Pass them through `fittestOf`. */
export function readyByService(
  endpoints: readonly TableEndpoint[],
  silentNodes: ReadonlySet<string>,
): ReadonlyMap<string, readonly TableEndpoint[]> {
  const ready = endpoints.filter((each) => isServing(each) && !silentNodes.has(each.nodeId));
  return Map.groupBy(ready, ({ serviceId }) => serviceId);
}

/**
 * Whether the task is gone for good although it has a row. A silent node alone may return, and the
 * containers of a node whose daemon has died still answer.
 */
export function isGone(endpoint: TableEndpoint, silentNodes: ReadonlySet<string>): boolean {
  return endpoint.isGivenUp && silentNodes.has(endpoint.nodeId);
}

/** Returns the same object if no endpoint is gone. */
export function withoutGone(table: NetworkTable, silentNodes: ReadonlySet<string>): NetworkTable {
  if (silentNodes.size === 0) return table;
  const endpoints = table.endpoints.filter((each) => !isGone(each, silentNodes));
  return endpoints.length === table.endpoints.length ? table : { ...table, endpoints };
}

/** The addresses that keep their connections, whether or not they get new ones. */
export function backendsOf(
  table: NetworkTable,
  silentNodes: ReadonlySet<string>,
): ReadonlySet<string> {
  return new Set(withoutGone(table, silentNodes).endpoints.flatMap(({ addresses }) => addresses));
}

export function isReplica({ role }: TableEndpoint): boolean {
  return role === EndpointRole.ROLE_REPLICA;
}

/** The addresses that keep only their direct connections, because another task is the primary. */
export function replicasOf({ endpoints }: NetworkTable): ReadonlySet<string> {
  return new Set(endpoints.filter(isReplica).flatMap(({ addresses }) => addresses));
}

/** If two rows claim one address or port, the same one must win whatever their order in the table. */
export function inKeyOrder<T>(rows: readonly T[], keyOf: (row: T) => string): T[] {
  return rows.toSorted((one, other) => {
    const [first, second] = [keyOf(one), keyOf(other)];
    return first < second ? -1 : Number(first > second);
  });
}
