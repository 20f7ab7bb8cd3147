/**
 * Reads where the data of replicas is. Each replica has a resource in the store. Its id has the name
 * of the service, so that a service that is created again finds it.
 */

import { ReplicaVolumes, type Task } from '#proto/gen/swarm';
import { isTerminal, observedState } from '../base/task-state.ts';
import { StoredKind } from '../stored/stored-kind.ts';

export const replicaVolumes = new StoredKind('shoal.replica-volumes', ReplicaVolumes);

export type ReplicaKey = Pick<ReplicaVolumes, 'serviceName' | 'replica'>;

export function replicaVolumesKey({ serviceName, replica }: ReplicaKey): string {
  return `${serviceName}/${replica}`;
}

/**
 * What `service ps` shows in the column ERROR, the only free text that Docker's client prints. It
 * includes the note that the task has started without the data of its replica.
 */
export function errorWithVolumeNote(task: Task): string {
  const err = task.status?.err ?? '';
  const note = task.localVolumes?.note ?? '';
  const hasNeverRun = isTerminal(observedState(task)) && !task.status?.container?.containerId;
  if (note === '' || hasNeverRun) return err;
  return err === '' ? note : `${err}; ${note}`;
}
