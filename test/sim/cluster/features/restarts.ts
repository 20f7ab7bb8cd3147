/** The restart policy is kept for the services of all features: condition, delay and attempts. */

import { observedState } from '#model/base/task-state';
import { restartPolicyOf } from '#model/service/defaults';
import { RestartPolicyRestartCondition, TaskState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import {
  describe,
  endedByItself,
  isSameRun,
  isWanted,
  labelOf,
  secondsOf,
  type TaskChange,
  type TaskRecord,
  taskLog,
} from '../support/task-log.ts';

/** Clocks count whole milliseconds. */
const slackMs = 5;

/** A task that replaces one that has ended by itself. */
interface Restart {
  readonly ended: TaskRecord;
  /** The earliest time at which the leader can have learned of that end. */
  readonly endedMs: number;
  readonly delayMs: number;
  /** The restart that created the ended task, if one did. */
  readonly previous: Restart | undefined;
}

/** The task that this commit retires after its own end, and replaces by `next`. */
function replacedBy(next: TaskRecord, changes: readonly TaskChange[]): TaskRecord | undefined {
  const ended = next.slot.at(-2);
  if (ended === undefined || next !== next.slot.at(-1)) return undefined;
  // A replacement in a drain that fails is removed and tried again, whatever the policy says.
  if (ended.task.desiredState === TaskState.REMOVE) return undefined;
  const before = changes.find(({ record }) => record === ended)?.before;
  const isRetired = before !== undefined && isWanted(before) && !isWanted(ended.task);
  return isRetired && endedByItself(before) && isSameRun(before, next.task) ? ended : undefined;
}

function checkPolicy(cluster: SimCluster, restart: Restart): void {
  const { task } = restart.ended;
  const { condition, maxAttempts, windowMs } = restartPolicyOf(task.spec);
  const hasCompleted = observedState(task) === TaskState.COMPLETE;
  const { NONE, ON_FAILURE } = RestartPolicyRestartCondition;
  if (condition === NONE || (condition === ON_FAILURE && hasCompleted)) {
    cluster.fail('the restart condition is kept', `${describe(task)} was restarted`);
  }
  if (maxAttempts === 0) return;
  const counts = ({ endedMs }: Restart): boolean =>
    windowMs === 0 ||
    (endedMs > cluster.nowMs - windowMs && taskLog(cluster).hasOneLeaderSince(endedMs));
  let attempts = 1;
  for (let it = restart.previous; it !== undefined && counts(it); it = it.previous) attempts++;
  if (attempts === maxAttempts) cluster.count('last restart attempts');
  if (attempts <= maxAttempts) return;
  const facts = `${describe(task)} got restart ${attempts} of ${maxAttempts}`;
  cluster.fail('the restart attempts are limited', facts);
}

/** Call it when a restarted task may start, or is itself restarted without having started. */
function checkDelay(cluster: SimCluster, { task }: TaskRecord, restart: Restart): void {
  const { ended, endedMs } = restart;
  const log = taskLog(cluster);
  // A user may have shortened the delay meanwhile.
  const delayMs = Math.min(restart.delayMs, restartPolicyOf(task.spec).delayMs);
  const isWaived = [ended.task, task].some((it) => log.wasClosed(it, endedMs));
  if (delayMs === 0 || isWaived || !log.hasOneLeaderSince(endedMs)) return;
  cluster.count('restart delays');
  const waitedMs = cluster.nowMs - endedMs;
  if (waitedMs + slackMs >= delayMs) return;
  const waited = `${secondsOf(waitedMs)} instead of ${secondsOf(delayMs)}`;
  const facts = `${labelOf(task)} waited ${waited} after ${describe(ended.task)}`;
  cluster.fail('the restart delay is kept', facts);
}

function start(cluster: SimCluster): Behaviour {
  const restarts = new Map<TaskRecord, Restart>();
  const held = new Map<TaskRecord, Restart>();
  const release = (record: TaskRecord): void => {
    const restart = held.get(record);
    if (held.delete(record) && restart !== undefined) checkDelay(cluster, record, restart);
  };
  taskLog(cluster).onCommit((changes) => {
    for (const { record, before } of changes) {
      const ended = before === undefined ? replacedBy(record, changes) : undefined;
      if (ended !== undefined) {
        const wasEvicted = observedState(ended.task) === TaskState.REJECTED;
        const endedMs = (wasEvicted ? undefined : ended.exit?.atMs) ?? ended.createdMs;
        const { delayMs } = restartPolicyOf(record.task.spec);
        const restart = { ended, endedMs, delayMs, previous: restarts.get(ended) };
        restarts.set(record, restart);
        held.set(record, restart);
        checkPolicy(cluster, restart);
        release(ended);
      }
      if (record.releasedMs !== undefined) release(record);
    }
  });
  return {};
}

export const feature: Feature = {
  drivenBy: ['services'],
  mustBeSeen: ['restart delays', 'last restart attempts'],
  start,
};
