/** Adds to a stored operation what only the leader's memory knows. */
import { type VolumeOperation, VolumeOperationStatus } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

export function statusOf(
  deps: Pick<ControlDeps, 'volumeOperations'>,
  operation: VolumeOperation,
): VolumeOperationStatus {
  const running = deps.volumeOperations?.();
  return running?.statusOf(operation) ?? VolumeOperationStatus.create({ operation });
}
