/** Finds the replicas that use the volumes of an operation, so that a client can wait for them. */

import { hasFailed, isActive, observedState, taskStateText } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { isUnready, readyTimeoutMsOf } from '#model/probes/ready';
import { reasonOf } from '#model/reasons/task';
import type { ResourceView } from '#model/stored/stored-kind';
import { volumeNamesOf } from '#model/volumes/operations';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import {
  ListServicesRequestFilters,
  type ReplicaVolumes,
  type Service,
  type Task,
  TaskState,
  type VolumeOperation,
} from '#proto/gen/swarm';
import { ifSet } from '../../convert/meta.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, callOptions, listTasks } from '../cluster/control.ts';

/** A follower's copy of the records may still name the former owner. */
function recordsOf(view: ResourceView, operation: VolumeOperation): readonly ReplicaVolumes[] {
  const names = volumeNamesOf(operation);
  const nodeIds = [operation.fromNodeId, operation.toNodeId];
  return replicaVolumes
    .all(view)
    .filter(({ places }) =>
      places.some(({ name, nodeId }) => names.includes(name) && nodeIds.includes(nodeId)),
    );
}

function createdMs({ meta }: Task): number {
  return msOfTimestamp(meta?.createdAt);
}

/**
 * `tasks` are those of one replica since the operation began, `current` is the one to run, and
 * `stopped` the one that the operation has stopped.
 */
export function replicaJson(
  service: Service,
  name: string,
  current: Task,
  tasks: readonly Task[],
  stopped?: Task,
) {
  const failed = tasks.findLast(hasFailed);
  const state = isUnready(current) ? TaskState.STARTING : observedState(current);
  return {
    Name: name,
    TaskID: current.id,
    State: taskStateText(state),
    // Set while it counts as starting because of its ready check.
    ...ifSet('ReadyTimeoutMs', isUnready(current) ? readyTimeoutMsOf(service.spec) : undefined),
    // Why the task waits, or why it or the one before it has failed.
    ...ifSet(
      'Problem',
      state === TaskState.RUNNING ? '' : current.status?.err || failed?.status?.err,
    ),
    // Set if the stopped task had to be killed.
    ...ifSet(
      'StopError',
      stopped && reasonOf(stopped)?.code === 'killed' ? stopped.status?.err : '',
    ),
  };
}

function replicasOf(
  service: Service,
  records: readonly ReplicaVolumes[],
  tasks: readonly Task[],
  operation: VolumeOperation,
): ReturnType<typeof replicaJson>[] {
  const sinceMs = msOfTimestamp(operation.createdAt);
  const name = service.spec?.annotations?.name ?? '';
  const byReplica = Map.groupBy(tasks, ({ slot, nodeId }) => (slot === 0 ? nodeId : String(slot)));
  return records
    .filter(({ serviceName }) => serviceName === name.toLowerCase())
    .flatMap(({ replica }) => {
      const own = (byReplica.get(replica) ?? []).toSorted((a, b) => createdMs(a) - createdMs(b));
      const current = own.findLast(({ desiredState }) => isActive(desiredState));
      const recent = own.filter((task) => createdMs(task) >= sinceMs);
      // A replica that is scaled away has nothing to start, and one that is not restarted has failed.
      const shown = current ?? recent.slice(-1).find(hasFailed);
      const stopped = own.find(({ stoppedFor }) => stoppedFor === operation.id);
      return shown === undefined
        ? []
        : [replicaJson(service, `${name}.${replica}`, shown, recent, stopped)];
    });
}

/** Leaves out jobs, whose tasks need not run. */
export async function readReplicas(
  control: Control,
  view: ResourceView,
  request: ApiRequest,
  operation: VolumeOperation,
): Promise<ReturnType<typeof replicaJson>[]> {
  const records = recordsOf(view, operation);
  if (records.length === 0) return [];
  const names = [...new Set(records.map(({ serviceName }) => serviceName))];
  const filters = ListServicesRequestFilters.create({ names });
  const { services } = await control.listServices({ filters }, callOptions(request));
  const lasting = services.filter(({ spec }) => !spec?.replicatedJob && !spec?.globalJob);
  if (lasting.length === 0) return [];
  const tasks = await listTasks(control, request, { serviceIds: lasting.map(({ id }) => id) });
  const byService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return lasting.flatMap((service) =>
    replicasOf(service, records, byService.get(service.id) ?? [], operation),
  );
}
