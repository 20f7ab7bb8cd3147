/** Decides whether a dependency is met: a pure function of the other service and its tasks. */

import { hasFailed, observedState } from '#model/base/task-state';
import { isLost } from '#model/node/basics';
import { isPassedOver } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { desiredReplicas } from '#model/scaling/replicas';
import { isGlobal, replicasOf, serviceModeOf } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import type { Dependency } from '#model/settings/types/dependencies';
import { makesSameContainer } from '#model/updates/container-identity';
import {
  type Service,
  type Task,
  TaskSpec,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { groupSlots, representatives, type Slot } from '../slot.ts';
import { isActive, type NodeLookup, specVersionOf } from '../task.ts';

const noSpec = TaskSpec.create();

/** A service that others depend on. */
export interface Target {
  readonly service: Service;
  readonly tasks: readonly Task[];
}

/** `target` is undefined if there is no such service. */
export function isMet(
  { condition, isOptional }: Dependency,
  target: Target | undefined,
  nodeOf: NodeLookup,
): boolean {
  if (target === undefined) return isOptional;
  const { service } = target;
  // Docker runs the service, so Shoal cannot wait for it.
  if (service.runsInDocker) return true;
  // As in Compose: a service that was scaled to zero holds up no other.
  if (isScaledToZero(service)) return true;
  const slots = currentSlots(target);
  if (isOptional && slots.some(({ tasks }) => tasks.some(hasFailed))) return true;
  if (condition === 'completed') {
    return hasCompleted(service, slots, nodeOf) && (isOptional || !hasUnknownResult(target));
  }
  const { STARTING, RUNNING, COMPLETE } = TaskState;
  // An agent reports RUNNING once the health check, if there is one, has succeeded.
  const from = condition === 'started' ? STARTING : RUNNING;
  // An update that has tolerated a failure may retry the new task for ever, while the old one serves.
  const isUpdated = service.updateStatus?.state === UpdateStatusUpdateState.COMPLETED;
  return slots.flatMap(isUpdated ? representatives : stayingTasks).some((task) => {
    if (condition === 'healthy' && (isPassedOver(service, task) || isUnready(task))) return false;
    const state = observedState(task);
    return state === COMPLETE || (isActive(task) && state >= from && state <= RUNNING);
  });
}

/** Whether a task that counts as completed may have failed. */
export function hasUnknownResult(target: Target): boolean {
  return currentSlots(target).some(({ tasks }) =>
    tasks.some(
      (task) => task.status?.container?.isExitCodeUnknown && isCompletion(target.service, task),
    ),
  );
}

/** Leaves out an old task that a stop-first update stops as soon as the new one is prepared. */
function stayingTasks(slot: Slot): readonly Task[] {
  const tasks = representatives(slot);
  return tasks.filter(({ id }) => !tasks.some((next) => next.replacement?.oldTaskId === id));
}

function isScaledToZero({ spec }: Service): boolean {
  const job = spec?.replicatedJob;
  if (job !== undefined) return job.totalCompletions === 0 || job.maxConcurrent === 0;
  return serviceModeOf(spec) === 'replicated' && replicasOf(spec) === 0;
}

/** Of a job, only the tasks of the current run count. */
function currentSlots({ service, tasks }: Target): Slot[] {
  const grouping = isGlobal(service) ? 'by-node' : 'by-number';
  const current = tasks.filter(
    (task) => isOfIteration(service, task) && task.desiredState < TaskState.REMOVE,
  );
  return [...groupSlots(current, grouping).values()];
}

/** Whether every replica has exited with code 0, with the current spec. */
function hasCompleted(service: Service, slots: readonly Slot[], nodeOf: NodeLookup): boolean {
  const completed = slots.filter(({ tasks }) => tasks.some((task) => isCompletion(service, task)));
  if (completed.length === 0) return false;
  const mode = serviceModeOf(service.spec);
  if (mode === 'replicated') return completed.length >= desiredReplicas(service);
  if (mode === 'replicated-job') {
    const total = service.spec?.replicatedJob?.totalCompletions ?? 0;
    return completed.filter(({ key }) => key.slot < total).length >= total;
  }
  const open = slots.filter((slot) => !completed.includes(slot)).flatMap(representatives);
  // No other node takes over the tasks of a node that is down or was drained.
  return !open.some((task) => hasFailed(task) || (isActive(task) && !isLost(nodeOf(task.nodeId))));
}

function isCompletion(service: Service, task: Task): boolean {
  if (observedState(task) !== TaskState.COMPLETE) return false;
  if (isJob(service.spec) || specVersionOf(task) === specVersionOf(service)) return true;
  const [before = noSpec, now = noSpec] = [task.spec, service.spec?.task];
  return makesSameContainer(before, now);
}
