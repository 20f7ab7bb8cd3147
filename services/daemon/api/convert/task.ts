/** Tasks as the API shows them. */

import { observedState, taskStateText } from '#model/base/task-state';
import { msOfDuration, rfc3339 } from '#model/base/time';
import { primaryIdOf } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import type { Reason } from '#model/reasons/sentences';
import { reasonOf, statusFor } from '#model/reasons/task';
import { hadNoPlace } from '#model/updates/vacancy';
import { errorWithVolumeNote } from '#model/volumes/replica-volumes';
import { type Service, type Task, TaskSpec, TaskState } from '#proto/gen/swarm';
import { encodeOrEmpty } from './codec.ts';
import { ifSet, metaJson } from './meta.ts';
import { networkAttachmentJson } from './network.ts';
import { releaseRoleOf } from './release.ts';
import { genericResource, port } from './spec/common.ts';
import { taskSpec } from './spec/task-spec.ts';

/** Shows an evicted task that has stopped as Swarm does. */
function withEviction(task: Task): Task {
  if (task.eviction === '' || task.status?.state !== TaskState.SHUTDOWN) return task;
  const message = 'task rejected by constraint enforcer';
  const detail = [task.eviction, task.status.err].filter(Boolean).join('; ');
  const { err } = statusFor({ code: 'evicted', detail });
  // Clients warn of a task that had to be killed, so that code wins.
  const { reason } = statusFor({ code: reasonOf(task)?.code === 'killed' ? 'killed' : 'evicted' });
  return { ...task, status: { ...task.status, state: TaskState.REJECTED, message, err, reason } };
}

function reasonJson({ code, service, oldTask, volume, nodeId, hostname }: Reason) {
  return {
    Code: code,
    ...ifSet('Service', service),
    ...ifSet('OldTask', oldTask),
    ...ifSet('Volume', volume),
    ...ifSet('NodeID', nodeId),
    ...ifSet('Hostname', hostname),
  };
}

function statusJson(task: Task) {
  const { status } = task;
  const container = status?.container;
  const ports = status?.portStatus?.ports ?? [];
  const err = errorWithVolumeNote(task);
  const reason = status?.err ? reasonOf(task) : ({ code: 'without-data' } as const);
  const ranFor = status?.state === TaskState.COMPLETE ? status.ranFor : undefined;
  return {
    Timestamp: rfc3339(status?.timestamp),
    State: taskStateText(observedState(task)),
    ...ifSet('Message', status?.message),
    ...ifSet('Err', err),
    // Docker's API does not have these two fields.
    ...ifSet('RanForMs', ranFor && msOfDuration(ranFor)),
    ...ifSet('Reason', err && reason ? reasonJson(reason) : undefined),
    ...(container && {
      ContainerStatus: {
        ContainerID: container.containerId,
        PID: container.pid,
        ExitCode: container.exitCode,
        ...ifSet('ExitCodeUnknown', container.isExitCodeUnknown || undefined),
        ...ifSet('ImageDigest', container.imageDigest),
        ...listed('AnonymousVolumes', container.anonymousPaths),
        ...(Object.keys(container.folderKinds).length > 0 && {
          FolderKinds: container.folderKinds,
        }),
      },
    }),
    PortStatus: listed('Ports', ports.map(port.encode)),
  };
}

function listed<K extends string, V>(key: K, values: readonly V[]) {
  return ifSet(key, values.length === 0 ? undefined : values);
}

/** With the task's service, it also says which side of a release the task is on. */
export function taskJson(task: Task, service?: Service) {
  return {
    ID: task.id,
    ...metaJson(task.meta),
    ...ifSet('Name', task.annotations?.name),
    Labels: task.annotations?.labels ?? {},
    Spec: encodeOrEmpty(TaskSpec, taskSpec, task.spec),
    ...ifSet('ServiceID', task.serviceId),
    ...ifSet('Slot', task.slot),
    ...ifSet('NodeID', task.nodeId),
    Status: statusJson(withEviction(task)),
    DesiredState: taskStateText(task.desiredState),
    ...listed('NetworksAttachments', task.networks.map(networkAttachmentJson)),
    ...listed(
      'GenericResources',
      task.assignedGenericResources.map((entry) => genericResource.encode(entry)),
    ),
    ...(task.jobIteration && { JobIteration: { Index: task.jobIteration.index } }),
    Volumes: task.volumes.map(({ id, source, target }) => ({
      ID: id,
      Source: source,
      Target: target,
    })),
    // Docker's API does not have these fields.
    ...listed('GPUs', task.assignedGpus),
    ...ifSet('ReleaseRole', releaseRoleOf(service, task)),
    ...(primaryIdOf(service) === task.id ? { Primary: true } : {}),
    ...(isUnready(task) ? { Unready: true } : {}),
    ...(hadNoPlace(task) ? { HadNoPlace: true } : {}),
  };
}
