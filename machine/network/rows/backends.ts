/** Says which endpoints of a table get connections, and which keep theirs. Pure. */
import { groupBy } from '#lib/collections';
import { EndpointState, type NetworkTable, type TableEndpoint } from '#proto/gen/shoal';

export function isServing({ state, serviceId }: TableEndpoint): boolean {
  return state === EndpointState.ENDPOINT_READY && serviceId !== '';
}

/** The endpoints that get new connections, by service. */
export function readyByService(
  endpoints: readonly TableEndpoint[],
  silentNodes: ReadonlySet<string>,
): ReadonlyMap<string, readonly TableEndpoint[]> {
  const ready = endpoints.filter((each) => isServing(each) && !silentNodes.has(each.nodeId));
  return groupBy(ready, ({ serviceId }) => serviceId);
}

/**
 * Addresses that connections may lead to. Endpoints that drain or are on standby keep their
 * connections, unless their node does not answer: then clients must choose another backend.
 */
export function backendsOf(
  table: NetworkTable,
  silentNodes: ReadonlySet<string>,
): ReadonlySet<string> {
  const { ENDPOINT_READY, ENDPOINT_DRAINING, ENDPOINT_STANDBY } = EndpointState;
  const backends = new Set<string>();
  for (const { state, serviceId, nodeId, addresses } of table.endpoints) {
    const isResting = state === ENDPOINT_DRAINING || state === ENDPOINT_STANDBY;
    const keepsFlows = isResting && !silentNodes.has(nodeId);
    if (serviceId === '' || (state !== ENDPOINT_READY && !keepsFlows)) continue;
    for (const address of addresses) backends.add(address);
  }
  return backends;
}

/** If two rows claim one address or port, the same one must win whatever their order in the table. */
export function inKeyOrder<T>(rows: readonly T[], keyOf: (row: T) => string): T[] {
  return rows.toSorted((one, other) => {
    const [first, second] = [keyOf(one), keyOf(other)];
    return first < second ? -1 : Number(first > second);
  });
}
