/** Judges whether a service is as its user wants it. */
import { isDeepStrictEqual } from 'node:util';
import { observedState } from '#model/base/task-state';
import { restartPolicyOf } from '#model/service/defaults';
import {
  type Node,
  NodeSpecAvailability,
  RestartPolicyRestartCondition,
  type Service,
  type Task,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { unmetConstraint } from './placement.ts';
import { nameOf } from './services.ts';
import {
  describe,
  endedByItself,
  isRunning,
  isSameRun,
  isWanted,
  revisionOf,
  type TaskRecord,
  taskLog,
} from './task-log.ts';

const { UPDATING, ROLLBACK_STARTED, PAUSED, ROLLBACK_PAUSED } = UpdateStatusUpdateState;

export function isUpdating({ updateStatus }: Service): boolean {
  return updateStatus?.state === UPDATING || updateStatus?.state === ROLLBACK_STARTED;
}

export function isPaused({ updateStatus }: Service): boolean {
  return updateStatus?.state === PAUSED || updateStatus?.state === ROLLBACK_PAUSED;
}

/** Compares the parts of a spec that users of the simulator change to get another container. */
export function hasSpecOf(service: Service, task: Task): boolean {
  const [wanted, actual] = [service.spec?.task, task.spec].map((spec) => {
    const { image, env, args, healthcheck } = spec?.container ?? {};
    return [spec?.forceUpdate, image, env, args, healthcheck?.test];
  });
  return isDeepStrictEqual(wanted, actual);
}

/** Whether the update has tried the slot, and the new task has ended by itself. */
export function hasFailedAttempt(service: Service, slot: readonly TaskRecord[]): boolean {
  return slot.some(({ task }) => revisionOf(task) === revisionOf(service) && endedByItself(task));
}

/** Whether the restart policy lets the slot stay empty after this task. */
function isGivenUp({ task, slot }: TaskRecord): boolean {
  const { condition, maxAttempts } = restartPolicyOf(task.spec);
  if (condition === RestartPolicyRestartCondition.NONE) return true;
  const hasCompleted = observedState(task) === TaskState.COMPLETE;
  if (condition === RestartPolicyRestartCondition.ON_FAILURE && hasCompleted) return true;
  const ends = slot.filter((it) => isSameRun(it.task, task) && endedByItself(it.task));
  return maxAttempts > 0 && ends.length > maxAttempts;
}

function slotProblem(
  cluster: SimCluster,
  service: Service,
  slot: readonly TaskRecord[],
  mayWait: (record: TaskRecord) => boolean,
): string | undefined {
  const wanted = slot.filter(({ task }) => isWanted(task));
  const last = slot.at(-1);
  if (wanted.length === 0) {
    return last && !isGivenUp(last) ? `${describe(last.task)} is not replaced` : undefined;
  }
  const mayBeOld = isPaused(service) || hasFailedAttempt(service, last?.slot ?? []);
  for (const record of wanted) {
    const { task } = record;
    if (!isRunning(task) && !mayWait(record)) return `${describe(task)} does not run`;
    if (!isRunning(task) || mayBeOld) continue;
    if (!hasSpecOf(service, task)) return `${describe(task)} has an old spec`;
    const node = cluster.view.node.get(task.nodeId);
    const unmet = node && unmetConstraint(service.spec?.task, node);
    if (unmet !== undefined) return `the node of ${describe(task)} does not meet ${unmet}`;
  }
  return undefined;
}

/**
 * Whether the update tells its user that a new task lacks an address or a host port. It fails ten
 * minutes later, which is longer than a run. The feature `networks` checks that the lack is real.
 */
function awaitsDeadline(cluster: SimCluster, { id, updateStatus }: Service): boolean {
  const isAwaited = ({ id: taskId, status }: Task): boolean =>
    /has no free address|host-mode port/.test(status?.err ?? '') &&
    updateStatus?.reason?.wait.includes(`waiting for task ${taskId}`) === true;
  return cluster.view.task.where('service', id).filter(isWanted).some(isAwaited);
}

/**
 * Why the service's update, or its number or kind of tasks, is not yet right; undefined if all is.
 * `mayWait` tells whether a task has a reason not to run. Jobs have a feature of their own.
 */
export function whyUnsettled(
  cluster: SimCluster,
  service: Service,
  mayWait: (record: TaskRecord) => boolean,
): string | undefined {
  const { global, replicated, task } = service.spec ?? {};
  if (service.runsInDocker || (global === undefined && replicated === undefined)) return undefined;
  if (isUpdating(service)) {
    if (awaitsDeadline(cluster, service)) return undefined;
    return `${nameOf(service)}: ${service.updateStatus?.message}`;
  }
  const fits = (node: Node): boolean =>
    node.spec?.availability === NodeSpecAvailability.ACTIVE && !unmetConstraint(task, node);
  const nodeIds = cluster.view.node.all().flatMap((node) => (fits(node) ? [node.id] : []));
  const counts = ({ task, isStored }: TaskRecord): boolean =>
    isStored &&
    task.desiredState < TaskState.REMOVE &&
    (global === undefined || isWanted(task) || nodeIds.includes(task.nodeId));
  const slots = taskLog(cluster)
    .slotsOf(service.id)
    .map((slot) => slot.filter(counts))
    .filter((slot) => slot.length > 0);
  const wanted = service.autoscale?.replicas ?? replicated?.replicas ?? nodeIds.length;
  if (slots.length !== wanted) return `${nameOf(service)} has ${slots.length} of ${wanted} slots`;
  return slots
    .map((slot) => slotProblem(cluster, service, slot, mayWait))
    .find((problem) => problem !== undefined);
}
