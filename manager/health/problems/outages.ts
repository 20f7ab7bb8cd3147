/** Tells how long a service without a ready task may stay unlisted. Pure. */

import type { Scope } from '#manager/health/explain/finding';
import type { Timeline } from '#manager/model/timeline';
import { compareAge } from '#manager/tasks/orchestrator/slot';
import { hasEnded, isActive } from '#manager/tasks/orchestrator/task';
import { isReady } from '#manager/traffic/edge/readiness';
import { observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { restartPolicyOf } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import { minuteMs, outageMs, usualPatienceMs } from './symptom.ts';

export interface ServiceFacts extends Scope {
  /** Tells the age of stored times, also after a clock was set. */
  readonly timeline: Pick<Timeline, 'msOf'>;
  /** How long this manager has been the leader. */
  readonly leadsForMs: number;
}

/** The store does not say whether a task that has ended was ever ready. */
function mayHaveServed(task: Task): boolean {
  const state = observedState(task);
  return state >= TaskState.RUNNING && state !== TaskState.REJECTED;
}

function isFirstStart({ service }: Scope, tasks: readonly Task[]): boolean {
  // The history may have dropped the first tasks.
  const createdMs = msOfTimestamp(service.meta?.createdAt);
  const isFirst = ({ meta }: Task): boolean =>
    msOfTimestamp(meta?.createdAt) < createdMs + minuteMs;
  return tasks.some(isFirst) && !tasks.some(mayHaveServed);
}

/** The outage began no later than this. So a new leader need not count its time from zero. */
function beganMsOf(
  { view, service, timeline, nowMs }: ServiceFacts,
  tasks: readonly Task[],
): number {
  const times = tasks.map((task) => {
    if (!mayHaveServed(task)) return task.meta?.createdAt;
    const isOnLostNode = isActive(task) && !hasEnded(task);
    return (isOnLostNode ? view.node.get(task.nodeId) : task)?.meta?.updatedAt;
  });
  const firstMs = tasks.length === 0 ? nowMs : timeline.msOf(service.dependenciesMet?.at);
  return times.reduce((lastMs, time) => Math.max(lastMs, timeline.msOf(time)), firstMs);
}

/**
 * The time until the service is a problem, whatever explains it; infinite in its first start.
 * Undefined if a task is ready, or if none has to be: jobs, migrations, and workers between runs.
 */
export function outageDeadlineMs(facts: ServiceFacts): number | undefined {
  const { view, service, nowMs, reaped = [] } = facts;
  const stored = view.task.where('service', service.id);
  if (isJob(service.spec) || stored.some((task) => isReady(view, task))) return undefined;
  const tasks = [...reaped, ...stored];
  if (isFirstStart(facts, tasks)) return Number.POSITIVE_INFINITY;
  let lastedMs = nowMs - beganMsOf(facts, tasks);
  const last = tasks.filter(mayHaveServed).sort(compareAge).at(-1);
  if (last !== undefined && observedState(last) === TaskState.COMPLETE) {
    const { condition, delayMs } = restartPolicyOf(service.spec?.task);
    lastedMs -= delayMs;
    if (condition !== RestartPolicyRestartCondition.ANY || lastedMs < usualPatienceMs)
      return undefined;
  }
  return Math.max(usualPatienceMs, outageMs - lastedMs);
}
