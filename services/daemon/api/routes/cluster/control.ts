/** Access to the cluster's control service, for the routes that need the cluster. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { ReadTx } from '#manager/state/store/types';
import {
  type ControlService,
  ListNodesRequestFilters,
  ListTasksRequestFilters,
  type Node,
  type Task,
} from '#proto/gen/swarm';
import type { Backend, ClusterCallOptions } from '../../backend.ts';
import type { ApiRequest } from '../../http/request.ts';
import { controlDeadlineMs } from '../../limits.ts';

export type Control = Client<typeof ControlService>;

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

export async function listNodes(
  control: Control,
  request: ApiRequest,
  wanted?: Partial<ListNodesRequestFilters>,
): Promise<readonly Node[]> {
  const filters = wanted && ListNodesRequestFilters.create(wanted);
  return (await control.listNodes({ filters }, callOptions(request))).nodes;
}

export async function listTasks(
  control: Control,
  request: ApiRequest,
  wanted?: Partial<ListTasksRequestFilters>,
): Promise<readonly Task[]> {
  const filters = wanted && ListTasksRequestFilters.create(wanted);
  return (await control.listTasks({ filters }, callOptions(request))).tasks;
}

/** Returns this node's copy of the cluster's state, or undefined if it is not a running manager. */
export function localView(swarm: Backend['swarm']): ReadTx | undefined {
  try {
    return swarm.localStore().view;
  } catch (error) {
    if (isShoalError(error, 'unavailable')) return undefined;
    throw error;
  }
}

/** Explains a call that the leader does not know. `lack` continues "a version". */
export function olderLeader(lack: string): (error: unknown) => never {
  return (cause) => {
    if (!isShoalError(cause, 'unimplemented')) throw cause;
    const message = `the leader runs a version ${lack}: upgrade all managers`;
    throw new ShoalError('unimplemented', message, { cause });
  };
}
