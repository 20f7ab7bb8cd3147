/** Explains tasks that ended by themselves: what went wrong, and whether another one follows. */

import { humanMemory } from '#lib/text/memory';
import type { Slot } from '#manager/orchestrator/slot';
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import { deepEqual } from '#proto/model/equal';
import { httpCheckOf } from '#proto/model/http-check';
import { restartPolicyOf } from '#proto/model/spec-defaults';
import { observedState, outOfMemoryText } from '#proto/model/task-state';
import { type Finding, type Hint, hint, type Scope, serviceName, updateHint } from './finding.ts';

const ownEnds: readonly TaskState[] = [TaskState.COMPLETE, TaskState.FAILED, TaskState.REJECTED];
/** Agents report errors as text, and a Docker Engine among them has no other way. */
const imageError = /no such image|pull access denied|(^| )(pull|pulling|manifest|registry) /i;
/** 128 + SIGKILL. */
const killedExitCode = 137;

/** The attempts with the task's spec that have ended in a row, newest first. May begin with it. */
export function failedAttempts(task: Task, slot: Slot): readonly Task[] {
  const attempts: Task[] = [];
  for (const other of slot.tasks.slice(0, slot.tasks.indexOf(task) + 1).reverse()) {
    if (ownEnds.includes(observedState(other)) && deepEqual(other.spec, task.spec)) {
      attempts.push(other);
    } else if (other !== task) break;
  }
  return attempts;
}

export function explainFailure(scope: Scope, task: Task): Finding {
  const err = task.status?.err || task.status?.message || 'no reason was reported';
  const state = observedState(task);
  if (state === TaskState.COMPLETE) {
    const text = 'Keep the command in the foreground or, if it is meant to end, do not restart it';
    const hints = [logsHint(scope), updateHint(scope, text, '--restart-condition', 'on-failure')];
    const reason = 'the command exits with code 0';
    return { kind: 'failing', needsAction: true, reason, hints, isCleanExit: true };
  }
  if (state !== TaskState.REJECTED) {
    const [hints, isOutOfMemory] = [exitHints(scope, task, err), err.endsWith(outOfMemoryText)];
    return { kind: 'failing', needsAction: true, reason: err, hints, isOutOfMemory };
  }
  if (imageError.test(err)) {
    const hints = [
      hint(`Check the name ${task.spec?.container?.image}, and that the nodes reach its registry`),
      hint('If the image is private, log in and deploy with --with-registry-auth'),
    ];
    return { kind: 'image', needsAction: true, reason: err, hints };
  }
  const hints = [
    hint('Correct this in the service or on the node, or add a constraint to avoid it'),
  ];
  return { kind: 'rejected', needsAction: true, reason: err, hints };
}

function logsHint(scope: Scope): Hint {
  return hint('Read its output', 'service', 'logs', '--tail', '20', serviceName(scope));
}

function exitHints(scope: Scope, { spec, status }: Task, err: string): Hint[] {
  if (/executable file not found|exec: "|exec format error/.test(err)) {
    return [hint('Check the command and the entrypoint: the image cannot run them')];
  }
  const hints = [logsHint(scope)];
  const limit = spec?.resources?.limits?.memoryBytes ?? 0;
  if (err.includes('unhealthy container')) {
    const what = httpCheckOf(spec?.container) ? 'port and path of the check' : 'health command';
    hints.push(hint(`Check the ${what}; a slow start needs a longer start period`));
  } else if (limit > 0 && status?.container?.exitCode === killedExitCode) {
    const text = `If it was killed at its limit of ${humanMemory(limit)} of memory, raise that`;
    hints.push(updateHint(scope, text, '--limit-memory', `${Math.ceil((2 * limit) / 2 ** 20)}M`));
  }
  return hints;
}

/** For the last task of a slot that the restart policy has given up. */
export function explainEnd(scope: Scope, task: Task): Finding {
  const { condition, maxAttempts } = restartPolicyOf(task.spec);
  const state = observedState(task);
  const again = updateHint(scope, 'Start all tasks again', '--force');
  if (state === TaskState.COMPLETE && condition !== RestartPolicyRestartCondition.ANY) {
    const reason = 'exited with code 0, which the restart policy does not restart';
    return { kind: 'ended', needsAction: false, reason, hints: [again] };
  }
  const why =
    condition === RestartPolicyRestartCondition.NONE
      ? 'the restart condition is none'
      : `all restart attempts (${maxAttempts}) are used up`;
  const failure = ownEnds.includes(state) ? explainFailure(scope, task) : undefined;
  return {
    kind: 'ended',
    needsAction: true,
    reason: `${failure?.reason ?? 'had to leave its node'}; not restarted, because ${why}`,
    hints: [...(failure?.hints ?? []), again],
  };
}
