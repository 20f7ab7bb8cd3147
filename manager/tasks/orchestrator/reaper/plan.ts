/**
 * Decides which tasks the reaper deletes: removed tasks that have stopped, and the oldest of a
 * slot's history. Also retires the tasks of deleted services.
 */

import type { ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { isDown } from '#model/node/basics';
import { isSideBySide } from '#model/release/release';
import {
  defaultTaskHistoryLimit,
  restartPolicyOf,
  taskHistoryLimitOf,
} from '#model/service/defaults';
import { specInForce } from '#model/service/depends-on';
import { oneOffOf } from '#model/service/one-off';
import { lastWithContainer, nodeBoundSources } from '#model/volumes/node-bound';
import { type Cluster, type Service, type Task, TaskState } from '#proto/gen/swarm';
import { predecessorOf } from '../restart/delay.ts';
import { compareAge } from '../slot.ts';
import { endedByItself, isFinal, type NodeLookup, specVersionOf } from '../task.ts';
import { isUnderWay } from '../update/status.ts';

export interface Reaping {
  /** Tasks to delete. */
  readonly remove: readonly Task[];
  /** Tasks to set to the desired state REMOVE. */
  readonly retire: readonly Task[];
}

/**
 * Whether nothing more can happen to this task, even if its node returns. A task without a service
 * can then be deleted: nothing replaces it, so it needs no history.
 */
export function isFinished(task: Task, nodeOf: NodeLookup): boolean {
  return isFinal(task) || (task.nodeId !== '' && nodeOf(task.nodeId) === undefined);
}

/** Whether the task was marked for removal and has stopped. */
export function isRemovable(task: Task, nodeOf: NodeLookup): boolean {
  return task.desiredState === TaskState.REMOVE && isFinished(task, nodeOf);
}

/** Plans the removal of a deleted service's tasks. */
export function planOrphans(tasks: readonly Task[], nodeOf: NodeLookup): Reaping {
  const remove: Task[] = [];
  const retire: Task[] = [];
  for (const task of tasks) {
    // No agent has the task, so delete it at once instead of retiring it first.
    const isUnplaced = observedState(task) < TaskState.ASSIGNED;
    if (isUnplaced || isFinished(task, nodeOf)) remove.push(task);
    else if (task.desiredState < TaskState.REMOVE) retire.push(task);
  }
  return { remove, retire };
}

/** A one-off task gets its node at once, or the manager that serves its user ends it. */
export const unplacedOneOffMsMax = 60_000;

/**
 * Whether a one-off task has lost its service or its node, or waits for a node although its user is
 * gone. A node that is up notices the user's absence itself.
 */
export function isAbandoned(view: ReadTx, task: Task, nowMs: number): boolean {
  const oneOff = oneOffOf(task);
  if (oneOff === undefined) return false;
  if (view.service.get(oneOff.serviceId)?.pendingDelete !== false) return true;
  if (isDown(view.node.get(task.nodeId))) return true;
  if (observedState(task) >= TaskState.ASSIGNED) return false;
  const ageMs = Math.abs(nowMs - msOfTimestamp(task.meta?.createdAt));
  return task.desiredState === TaskState.REMOVE || ageMs > unplacedOneOffMsMax;
}

/**
 * How many tasks of a slot to keep; Infinity for all. Counting restarts takes as many tasks as the
 * policy allows, plus the one before them.
 */
export function historyLimit(service: Service | undefined, cluster: Cluster | undefined): number {
  const { maxAttempts } = restartPolicyOf(service && specInForce(service)?.task);
  if (service !== undefined && isSideBySide(service)) {
    // Only the stable tasks are restarted, and a canary shares their slot.
    const stableAttempts = restartPolicyOf(service.previousSpec?.task).maxAttempts;
    if (maxAttempts > 0 || stableAttempts > 0) return stableAttempts + 1 + defaultTaskHistoryLimit;
  }
  if (maxAttempts > 0) return maxAttempts + 1;
  const limit = taskHistoryLimitOf(cluster);
  if (limit < 0) return Number.POSITIVE_INFINITY;
  // An update finds out from the ended tasks which slots it has already tried.
  const isUpdating = service !== undefined && isUnderWay(service);
  return isUpdating ? Math.max(limit, defaultTaskHistoryLimit) : limit;
}

/**
 * The first task of a running update that ended by itself in this slot. It must stay, because the
 * update's delay and monitor period count from it: a crash loop would otherwise postpone their end.
 */
export function firstAttempt(service: Service, tasks: readonly Task[]): Task | undefined {
  if (!isUnderWay(service)) return undefined;
  const attempts = tasks.filter((task) => specVersionOf(task) === specVersionOf(service));
  return attempts.filter(endedByItself).sort(compareAge)[0];
}

/**
 * Returns the oldest ended tasks of a slot beyond the limit. Always keeps the newest task, which
 * shows whether the slot is finished, and tasks that an orchestrator has yet to handle. A prepared task
 * keeps its predecessor, whose end decides the restart delay. While the newest task has no node, also
 * keeps the last one with a container, which tells the volumes' node if no record does.
 */
export function planHistory(tasks: readonly Task[], limit: number, nodeOf: NodeLookup): Task[] {
  const surplus = tasks.length - limit;
  if (surplus <= 0) return [];
  const sorted = [...tasks].sort(compareAge);
  const newest = sorted.at(-1);
  const isWaiting = newest !== undefined && observedState(newest) < TaskState.ASSIGNED;
  const atVolumes =
    isWaiting && nodeBoundSources(newest.spec).length > 0 ? lastWithContainer(tasks) : undefined;
  const predecessors = sorted
    .filter(({ desiredState }) => desiredState === TaskState.READY)
    .map((held) => predecessorOf(held, sorted));
  // No younger task goes in place of an old one that must stay: the restart policy counts them.
  const oldest = new Set(sorted.slice(0, surplus));
  return sorted
    .slice(0, -1)
    .filter((task) => task.desiredState > TaskState.COMPLETE && isFinished(task, nodeOf))
    .filter((task) => task !== atVolumes && !predecessors.includes(task))
    .filter((task) => oldest.has(task));
}
