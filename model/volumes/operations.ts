/** Reads and writes the operations that move, back up and restore volumes. */
import {
  type Backup,
  VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { type ResourceView, type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';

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
export function blocksTasks({ phase }: VolumeOperation): boolean {
  return phase === STOPPING || phase === COMMITTED || phase === ABORTING;
}

export function volumeNamesOf({ volumes }: VolumeOperation): readonly string[] {
  return volumes.map(({ name }) => name);
}

/**
 * The node whose tasks are stopped and whose volumes are fenced. In a recovery this is the new
 * owner, where a replica may have started without its data.
 */
export function holderOf({ isRecovery, fromNodeId, toNodeId }: VolumeOperation): string {
  return isRecovery ? toNodeId : fromNodeId;
}

/** Whether a restore fills a volume with another name, and leaves that of the backup alone. */
export function isCopy({ name, backup }: { name: string; backup?: Backup | undefined }): boolean {
  return backup !== undefined && backup.volumeName !== name;
}

/** `move`, `restore`, `recover` or `backup`, as in commands and events. */
export function verbOf({ kind, isRecovery }: VolumeOperation): string {
  if (kind === VolumeOperationKind.RESTORE) return isRecovery ? 'recover' : 'restore';
  return kind === VolumeOperationKind.MOVE ? 'move' : 'backup';
}

/** The open operation that has a volume of this name on the node, or brings one there. */
export function operationOn(
  view: ResourceView,
  nodeId: string,
  name: string,
): VolumeOperation | undefined {
  return openOperations(view).find(
    ({ fromNodeId, toNodeId, volumes }) =>
      (fromNodeId === nodeId || toNodeId === nodeId) && volumes.some((one) => one.name === name),
  );
}
