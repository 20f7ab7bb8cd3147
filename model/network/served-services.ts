/** Which services and routes of a network can be reached: those with an endpoint that is ready. */
import { EndpointState, type TableEndpoint } from '#proto/gen/shoal';

/**
 * Returns ids of services and keys of routes. An attached container has no service and counts under
 * the id of its task. An endpoint on the gateway network has no address until its node reports it.
 */
export function servedServices(endpoints: Iterable<TableEndpoint>): ReadonlySet<string> {
  const served = new Set<string>();
  for (const { state, taskId, serviceId, addresses, routePorts } of endpoints) {
    if (state !== EndpointState.ENDPOINT_READY || addresses.length === 0) continue;
    served.add(serviceId === '' ? taskId : serviceId);
    for (const key of Object.keys(routePorts)) served.add(key);
  }
  return served;
}
