/** Explains an update that is under way, has paused, or was rolled back by itself. */

import { listRevisions } from '#manager/state/history/revisions';
import { judgedRevisions } from '#manager/tasks/orchestrator/update/outcome';
import { isPaused, isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { isSideBySide } from '#model/release/release';
import { lastWorkingRevision, rollbackSpecOf } from '#model/updates/outcome';
import { UpdateStatusUpdateState } from '#proto/gen/swarm';
import { type Diagnosis, type Hint, hint, type Scope, serviceName } from './finding.ts';
import { explainRelease } from './release.ts';

const { ROLLBACK_COMPLETED } = UpdateStatusUpdateState;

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

function rollbackHints(scope: Scope): Hint[] {
  const { view, service, nowMs } = scope;
  const revisions = judgedRevisions(view, service, nowMs);
  const text = 'Return to the last revision that has worked';
  const name = serviceName(scope);
  if (rollbackSpecOf(service, revisions)) return [hint(text, 'service', 'rollback', name)];
  const good = lastWorkingRevision(revisions);
  return good ? [hint(text, 'service', 'rollback', '--to', String(good.number), name)] : [];
}
