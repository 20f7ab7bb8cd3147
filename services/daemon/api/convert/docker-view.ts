/**
 * Shows tasks and services as Docker's clients expect them. These clients take a service for finished
 * when the tasks that should run do run, and know nothing of the states that Shoal adds in between.
 */

import { isRunning, observedState, taskStateText } from '#model/base/task-state';
import { hasPrimaryCheck, primaryIdOf } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { isStandby } from '#model/release/release';
import {
  ReleaseStatusState,
  type Service,
  type ListServiceStatusesResponseServiceStatus as ServiceStatus,
  Task,
  TaskState,
  TaskStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { releaseRoleOf } from './release.ts';
import { taskJson } from './task.ts';

/**
 * A stop-first update holds the new task while the old one runs. It counts as one that should run, as
 * in a start-first update. Otherwise the list of such tasks would have only the old one, which runs.
 */
export function desiredStateForDocker({ desiredState, replacement }: Task): TaskState {
  const isPrepared = desiredState === TaskState.READY && replacement !== undefined;
  return isPrepared ? TaskState.RUNNING : desiredState;
}

/** Whether the task runs but may not serve yet: it is unready, or its release gives it no traffic. */
function isOnTrial(task: Task, service: Service | undefined): boolean {
  if (isUnready(task)) return true;
  if (service === undefined || !isRunning(task)) return false;
  return releaseRoleOf(service, task) === 'canary' && isStandby(service, task);
}

/** A task on trial is starting, like one that has not passed its health check. */
export function taskJsonForDocker(task: Task, service?: Service): ReturnType<typeof taskJson> {
  const json = taskJson(task, service);
  const { ContainerStatus: _, ...unstarted } = json.Status;
  // Clients use a container as soon as its task names it, and Docker names it only at its start.
  const status = observedState(task) < TaskState.STARTING ? unstarted : json.Status;
  return {
    ...json,
    Status: isOnTrial(task, service)
      ? { ...status, State: taskStateText(TaskState.STARTING) }
      : status,
    DesiredState: taskStateText(desiredStateForDocker(task)),
  };
}

/** What the service waits for in a step that Swarm lacks, and in which all tasks may run. */
function awaitedBy(service: Service, tasks: readonly Task[]): string | undefined {
  const { spec, specVersion, release, updateStatus } = service;
  if (release?.state === ReleaseStatusState.HOLDING) return 'the promotion of the release';
  const primaryId = primaryIdOf(service);
  if (primaryId === undefined && hasPrimaryCheck(spec?.task)) return 'a primary';
  if (updateStatus?.state !== UpdateStatusUpdateState.UPDATING) return undefined;
  if (updateStatus.reason?.waitCode) return 'the update to go on';
  const primary = tasks.find(({ id }) => id === primaryId);
  const isOld = primary !== undefined && primary.specVersion?.index !== specVersion?.index;
  return isOld ? 'the update of the primary' : undefined;
}

/** The id of a placeholder is this, and the start of the id of the task whose slot it shares. */
export const placeholderPrefix = 'waiting';

/**
 * A pending task that keeps the service's tasks from looking finished; undefined if none is needed. The
 * real ones must stay `running`, because proxies such as Traefik take their backends from the same list.
 */
export function placeholderAmong(tasks: readonly Task[], service?: Service): Task | undefined {
  if (service?.spec?.replicated === undefined) return undefined;
  if (tasks.some((task) => !isRunning(task) || isOnTrial(task, service))) return undefined;
  const beside = tasks.find(({ id }) => id === primaryIdOf(service)) ?? tasks[0];
  const awaited = awaitedBy(service, tasks);
  if (beside === undefined || awaited === undefined) return undefined;
  const { meta } = service;
  const message = `waiting for ${awaited}`;
  return Task.create({
    id: placeholderPrefix + beside.id.slice(0, -placeholderPrefix.length),
    // As the oldest of its slot, it is not the first line of `docker service ps`.
    meta,
    serviceId: service.id,
    slot: beside.slot,
    spec: beside.spec,
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.PENDING, message, timestamp: meta?.updatedAt }),
  });
}

/**
 * In Docker, the previous spec is the one before the last update, even if that changed nothing. Clients
 * compare the two specs to learn whether it did.
 */
export function serviceForDocker(service: Service): Service {
  const { spec, specVersion, repeatedSpecVersion } = service;
  const isRepeated = repeatedSpecVersion?.index === (specVersion?.index ?? 0);
  return isRepeated ? { ...service, previousSpec: spec } : service;
}

export function statusForDocker(status: ServiceStatus): ServiceStatus {
  return { ...status, runningTasks: Math.max(0, status.runningTasks - status.unreadyTasks) };
}
