/** Waits until no node sends new connections to a container that is to stop. */

import type { Clock } from '#lib/clock';
import { replacedDrainMs, replaces, requestsDrainMs } from '#model/edge/drain';
import { isMesh } from '#model/network/network';
import { findEndpoint, findService } from '#model/network/table-rows';
import { EndpointState, type NetworkTable, type TableEndpoint } from '#proto/gen/shoal';
import { type Task, TaskState } from '#proto/gen/swarm';
import { type TableSource, waitForTables } from '../table-source.ts';

/**
 * Other nodes apply a change within tenths of a second; a change of the leader takes a second or
 * two. The leader itself waits no longer than this for a node that hangs
 * (manager/traffic/network-tables/limits.ts).
 */
const drainMs = 10_000;

export interface DrainDeps {
  readonly clock: Clock;
  readonly tables: Pick<TableSource, 'tables' | 'onChange' | 'isConnected' | 'isDrained'>;
}

export type StoppingTask = Pick<Task, 'status' | 'endpoint' | 'routePorts'>;

/**
 * Resolves when no node sends new connections to the task any more: at once if none did, and after
 * `drainMs`, or the longer time of its routes or of a replaced task, in any case. During a change of
 * the leader it keeps waiting, because other nodes may not know yet. `task` is the managers' view. It
 * counts where this node's tables may be older than those of other nodes, or were lost.
 */
export async function waitForDrain(
  deps: DrainDeps,
  taskId: string,
  signal: AbortSignal,
  task?: StoppingTask,
): Promise<void> {
  const { tables } = deps;
  const isRunning = task?.status?.state === TaskState.RUNNING;
  const { virtualIps = [], ports = [] } = task?.endpoint ?? {};
  const isRouted = Object.keys(task?.routePorts ?? {}).length > 0;
  const mayServe = isRunning && (virtualIps.length > 0 || ports.some(isMesh) || isRouted);
  let hasServed = false;
  const isDone = (): boolean => {
    hasServed ||= isServing(tables.tables(), taskId, isRunning);
    const isUncertain = tables.isConnected ? isReadyOnOverlay(tables.tables(), taskId) : mayServe;
    const mustWait = hasServed || isUncertain;
    return !mustWait || tables.isDrained(taskId);
  };
  const limitMs = isRouted ? Math.max(drainMs, requestsMsOf(tables.tables(), taskId)) : drainMs;
  await waitForTables(deps, limitMs, isDone, signal);
  if (limitMs >= replacedDrainMs || isDone() || !isReplaced(tables.tables(), taskId)) return;
  await waitForTables(deps, replacedDrainMs - limitMs, isDone, signal);
}

/** Whether another task of the same service gets the new connections. */
export function hasOtherBackends(tables: readonly NetworkTable[], taskId: string): boolean {
  return tables.some((table) => {
    const own = findEndpoint(table, taskId);
    const serves = ({ serviceId, state }: TableEndpoint): boolean =>
      serviceId === own?.serviceId && state === EndpointState.ENDPOINT_READY;
    return table.endpoints.some((other) => other !== own && serves(other));
  });
}

function isReplaced(tables: readonly NetworkTable[], taskId: string): boolean {
  return tables.some((table) => {
    const old = findEndpoint(table, taskId);
    return old !== undefined && table.endpoints.some((next) => replaces(next, old));
  });
}

/**
 * Whether the table of an overlay still lists the task as ready. Pending changes may first
 * give the task's service a virtual address, as an update from `dnsrr` to `vip` does.
 */
function isReadyOnOverlay(tables: readonly NetworkTable[], taskId: string): boolean {
  return tables.some(
    (table) =>
      !table.gateway && findEndpoint(table, taskId)?.state === EndpointState.ENDPOINT_READY,
  );
}

function requestsMsOf(tables: readonly NetworkTable[], taskId: string): number {
  const table = tables.find(({ gateway }) => gateway);
  const endpoint = table && findEndpoint(table, taskId);
  return table && endpoint ? requestsDrainMs(endpoint, findService(table, endpoint.serviceId)) : 0;
}

/** Whether nodes may send connections to the task, as a backend of an address, port or route. */
function isServing(tables: readonly NetworkTable[], taskId: string, isRunning: boolean): boolean {
  return tables.some((table) => {
    const endpoint = findEndpoint(table, taskId);
    if (endpoint === undefined) return false;
    if (endpoint.state === EndpointState.ENDPOINT_STARTING && !isRunning) return false;
    const service = findService(table, endpoint.serviceId);
    if (service === undefined) return false;
    return service.virtualIps.length + service.ports.length + service.routes.length > 0;
  });
}
