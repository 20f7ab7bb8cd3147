/** Counts tasks for the REPLICAS column of `docker service ls`. */

import { must } from '#lib/assert';
import { slices } from '#lib/slices';
import type { ReadTx } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { observedState } from '#model/base/task-state';
import { isDown } from '#model/node/basics';
import { isUnready } from '#model/probes/ready';
import { openRelease } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { serviceModeOf } from '#model/service/defaults';
import { hasFinishedWork } from '#model/service/finished-work';
import { isJob, isOfIteration } from '#model/service/iteration';
import {
  type ListServiceStatusesRequest,
  type ListServiceStatusesResponse,
  ListServiceStatusesResponseServiceStatus,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';

/** A removed service counts as one without tasks. */
export function statusOf(
  view: ReadTx,
  serviceId: string,
): ListServiceStatusesResponseServiceStatus {
  const service = view.service.get(serviceId);
  if (service === undefined) return ListServiceStatusesResponseServiceStatus.create({ serviceId });
  const tasks = view.task.where('service', serviceId);
  const counted = tasks.filter((task) => isOfIteration(service, task));
  return ListServiceStatusesResponseServiceStatus.create({
    serviceId,
    desiredTasks: desiredCount(service, counted),
    runningTasks: runningCount(view, service, counted),
    completedTasks: completedCount(service, counted),
    finishedTasks: finishedCount(service, counted),
    unreadyTasks: counted.filter((task) => isUnready(task) && isRunning(view, task)).length,
  });
}

function desiredCount(service: Service, tasks: readonly Task[]): number {
  if (service.runsInDocker) return 0;
  const { spec } = service;
  switch (serviceModeOf(spec)) {
    case 'replicated':
      return desiredReplicas(service);
    case 'replicated-job':
      return must(spec?.replicatedJob, 'the mode says so').maxConcurrent;
    case 'global':
      return desiredOfGlobal(tasks);
    case 'global-job':
      return tasks.filter((task) => {
        return (
          task.desiredState <= TaskState.COMPLETE && observedState(task) !== TaskState.COMPLETE
        );
      }).length;
  }
}

/** A node whose only task is held counts, too: clients take 0/0 for a service that is complete. */
function desiredOfGlobal(tasks: readonly Task[]): number {
  const nodesWith = (state: TaskState): readonly string[] =>
    tasks.filter(({ desiredState }) => desiredState === state).map(({ nodeId }) => nodeId);
  const released = nodesWith(TaskState.RUNNING);
  const held = new Set(nodesWith(TaskState.READY));
  for (const nodeId of released) held.delete(nodeId);
  return released.length + held.size;
}

/** A slot counts once during a release, although it may run a stable task and a canary. */
function runningCount(view: ReadTx, service: Service, tasks: readonly Task[]): number {
  const running = tasks.filter((task) => isRunning(view, task));
  if (openRelease(service) === undefined) return running.length;
  return new Set(running.map(({ slot }) => slot)).size;
}

/** Ignores a task whose node is down, although its last reported state is RUNNING. */
function isRunning(view: ReadTx, task: Task): boolean {
  if (observedState(task) !== TaskState.RUNNING) return false;
  return !isDown(view.node.get(task.nodeId));
}

/** A slot can complete twice if its first task completed on a node that was lost at that time. */
function completedCount({ spec }: Service, tasks: readonly Task[]): number {
  const completed = tasks.filter((task) => observedState(task) === TaskState.COMPLETE);
  if (!isJob(spec)) return completed.length;
  const isGlobal = spec?.globalJob !== undefined;
  const total = spec?.replicatedJob?.totalCompletions ?? Number.POSITIVE_INFINITY;
  const wanted = completed.filter(({ slot }) => slot < total);
  return new Set(wanted.map(({ slot, nodeId }) => (isGlobal ? nodeId : slot))).size;
}

/** A global service needs no such count, because it no longer desires a task that has ended. */
function finishedCount(service: Service, tasks: readonly Task[]): number {
  if (serviceModeOf(service.spec) !== 'replicated' || !tasks.some(hasFinishedWork)) return 0;
  const kept = tasks.filter(({ desiredState }) => desiredState < TaskState.REMOVE);
  const newest = new Map(kept.sort(compareCreation).map((task) => [task.slot, task]));
  const finished = [...newest.values()].filter(hasFinishedWork);
  return Math.min(finished.length, desiredCount(service, tasks));
}

/** Counting the tasks of these takes about a millisecond. */
const servicesPerTurn = 10;

/** Lets other work run meanwhile. `view` must be a committed one, which does not change. */
export async function listStatusesInTurns(
  view: ReadTx,
  request: ListServiceStatusesRequest,
): Promise<ListServiceStatusesResponse> {
  const statuses: ListServiceStatusesResponseServiceStatus[] = [];
  for await (const services of slices(request.services, servicesPerTurn)) {
    statuses.push(...services.map((id) => statusOf(view, id)));
  }
  return { statuses };
}
