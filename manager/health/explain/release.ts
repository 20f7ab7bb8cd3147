/** Explains what a release waits for. */
import { must } from '#lib/assert';
import { currentStep } from '#manager/model/release-transitions';
import type { Slot } from '#manager/tasks/orchestrator/slot';
import { msOfTimestamp } from '#model/base/time';
import { isCanary, isSideBySide, releasePolicyOf } from '#model/release/release';
import {
  ReleaseStatusState,
  ReleaseVerdictResult,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import { type Diagnosis, hint, type Scope, serviceName, updateHint } from './finding.ts';

/** For a release whose canary runs beside the stable tasks. */
export function explainRelease(scope: Scope): Diagnosis {
  const { service, nowMs } = scope;
  const release = must(service.release, 'the service has a release');
  const policy = releasePolicyOf(service.spec);
  const { revision, percent, message, stepStartedAt, verdict } = release;
  const share = `revision ${revision} has ${percent}% of the traffic`;
  const reason = message === '' ? share : `${share}; ${message}`;
  const name = serviceName(scope);
  const abort = hint(`Return to revision ${release.stableRevision}`, 'service', 'abort', name);
  if (policy === undefined || stepStartedAt === undefined) {
    return { kind: 'release', needsAction: false, reason, hints: [abort] };
  }
  if (release.state === ReleaseStatusState.PROMOTED) {
    const end = hint('Stop the old tasks now', 'service', 'promote', name);
    return { kind: 'release', needsAction: false, reason, hints: [end, abort] };
  }
  const { durationMs } = currentStep(release, policy);
  const hints = [hint('Pass this step', 'service', 'promote', name), abort];
  if (durationMs === undefined) return { kind: 'release', needsAction: true, reason, hints };
  const isOverdue = msOfTimestamp(stepStartedAt) + durationMs <= nowMs;
  const needsAction = isOverdue && verdict?.result === ReleaseVerdictResult.UNDECIDED;
  if (needsAction && policy.check === 'traffic') {
    hints.push(updateHint(scope, 'Judge by health alone', '--release-check', 'health'));
  }
  return { kind: 'release', needsAction, reason, hints };
}

/** The slot without the other side of a release, whose failures say nothing about the task. */
export function sideOf(service: Service, task: Task, slot: Slot): Slot {
  if (!isSideBySide(service)) return slot;
  const side = isCanary(service, task);
  return { ...slot, tasks: slot.tasks.filter((other) => isCanary(service, other) === side) };
}
