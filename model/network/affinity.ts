/** Session affinity: whether a client always reaches the same backend. */
import type { ServiceSpec } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

/** Whether the client's address chooses the backend, in the same way on every node. */
export function hasAffinity(spec: ServiceSpec | undefined): boolean {
  return readStored(spec?.annotations?.labels, settings.affinity) === 'client';
}
