/** Explains a task that does not wait for the scheduler. */
import { shouldRestart } from '#manager/orchestrator/restart/policy';
import type { Slot } from '#manager/orchestrator/slot';
import { hasEnded, isActive, isLost, reportedAtMs } from '#manager/orchestrator/task';
import { type Task, TaskState } from '#proto/gen/swarm';
import { isJob } from '#proto/model/revision/iteration';
import { observedState } from '#proto/model/task-state';
import { explainEnd, explainFailure, failedAttempts } from './failures.ts';
import { type Finding, hint, type Scope } from './finding.ts';

/** A task in a crash loop runs some of the time. It counts as recovered after this long. */
export const recoveredAfterMs = 60_000;
/** One crash is not a loop. */
const loopCrashesMin = 2;

/** Undefined if the task does what it should. */
export function explainTask(scope: Scope, task: Task, slot: Slot): Finding | undefined {
  const state = observedState(task);
  const err = task.status?.err ?? '';
  if (state === TaskState.COMPLETE && isJob(scope.service.spec)) return undefined;
  const isOver = hasEnded(task) || !isActive(task);
  if (isOver && !shouldRestart(task, slot, scope.nowMs)) return explainEnd(scope, task);
  if (state === TaskState.NEW && err !== '') {
    return { kind: 'network', needsAction: true, reason: err };
  }
  if (state === TaskState.READY && err.startsWith('waiting for ')) return dependency(scope, err);
  const mustGo = isOver || (task.nodeId !== '' && isLost(scope.view.node.get(task.nodeId)));
  if (state === TaskState.RUNNING && !mustGo) return crashLoop(scope, task, slot);
  const [failed] = failedAttempts(task, slot);
  if (failed !== undefined && !wasEvicted(failed)) return explainFailure(scope, failed);
  const step = mustGo ? 'waiting to be replaced' : stepOf(task);
  return { kind: 'starting', needsAction: false, reason: err === '' ? step : `${step}: ${err}` };
}

/** Leaders up to version 0.2.0 reject such a task, which says nothing about its successor. */
function wasEvicted({ status }: Task): boolean {
  return status?.err.startsWith('assigned node no longer meets constraints') === true;
}

function crashLoop(scope: Scope, task: Task, slot: Slot): Finding | undefined {
  // A start far in the future comes from a wrong clock, not from a recent restart.
  if (Math.abs(scope.nowMs - reportedAtMs(task)) >= recoveredAfterMs) return undefined;
  const crashes = failedAttempts(task, slot).filter(
    (attempt) => observedState(attempt) !== TaskState.REJECTED,
  );
  const [last] = crashes;
  if (last === undefined || crashes.length < loopCrashesMin) return undefined;
  const failure = explainFailure(scope, last);
  return { ...failure, reason: `running, but restarted repeatedly: ${failure.reason}` };
}

/** `reason` is from `manager/orchestrator/depends-on/wait.ts`. */
function dependency({ view }: Scope, reason: string): Finding {
  const name = /^waiting for service ([^\s,]+)/.exec(reason)?.[1];
  // Without a name it is a cycle, and the reason says what to do.
  if (name === undefined) return { kind: 'dependency', needsAction: true, reason };
  const exists = view.service.where('name', name.toLowerCase()).length > 0;
  const advice = exists
    ? hint(`See what ${name} is doing`, 'service', 'explain', name)
    : hint(`Create the service ${name}, or remove the dependency`);
  return { kind: 'dependency', needsAction: !exists, reason, hints: [advice] };
}

function stepOf(task: Task): string {
  const state = observedState(task);
  if (state < TaskState.ASSIGNED) return 'waiting for addresses and ports';
  if (state < TaskState.PREPARING) return 'waiting for the node to begin';
  if (state === TaskState.PREPARING) return 'the node is preparing image, volumes and networks';
  if (task.desiredState === TaskState.READY) return 'waiting for the previous task to stop';
  return 'the container is starting, or has not passed its health check yet';
}
