/** Explains a task that does not wait for the scheduler. */

import { shouldRestart } from '#manager/orchestrator/restart/policy';
import type { Slot } from '#manager/orchestrator/slot';
import { createdAtMs, hasEnded, isActive, isLost, reportedAtMs } from '#manager/orchestrator/task';
import type { ReadTx } from '#manager/store/types';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { isJob } from '#proto/model/revision/iteration';
import { lostExitCode } from '#proto/model/runtimes';
import { observedState } from '#proto/model/task-state';
import { explainEnd, explainFailure, failedAttempts } from './failures.ts';
import { type Finding, hint, type Scope } from './finding.ts';

/** A task in a crash loop runs some of the time. It counts as recovered after at least this long. */
export const recoveredAfterMs = 60_000;
/** One crash is not a loop. */
const loopCrashesMin = 2;
/** A crash after a longer run than this does not continue a loop. */
const loopRunMsMax = 10 * 60_000;
/** A node rejects a task after a minute of most errors. At a rate limit, it tries for an hour. */
const retriesMsMax = 2 * 60_000;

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
  if (state === TaskState.READY && err.startsWith('waiting for ')) return dependency(scope, task);
  const mustGo = isOver || (task.nodeId !== '' && isLost(scope.view.node.get(task.nodeId)));
  if (state === TaskState.RUNNING && !mustGo) return afterCrashes(scope, task, slot);
  const [failed] = failedAttempts(task, slot);
  if (failed !== undefined && !wasEvicted(failed)) {
    const isLoop = recentCrashes(task, slot).length >= loopCrashesMin;
    return { ...explainFailure(scope, failed), isLoop };
  }
  const step = mustGo ? 'waiting to be replaced' : stepOf(task);
  const isHeldUp = !mustGo && state === TaskState.PREPARING && err !== '';
  const needsAction = isHeldUp && scope.nowMs - createdAtMs(task, scope.nowMs) > retriesMsMax;
  return { kind: 'starting', needsAction, reason: err === '' ? step : `${step}: ${err}` };
}

/** Leaders up to version 0.2.0 reject such a task, which says nothing about its successor. */
function wasEvicted({ status }: Task): boolean {
  return status?.err.startsWith('assigned node no longer meets constraints') === true;
}

/** The crashes of the replica that followed each other closely, newest first. */
function recentCrashes(task: Task, slot: Slot): readonly Task[] {
  const crashes = failedAttempts(task, slot).filter(
    (attempt) => observedState(attempt) !== TaskState.REJECTED,
  );
  const first = crashes.findIndex((crash) => lifeMsOf(crash) > loopRunMsMax);
  return first === -1 ? crashes : crashes.slice(0, first + 1);
}

function lifeMsOf(task: Task): number {
  return reportedAtMs(task) - createdAtMs(task, reportedAtMs(task));
}

/** A slow loop needs longer to prove that it has ended. A kill for memory counts by itself. */
function afterCrashes(scope: Scope, task: Task, slot: Slot): Finding | undefined {
  const crashes = recentCrashes(task, slot);
  const [last] = crashes;
  if (last === undefined) return undefined;
  // A start far in the future comes from a wrong clock, not from a recent restart.
  const ranMs = Math.abs(scope.nowMs - reportedAtMs(task));
  const failure = explainFailure(scope, last);
  const provenMs = Math.min(loopRunMsMax, Math.max(recoveredAfterMs, 2 * lifeMsOf(last)));
  if (ranMs >= provenMs) return undefined;
  if (crashes.length >= loopCrashesMin) {
    const reason = `running, but restarted repeatedly (${crashes.length} times or more): ${failure.reason}`;
    return { ...failure, reason, isLoop: true };
  }
  if (!failure.isOutOfMemory) return undefined;
  return { ...failure, needsAction: false, reason: `running, but restarted: ${failure.reason}` };
}

/** The text is from `manager/orchestrator/depends-on/wait.ts`. */
function awaitedName({ status }: Task): string | undefined {
  return /^waiting for service ([^\s,]+)/.exec(status?.err ?? '')?.[1];
}

/** The service that the task waits for, if that exists. */
export function awaitedService(view: ReadTx, task: Task): Service | undefined {
  const name = awaitedName(task);
  return name === undefined ? undefined : view.service.where('name', name)[0];
}

function dependency({ view }: Scope, task: Task): Finding {
  const [reason, name] = [task.status?.err ?? '', awaitedName(task)];
  // Without a name it is a cycle. For that and for a lost exit code, the reason says what to do.
  if (name === undefined || reason.includes(lostExitCode))
    return { kind: 'dependency', needsAction: true, reason };
  const awaited = awaitedService(view, task);
  const advice = awaited
    ? hint(`See what ${name} is doing`, 'service', 'explain', name)
    : hint(`Create the service ${name}, or remove the dependency`);
  return {
    kind: 'dependency',
    needsAction: awaited === undefined,
    reason,
    awaited,
    hints: [advice],
  };
}

function stepOf(task: Task): string {
  const state = observedState(task);
  if (state < TaskState.ASSIGNED) return 'waiting for addresses and ports';
  if (state < TaskState.PREPARING) return 'waiting for the node to begin';
  if (state === TaskState.PREPARING) return 'the node is preparing image, volumes and networks';
  if (task.desiredState === TaskState.READY) return 'waiting for the previous task to stop';
  return 'the container is starting, or has not passed its health check yet';
}
