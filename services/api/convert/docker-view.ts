/**
 * Shows tasks and services as Docker's clients expect them. These clients take a service for finished
 * when the tasks that should run do run, and know nothing of the states that Shoal adds in between.
 */
import {
  type Service,
  type ListServiceStatusesResponseServiceStatus as ServiceStatus,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { isUnready } from '#proto/model/ready';
import { isStandby } from '#proto/model/release/release';
import { isRunning, observedState, taskStateText } from '#proto/model/task-state';
import { releaseRoleOf } from './release.ts';
import { taskJson } from './task.ts';

/**
 * A stop-first update holds the new task while the old one runs. It counts as one that should run, as
 * in a start-first update. Otherwise the list of such tasks would have only the old one, which runs.
 */
export function desiredStateForDocker({ desiredState, replacement }: Task): TaskState {
  const isHeld = desiredState === TaskState.READY && replacement !== undefined;
  return isHeld ? TaskState.RUNNING : desiredState;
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
