/** Reads and writes the operations that move, back up and restore volumes. */
import { VolumeOperation, VolumeOperationPhase } from '#proto/gen/swarm';
import { type ResourceView, type ResourceWriter, StoredKind } from './resources.ts';

const { STOPPING, COMMITTED, ABORTING, SUCCEEDED, FAILED } = VolumeOperationPhase;

export const volumeOperations = new StoredKind('shoal.volume-operation', VolumeOperation);

export function putOperation(tx: ResourceWriter, operation: VolumeOperation): void {
  volumeOperations.put(tx, operation.id, operation);
}

export function isOpen({ phase }: VolumeOperation): boolean {
  return phase !== SUCCEEDED && phase !== FAILED;
}

export function openOperations(view: ResourceView): readonly VolumeOperation[] {
  return volumeOperations.all(view).filter(isOpen);
}

/** Whether no task may start with the operation's volumes now. */
export function holdsTasks({ phase }: VolumeOperation): boolean {
  return phase === STOPPING || phase === COMMITTED || phase === ABORTING;
}

export function volumeNamesOf({ volumes }: VolumeOperation): readonly string[] {
  return volumes.map(({ name }) => name);
}
