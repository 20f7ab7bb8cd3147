/** How the status of a release changes. Users cause these changes, and so does the orchestrator. */

import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import type { ReleasePolicy } from '#model/release/release';
import type { ReleaseStep } from '#model/settings/types/release-steps';
import {
  type ReleaseStatus,
  ReleaseStatusState,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';

const { PROMOTED, COMPLETED, ABORTED } = ReleaseStatusState;

/** The step under way. The time for which a blue-green release keeps the old tasks is one, too. */
export function currentStep(release: ReleaseStatus, policy: ReleasePolicy): ReleaseStep {
  const keeping = { percent: 100, durationMs: policy.keepMs };
  return release.state === PROMOTED ? keeping : (policy.steps[release.step] ?? keeping);
}

/** Whether the task runs and is meant to go on. */
export function isServing(task: Task): boolean {
  return task.desiredState === TaskState.RUNNING && observedState(task) === TaskState.RUNNING;
}

/** Passes the current step. Its canaries must be ready. `service` is the stored object. */
export function passedStep(
  service: Service,
  release: ReleaseStatus,
  policy: ReleasePolicy,
  nowMs: number,
): ReleaseStatus {
  const passed = { ...release, stepVersion: service.meta?.version, message: '' };
  if (release.state === PROMOTED) return replacing(passed);
  if (release.step + 1 < policy.steps.length) {
    return { ...passed, step: release.step + 1, stepStartedAt: undefined, verdict: undefined };
  }
  if (!policy.isBlueGreen) return replacing(passed);
  return { ...passed, state: PROMOTED, percent: 100, stepStartedAt: timestampOfMs(nowMs) };
}

/** From now on, an ordinary update replaces the stable tasks. */
export function replacing(release: ReleaseStatus): ReleaseStatus {
  return { ...release, state: PROMOTED, isSideBySide: false, message: '' };
}

export function completedRelease(release: ReleaseStatus): ReleaseStatus {
  return { ...release, state: COMPLETED, percent: 100, message: '', previewToken: '' };
}

/** For the change that replaces the spec of `service`, the stored object. Keeps the last figures. */
export function abortedRelease(
  service: Service,
  release: ReleaseStatus,
  message: string,
): ReleaseStatus {
  const abortSpecVersion = service.meta?.version;
  return { ...release, state: ABORTED, percent: 0, message, previewToken: '', abortSpecVersion };
}
