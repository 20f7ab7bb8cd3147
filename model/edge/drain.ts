/** How long a task that is to stop goes on serving. */
import {
  EndpointRole,
  EndpointState,
  type TableEndpoint,
  type TableService,
} from '#proto/gen/shoal';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

const defaultMs = readStored(undefined, settings.routeDrain);

/** 0 for an endpoint without routes. */
export function requestsDrainMs(
  { routePorts }: TableEndpoint,
  service: TableService | undefined,
): number {
  return Object.keys(routePorts).length === 0 ? 0 : service?.drainMs || defaultMs;
}

/**
 * How long a replaced task waits for nodes that have not learnt of its replacement, and would have no
 * backend without it. Its slot is served meanwhile, so the wait costs only the task's resources.
 */
export const replacedDrainMs = 60_000;

/** Whether `next` serves in the place of `old`. A former primary must not serve beside the new one. */
export function replaces(next: TableEndpoint, old: TableEndpoint): boolean {
  const isSameSlot = next.slot === old.slot && (old.slot !== 0 || next.nodeId === old.nodeId);
  const serves =
    next.state === EndpointState.ENDPOINT_READY && next.role === EndpointRole.ROLE_NONE;
  return next.serviceId === old.serviceId && next.taskId !== old.taskId && isSameSlot && serves;
}
