/** Aborts a release whose canary has failed. */

import { isCanary, isSideBySide, openRelease } from '#model/release/release';
import { ReleaseStatusState, ReleaseVerdictResult, type Service } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { activeTasks } from '../slot.ts';
import { endedByItself, mustLeave } from '../task.ts';
import { lateFailure } from '../update/failure.ts';
import { type Failure, rolledBack } from '../update/status.ts';

/** Returns true after an abort: the spec has changed, so the service must be planned again. */
export function abortFailedRelease(draft: Draft): boolean {
  const { service, info } = draft;
  if (openRelease(service) === undefined) return false;
  const cause = failedCanary(draft) ?? failedCheck(service);
  if (cause === undefined) return false;
  draft.patchService(rolledBack(service, cause, info.nowMs));
  return true;
}

/**
 * A canary that has ended fails the release however long it ran, as long as a stable task stands
 * beside it. One that has to leave its node says nothing about the spec.
 */
function failedCanary(draft: Draft): Failure | undefined {
  const { service, info } = draft;
  for (const slot of draft.slots()) {
    const active = activeTasks(slot);
    const canaries = active.filter((task) => isCanary(service, task));
    if (!isSideBySide(service) && canaries.length === active.length) continue;
    for (const task of canaries.filter((each) => !mustLeave(each, service, info.nodeOf))) {
      if (endedByItself(task)) return { task, reason: task.status?.err ?? '' };
      const late = lateFailure(draft, slot, task);
      if (late !== undefined) return late;
    }
  }
  return undefined;
}

/** The check counts as long as the stable tasks run, also after a blue-green swap. */
function failedCheck(service: Service): string | undefined {
  if (service.release === undefined || !isSideBySide(service)) return undefined;
  const { verdict, step, state } = service.release;
  if (verdict?.result !== ReleaseVerdictResult.FAILED || verdict.step !== step) return undefined;
  const when = state === ReleaseStatusState.PROMOTED ? 'after the swap' : `of step ${step + 1}`;
  return `due to the check ${when}: ${verdict.message}`;
}
