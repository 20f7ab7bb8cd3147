/**
 * Counts the failed slots of an update. A slot has failed if a task with the new revision ended
 * before it ran or within the monitoring time after that, or is not ready by the deadline.
 */

import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { observedState } from '#model/base/task-state';
import { isUnready, readyTimeoutMsOf, runsReady } from '#model/probes/ready';
import type { EffectiveUpdateConfig } from '#model/updates/defaults';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { mayComplete } from '../restart/policy.ts';
import { representatives, type Slot } from '../slot.ts';
import { createdAtMs, hasEnded, isActive, reportedAtMs } from '../task.ts';
import { isDirty } from './dirty.ts';
import { attemptsOf, progressDeadlineMs } from './progress.ts';
import type { Failure } from './status.ts';

export interface Assessment {
  /** One failure for each failed slot. */
  readonly failures: readonly Failure[];
  /** Number of slots that the update has changed or still has to change. */
  readonly slots: number;
}

export function assessSlots(
  draft: Draft,
  slots: readonly Slot[],
  config: EffectiveUpdateConfig,
): Assessment {
  const failures: Failure[] = [];
  let count = 0;
  for (const slot of slots) {
    const attempts = attemptsOf(draft, slot);
    const present = representatives(slot);
    if (attempts.length === 0 && !present.some((task) => isDirty(draft, task))) continue;
    count++;
    const failure = firstFailure(draft, slot, attempts, config);
    if (failure !== undefined) failures.push(failure);
  }
  return { failures, slots: count };
}

export function hasFailed(
  assessment: Assessment,
  { maxFailureRatio }: EffectiveUpdateConfig,
): boolean {
  const { failures, slots } = assessment;
  return failures.length > 0 && failures.length / slots > maxFailureRatio;
}

function firstFailure(
  draft: Draft,
  slot: Slot,
  attempts: readonly Task[],
  { monitorMs }: EffectiveUpdateConfig,
): Failure | undefined {
  for (const task of attempts) {
    if (endedEarly(draft, task, monitorMs)) return { task, reason: task.status?.err ?? '' };
    const late = lateFailure(draft, slot, task);
    if (late !== undefined) return late;
  }
  return undefined;
}

function endedEarly(draft: Draft, task: Task, monitorMs: number): boolean {
  const state = observedState(task);
  switch (state) {
    case TaskState.COMPLETE:
      if (mayComplete(task)) return false;
      break;
    case TaskState.FAILED:
    case TaskState.REJECTED:
      break;
    default:
      // The task runs, is starting, was stopped or lost its node, which says nothing about the new
      // spec.
      return false;
  }
  const ranMs = draft.info.runTimes.ranMs(task);
  if (ranMs !== undefined) return ranMs <= monitorMs;
  // A task that the agent rejected never ran, while one that had to leave its node may have.
  if (state === TaskState.REJECTED) return true;
  // The task ended under another leader, but it cannot have run longer than it existed. If that is
  // too long to decide, assume that it did not fail. With a bad spec, its replacement will fail,
  // too.
  return reportedAtMs(task) - createdAtMs(task, draft.info.nowMs) <= monitorMs;
}

/** The failure of a task that is not ready by its deadline. */
export function lateFailure(draft: Draft, slot: Slot, task: Task): Failure | undefined {
  return isLate(draft, slot, task) ? { task, reason: lateReason(draft, task) } : undefined;
}

function isLate(draft: Draft, slot: Slot, task: Task): boolean {
  if (!isActive(task) || hasEnded(task)) return false;
  if (runsReady(task)) return false;
  const deadlineMs = progressDeadlineMs(draft, task, slot);
  if (isUnready(task) && deadlineMs > draft.info.nowMs) draft.wakeAt(deadlineMs);
  return deadlineMs <= draft.info.nowMs;
}

function lateReason({ service, info: { nowMs } }: Draft, task: Task): string {
  const err = task.status?.err ?? '';
  if (isUnready(task)) {
    return `after ${durationText(readyTimeoutMsOf(service.spec) * nsPerMs)}, still ${err}`;
  }
  const minutes = Math.floor((nowMs - createdAtMs(task, nowMs)) / 60_000);
  return `not running after ${minutes} minutes${err === '' ? '' : `: ${err}`}`;
}
