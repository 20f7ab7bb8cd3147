/** Explains tasks that ended by themselves: what went wrong, and whether another one follows. */

import { capitalize } from '#lib/text/human';
import { humanMemory } from '#lib/text/memory';
import type { Slot } from '#manager/tasks/orchestrator/slot';
import { createdAtMs, endedByItself, reportedAtMs } from '#manager/tasks/orchestrator/task';
import { deepEqual } from '#model/base/equal';
import { observedState } from '#model/base/task-state';
import { msOfDuration } from '#model/base/time';
import { adviceFor, cleanExitAdvice, realRunMsMin } from '#model/reasons/advice';
import type { ReasonCode } from '#model/reasons/sentences';
import { reasonOf } from '#model/reasons/task';
import { restartPolicyOf } from '#model/service/defaults';
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import { type Diagnosis, type Hint, hint, type Scope, serviceName, updateHint } from './finding.ts';

/** These say nothing about the program. */
const outsideCauses: readonly ReasonCode[] = ['machine-stopped', 'evicted'];
/** 128 + SIGKILL. */
const killedExitCode = 137;

export function lifeMsOf(task: Task): number {
  return reportedAtMs(task) - createdAtMs(task, reportedAtMs(task));
}

/** Whether it has exited with code 0 after a real run, as a worker with a time limit does. */
export function isFinishedRun(task: Task): boolean {
  if (task.status?.state !== TaskState.COMPLETE) return false;
  const { ranFor } = task.status;
  // Docker Engines do not measure the run.
  const ranMs = ranFor ? msOfDuration(ranFor) : lifeMsOf(task) - restartPolicyOf(task.spec).delayMs;
  return ranMs >= realRunMsMin;
}

function isFailure(task: Task): boolean {
  if (!endedByItself(task) || isFinishedRun(task)) return false;
  return !outsideCauses.includes(reasonOf(task)?.code ?? 'other');
}

/** The attempts with the task's spec that have failed in a row, newest first. May begin with it. */
export function failedAttempts(task: Task, slot: Slot): readonly Task[] {
  const attempts: Task[] = [];
  for (const other of slot.tasks.slice(0, slot.tasks.indexOf(task) + 1).reverse()) {
    if (isFailure(other) && deepEqual(other.spec, task.spec)) attempts.push(other);
    else if (other !== task || endedByItself(task)) break;
  }
  return attempts;
}

export function explainFailure(scope: Scope, task: Task): Diagnosis {
  const err = task.status?.err || task.status?.message || 'no reason was reported';
  const state = observedState(task);
  if (state === TaskState.COMPLETE) {
    const text = capitalize(cleanExitAdvice);
    const hints = [logsHint(scope), updateHint(scope, text, '--restart-condition', 'on-failure')];
    const reason = 'the command exits with code 0';
    return { kind: 'failing', needsAction: true, reason, hints, isCleanExit: true };
  }
  const code = reasonOf(task)?.code ?? 'other';
  const advice = adviceHint(scope, task, code);
  const diagnosis = { needsAction: true, reason: err };
  if (state === TaskState.REJECTED) {
    const kind = code === 'no-image' || code === 'image-away' ? 'image' : 'rejected';
    const general = 'Correct this in the service or on the node, or add a constraint to avoid it';
    return { ...diagnosis, kind, hints: [advice ?? hint(general)] };
  }
  const isInOutput = !['bad-command', 'port-taken', ...outsideCauses].includes(code);
  const hints = [...(isInOutput ? [logsHint(scope)] : []), ...(advice ? [advice] : [])];
  return { ...diagnosis, kind: 'failing', hints, isOutOfMemory: code === 'out-of-memory' };
}

function logsHint(scope: Scope): Hint {
  return hint('Read its output', 'service', 'logs', '--tail', '20', serviceName(scope));
}

function adviceHint(scope: Scope, { spec, status }: Task, code: ReasonCode): Hint | undefined {
  const limit = spec?.resources?.limits?.memoryBytes ?? 0;
  // A Docker Engine does not say why a container was killed.
  if (code !== 'unhealthy' && limit > 0 && status?.container?.exitCode === killedExitCode) {
    const text = `If it was killed at its limit of ${humanMemory(limit)}, ${adviceFor('out-of-memory')}`;
    return updateHint(scope, text, '--limit-memory', `${Math.ceil((2 * limit) / 2 ** 20)}M`);
  }
  const advice = adviceFor(code);
  return advice === undefined ? undefined : hint(capitalize(advice));
}

/** For the last task of a slot that the restart policy has given up. */
export function explainEnd(scope: Scope, task: Task): Diagnosis {
  const { condition, maxAttempts } = restartPolicyOf(task.spec);
  const state = observedState(task);
  const again = updateHint(scope, 'Start all tasks again, including those that run', '--force');
  if (state === TaskState.COMPLETE && condition !== RestartPolicyRestartCondition.ANY) {
    const reason = 'exited with code 0, which the restart policy does not restart';
    return { kind: 'ended', needsAction: false, reason, hints: [again] };
  }
  const why =
    condition === RestartPolicyRestartCondition.NONE
      ? 'the restart condition is none'
      : `all restart attempts (${maxAttempts}) are used up`;
  const failure = endedByItself(task) ? explainFailure(scope, task) : undefined;
  return {
    kind: 'ended',
    needsAction: true,
    reason: `${failure?.reason ?? 'had to leave its node'}; not restarted, because ${why}`,
    hints: [...(failure?.hints ?? []), again],
  };
}
