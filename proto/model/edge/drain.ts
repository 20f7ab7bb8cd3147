/** How long a task that is to stop may finish the requests of the edge. */
import type { TableEndpoint, TableService } from '#proto/gen/shoal';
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
