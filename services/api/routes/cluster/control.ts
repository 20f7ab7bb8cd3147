/** Access to the cluster's control service, for the routes that need the cluster. */
import type { Client } from '#lib/rpc/types';
import type { ControlService } from '#proto/gen/swarm';
import type { Backend, ClusterCallOptions } from '../../backend.ts';
import type { ApiRequest } from '../../http/request.ts';
import { controlDeadlineMs } from '../../limits.ts';

export type Control = Client<typeof ControlService>;

/** Throws `unavailable` at once, with the reason, if this node cannot answer for the cluster. */
export function controlOf(backend: Backend): Control {
  return backend.swarm.control();
}

/** In a request, allows an old answer if there is no new one. In the answer, says how old it is. */
const staleHeader = 'shoal-stale';

/**
 * Options of a call that ends with the client's connection or after the deadline. `?stale=true`, or
 * a header for clients that cannot change the query, allows reads while the cluster has no leader.
 */
export function callOptions(request: ApiRequest): ClusterCallOptions {
  const options = { signal: request.signal, deadlineMs: controlDeadlineMs, actor: request.actor };
  if (!request.flag('stale') && request.header(staleHeader) === '') return options;
  return { ...options, onStale: (note) => request.answerHeaders.set(staleHeader, note) };
}
