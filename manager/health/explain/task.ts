/** Explains a task that does not wait for the scheduler. */

import type { ReadTx } from '#manager/state/store/types';
import { lacksAddressOfOldTask } from '#manager/tasks/allocator/full-network';
import { shouldRestart } from '#manager/tasks/orchestrator/restart/policy';
import type { Slot } from '#manager/tasks/orchestrator/slot';
import { createdAtMs, hasEnded, isActive, reportedAtMs } from '#manager/tasks/orchestrator/task';
import { isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { observedState } from '#model/base/task-state';
import { isLost } from '#model/node/basics';
import { isUnready } from '#model/probes/ready';
import { isDependency, reasonOf } from '#model/reasons/task';
import { isJob } from '#model/service/iteration';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { explainEnd, explainFailure, failedAttempts, isFinishedRun, lifeMsOf } from './failures.ts';
import { type Diagnosis, hint, type Scope, serviceName } from './finding.ts';
import { orderHint } from './placement.ts';

/** A task in a crash loop runs some of the time. It counts as recovered after at least this long. */
export const recoveredAfterMs = 60_000;
/** One crash is not a loop. */
const loopCrashesMin = 2;
/** A crash after a longer run than this does not continue a loop. */
const loopRunMsMax = 10 * 60_000;
/** A node rejects a task after a minute of most errors. At a rate limit, it tries for an hour. */
const retriesMsMax = 2 * 60_000;

/** Undefined if the task does what it should. */
export function explainTask(scope: Scope, task: Task, slot: Slot): Diagnosis | undefined {
  const state = observedState(task);
  const err = task.status?.err ?? '';
  if (state === TaskState.COMPLETE && isJob(scope.service.spec)) return undefined;
  const isOver = hasEnded(task) || !isActive(task);
  if (isOver && !shouldRestart(task, slot, scope.nowMs)) return explainEnd(scope, task);
  if (state === TaskState.NEW && err !== '') {
    const isStuck = lacksAddressOfOldTask(scope.view, task, task.status?.fullNetworkId ?? '');
    const hints = isStuck ? [orderHint(scope)] : [];
    return { kind: 'network', needsAction: true, reason: err, hints };
  }
  if (state === TaskState.READY && isDependency(reasonOf(task)?.code))
    return dependency(scope, task);
  const mustGo = isOver || (task.nodeId !== '' && isLost(scope.view.node.get(task.nodeId)));
  if (state === TaskState.RUNNING && !mustGo) {
    return afterCrashes(scope, task, slot) ?? unready(scope, task);
  }
  const [failed] = failedAttempts(task, slot);
  if (failed !== undefined) {
    const isLoop = recentCrashes(task, slot).length >= loopCrashesMin;
    return { ...explainFailure(scope, failed), isLoop };
  }
  if (isBetweenRuns(task, slot)) {
    const reason = 'the command has exited with code 0, and starts again after the restart delay';
    return { kind: 'starting', needsAction: false, reason, isCleanExit: true };
  }
  const step = mustGo ? 'waiting to be replaced' : stepOf(task);
  const isStuck = !mustGo && state === TaskState.PREPARING && err !== '';
  const needsAction = isStuck && scope.nowMs - createdAtMs(task, scope.nowMs) > retriesMsMax;
  return { kind: 'starting', needsAction, reason: err === '' ? step : `${step}: ${err}` };
}

function unready(scope: Scope, task: Task): Diagnosis | undefined {
  if (!isUnready(task)) return undefined;
  const help = 'The task keeps running. Read what it says, and test the ready check';
  const hints = [hint(help, 'service', 'logs', '--tail', '20', serviceName(scope))];
  const reason = task.status?.err ?? '';
  return { kind: 'unready', needsAction: !isUnderWay(scope.service), reason, hints };
}

/** Whether the replica has finished a run, and only the restart delay holds back the next one. */
function isBetweenRuns(task: Task, { tasks }: Slot): boolean {
  if (hasEnded(task)) return isFinishedRun(task);
  const previous = tasks[tasks.indexOf(task) - 1];
  const isDelayed = task.desiredState === TaskState.READY && reasonOf(task) === undefined;
  return isDelayed && previous !== undefined && isFinishedRun(previous);
}

/** The crashes of the replica that followed each other closely, newest first. */
function recentCrashes(task: Task, slot: Slot): readonly Task[] {
  const crashes = failedAttempts(task, slot).filter(
    (attempt) => observedState(attempt) !== TaskState.REJECTED,
  );
  const first = crashes.findIndex((crash) => lifeMsOf(crash) > loopRunMsMax);
  return first === -1 ? crashes : crashes.slice(0, first + 1);
}

/** A slow loop needs longer to prove that it has ended. A kill for memory counts by itself. */
function afterCrashes(scope: Scope, task: Task, slot: Slot): Diagnosis | undefined {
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

/** The service that the task waits for, if that exists. */
export function awaitedService(view: ReadTx, task: Task): Service | undefined {
  const name = reasonOf(task)?.service;
  return name ? view.service.where('name', name)[0] : undefined;
}

function dependency({ view }: Scope, task: Task): Diagnosis {
  const reason = task.status?.err ?? '';
  const { code, service: name = '' } = reasonOf(task) ?? {};
  // Their sentences say what to do.
  if (code === 'service-cycle' || code === 'service-result-unknown')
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
