/**
 * The progress of each slot in an update, derived from its tasks: those with the service's current
 * revision are the update's attempts. So a new leader continues where the previous one stopped. A
 * slot counts towards the parallelism until its attempt is ready or has failed.
 */

import { observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { isUnready, readyTimeoutMsOf, runsReady } from '#model/probes/ready';
import { stopGraceMs } from '#model/service/defaults';
import type { EffectiveUpdateConfig } from '#model/updates/defaults';
import { type Task, TaskState, TaskVacancy } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { reportWaitMs, stopWaitMs, updateProgressDeadlineMs } from '../limits.ts';
import { enteredAtMs, isSuccessor, representatives, type Slot } from '../slot.ts';
import {
  drainMsOf,
  endedByItself,
  hasEnded,
  isActive,
  reportedAtMs,
  specVersionOf,
} from '../task.ts';
import { isDirty } from './dirty.ts';
import { stopsBefore } from './stop-first.ts';
import { isVacant } from './vacancy.ts';

export type Progress =
  /** The slot has the current spec, or its attempt was given up or passed. */
  | { readonly kind: 'done' }
  /** The slot has an old task and no attempt yet. */
  | { readonly kind: 'pending'; readonly old: readonly Task[] }
  /** The slot has a task to keep, and these must stop. */
  | { readonly kind: 'finish'; readonly extra: readonly Task[] }
  /** The attempt is starting. `replaces` tells whether an old task runs until then. */
  | {
      readonly kind: 'starting';
      readonly task: Task;
      readonly replaces: boolean;
      readonly deadlineMs: number;
    }
  /** The attempt runs or has failed, but still counts until the update's delay is over. */
  | { readonly kind: 'settling'; readonly untilMs: number };

/**
 * The update's attempts in this slot. A task that was stopped, lost its node or is being removed says
 * nothing about the spec. The successor in a drain becomes an attempt when it takes over.
 */
export function attemptsOf(draft: Draft, slot: Slot): Task[] {
  const version = specVersionOf(draft.service);
  return slot.tasks.filter(
    (task) =>
      specVersionOf(task) === version &&
      !isSuccessor(slot, task) &&
      (isActive(task) || (endedByItself(task) && task.desiredState < TaskState.REMOVE)),
  );
}

export function progressOf(draft: Draft, slot: Slot, config: EffectiveUpdateConfig): Progress {
  const attempts = attemptsOf(draft, slot);
  const present = representatives(slot);
  const dirty = present.filter((task) => isDirty(draft, task));
  const clean = present.filter((task) => isActive(task) && !dirty.includes(task));
  const best = preferred(clean);
  if (best === undefined) {
    const isNew = dirty.length > 0 && attempts.length === 0;
    if (isNew) return { kind: 'pending', old: dirty.filter(isActive) };
    return afterEnd(draft, attempts, config);
  }
  const runs = runsReady(best);
  const extra = clean.filter((task) => task !== best);
  extra.push(...(runs ? dirty : stopsBefore(draft, slot, best, dirty)));
  if (extra.length > 0) return { kind: 'finish', extra };
  // The delay counts from the first end, or a task that keeps crashing would hold up the update.
  if (attempts.some(hasEnded)) return afterEnd(draft, attempts, config);
  if (runs) return afterStart(draft, best, config);
  if (isVacant(slot)) return { kind: 'done' };
  // The update may have to replace other replicas before one that it has not made can be ready.
  if (isUnready(best) && !attempts.includes(best)) return { kind: 'done' };
  return whileStarting(draft, best, slot, dirty.length > 0);
}

/** Selects the task to keep: a running one, else one that may run, else the newest. */
export function preferred(tasks: readonly Task[]): Task | undefined {
  return (
    tasks.find((task) => observedState(task) === TaskState.RUNNING) ??
    tasks.find((task) => task.desiredState === TaskState.RUNNING) ??
    tasks.at(-1)
  );
}

/**
 * When an attempt that is not ready yet counts as failed. The deadline allows for the predecessor's
 * drain and grace period, for a new leader that lacks the latest task states, and for other services
 * that this one waited for. It does not count the time in which a vacant slot has no place.
 */
export function progressDeadlineMs({ info, service }: Draft, task: Task, slot: Slot): number {
  if (isVacant(slot)) return Infinity;
  const informedMs = info.leadsSinceMs + reportWaitMs;
  const unreadyMs = info.runTimes.unreadySinceMs(task);
  if (unreadyMs !== undefined) {
    const heardMs = reportedAtMs(task) >= info.leadsSinceMs ? 0 : informedMs;
    return Math.max(unreadyMs + readyTimeoutMsOf(service.spec), heardMs);
  }
  const told = slot.tasks.filter((other) => other.id !== task.id && !isActive(other));
  const graceMs = Math.max(0, ...told.map(({ spec }) => stopGraceMs(spec)));
  const drainMs = Math.max(0, ...told.map((other) => drainMsOf(other, service)));
  const waitMs = updateProgressDeadlineMs + drainMs + Math.max(0, graceMs - stopWaitMs);
  const releasedMs = msOfTimestamp(service.dependenciesMet?.at);
  const placedMs = task.vacancy === TaskVacancy.NONE ? 0 : reportedAtMs(task);
  const sinceMs = Math.max(enteredAtMs(slot, task, info.nowMs), releasedMs, placedMs);
  return Math.max(sinceMs + waitMs, informedMs);
}

function whileStarting(draft: Draft, task: Task, slot: Slot, replaces: boolean): Progress {
  const deadlineMs = progressDeadlineMs(draft, task, slot);
  if (deadlineMs <= draft.info.nowMs) return { kind: 'done' };
  return { kind: 'starting', task, replaces, deadlineMs };
}

function afterStart(draft: Draft, task: Task, { delayMs }: EffectiveUpdateConfig): Progress {
  if (specVersionOf(task) !== specVersionOf(draft.service)) return { kind: 'done' };
  const sinceMs = draft.info.runTimes.runningSinceMs(task) ?? draft.info.nowMs;
  return settling(draft, sinceMs + delayMs);
}

function afterEnd(
  draft: Draft,
  attempts: readonly Task[],
  { delayMs }: EffectiveUpdateConfig,
): Progress {
  const ends = attempts.filter(hasEnded).map(reportedAtMs);
  return ends.length === 0 ? { kind: 'done' } : settling(draft, Math.min(...ends) + delayMs);
}

function settling(draft: Draft, untilMs: number): Progress {
  return untilMs <= draft.info.nowMs ? { kind: 'done' } : { kind: 'settling', untilMs };
}
