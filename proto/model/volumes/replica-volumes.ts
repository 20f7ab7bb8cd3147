/**
 * Reads where the data of replicas is. Each replica has a resource in the store, which managers of
 * older versions keep unchanged. Its id has the name of the service, so that a service that is
 * created again finds it.
 */
import { ReplicaVolumes, type Resource, type Task } from '#proto/gen/swarm';
import { isTerminal, observedState } from '../task-state.ts';

export const replicaVolumesKind = 'shoal.replica-volumes';

export type ReplicaKey = Pick<ReplicaVolumes, 'serviceName' | 'replica'>;

export function replicaVolumesId({ serviceName, replica }: ReplicaKey): string {
  return `${replicaVolumesKind}/${serviceName}/${replica}`;
}

/** Resources are immutable, and the leader reads each many times. */
const decoded = new WeakMap<Resource, ReplicaVolumes>();

export function replicaVolumesOf(resource: Resource): ReplicaVolumes {
  const known = decoded.get(resource);
  if (known !== undefined) return known;
  const record = ReplicaVolumes.decode(resource.payload?.value ?? new Uint8Array(0));
  decoded.set(resource, record);
  return record;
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
