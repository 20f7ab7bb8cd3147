/** Waits until no node sends new connections to a container that is to stop. */

import type { Clock } from '#lib/clock';
import type { NetworkTable } from '#proto/gen/shoal';
import { EndpointState } from '#proto/gen/shoal';
import { type TableSource, waitForTables } from '../table-source.ts';

/**
 * Other nodes apply a change within tenths of a second; a change of the leader takes a second or
 * two. The leader itself waits no longer than this for a node that hangs
 * (manager/network-tables/limits.ts).
 */
const drainMs = 10_000;

export interface DrainDeps {
  readonly clock: Clock;
  readonly tables: Pick<TableSource, 'tables' | 'onChange' | 'isDrained'>;
}

/**
 * Resolves when no node sends new connections to the task any more: at once if none did, and after
 * `drainMs` in any case. During a change of the leader it keeps waiting, because other nodes may
 * not know yet. `isRunning` is the managers' view: other nodes may then have a newer table, in which
 * the task is ready.
 */
export function waitForDrain(
  deps: DrainDeps,
  taskId: string,
  signal: AbortSignal,
  isRunning = false,
): Promise<void> {
  const { tables } = deps;
  if (!isServing(tables.tables(), taskId, isRunning)) return Promise.resolve();
  return waitForTables(deps, drainMs, () => tables.isDrained(taskId), signal);
}

/** Whether nodes may send connections to the task, as a backend of an address or a port. */
function isServing(tables: readonly NetworkTable[], taskId: string, isRunning: boolean): boolean {
  return tables.some(({ endpoints, services }) => {
    const endpoint = endpoints.find((each) => each.taskId === taskId);
    if (endpoint === undefined) return false;
    if (endpoint.state === EndpointState.ENDPOINT_STARTING && !isRunning) return false;
    const service = services.find(({ serviceId }) => serviceId === endpoint.serviceId);
    return service !== undefined && service.virtualIps.length + service.ports.length > 0;
  });
}
