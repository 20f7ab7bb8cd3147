/** Explains an update that is under way, has paused, or was rolled back by itself. */

import { listRevisions } from '#manager/state/history/revisions';
import { isPaused, isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { type ServiceRevision, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { deepEqual } from '#proto/model/equal';
import { isSideBySide } from '#proto/model/release/release';
import { type Diagnosis, type Hint, hint, type Scope, serviceName } from './finding.ts';
import { explainRelease } from './release.ts';

const { COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;

export function explainUpdate(scope: Scope): Diagnosis | undefined {
  const { view, service } = scope;
  if (isSideBySide(service)) return explainRelease(scope);
  const reason = service.updateStatus?.message ?? '';
  if (isUnderWay(service)) return { kind: 'update', needsAction: false, reason };
  const history = hint('See what changed', 'service', 'history', serviceName(scope));
  if (isPaused(service)) {
    const resume = hint('Remove the cause and update the service again, which resumes the rollout');
    const hints = [history, ...rollbackHints(scope), resume];
    return { kind: 'update', needsAction: true, reason, hints };
  }
  if (service.updateStatus?.state !== ROLLBACK_COMPLETED) return undefined;
  // The status no longer says that the last deployment did not take effect.
  const failed = listRevisions(view, service).at(-2);
  if (failed?.hasFailed !== true) return undefined;
  const message = `revision ${failed.number}: ${failed.rollout?.message}`;
  return { kind: 'update', needsAction: false, reason: message, hints: [history] };
}

/** After several bad updates, the previous spec is a bad one, too. */
function rollbackHints(scope: Scope): Hint[] {
  const revisions = listRevisions(scope.view, scope.service);
  const bad = revisions.filter((revision) => !wasRolledOut(revision));
  const good = revisions.findLast(
    ({ spec }) => spec !== undefined && !bad.some((one) => deepEqual(one.spec?.task, spec.task)),
  );
  if (good === undefined) return [];
  const words = ['service', 'rollback', '--to', String(good.number), serviceName(scope)];
  return [hint('Return to the last revision whose rollout did not fail', ...words)];
}

function wasRolledOut({ rollout }: ServiceRevision): boolean {
  return (
    rollout === undefined || rollout.state === COMPLETED || rollout.state === ROLLBACK_COMPLETED
  );
}
