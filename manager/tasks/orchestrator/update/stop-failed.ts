/** Pauses or rolls back an update in which too many new tasks have failed. */
import { isJob } from '#model/service/iteration';
import type { EffectiveUpdateConfig } from '#model/updates/defaults';
import { UpdateConfigFailureAction } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import type { SlotKey } from '../slot.ts';
import { isRollback, updateConfig } from './config.ts';
import { assessSlots, hasFailed } from './failure.ts';
import { isUnderWay, paused, rolledBack } from './status.ts';
import { judgeWayBack } from './way-back.ts';

/**
 * This must precede the parts of a plan that replace tasks. Returns true after a rollback: the spec
 * has changed, so the service must be planned again.
 */
export function stopFailedUpdate(draft: Draft, keys: readonly SlotKey[]): boolean {
  const { service, info } = draft;
  if (!isUnderWay(service)) return false;
  const config = updateConfig(service);
  if (config.failureAction === UpdateConfigFailureAction.CONTINUE) return false;
  const slots = keys.map((key) => draft.slotAt(key));
  const assessment = assessSlots(draft, slots, config);
  const [failure] = assessment.failures;
  if (failure === undefined || !hasFailed(assessment, config)) return false;
  const note = pauseNote(draft, config);
  const goesBack = note === undefined;
  draft.patchService(
    goesBack ? rolledBack(service, failure, info.nowMs) : paused(service, failure, note),
  );
  return goesBack;
}

/** Undefined if the update goes back. Otherwise it says why not, if the user would expect that. */
function pauseNote(draft: Draft, config: EffectiveUpdateConfig): string | undefined {
  const { service } = draft;
  // A failed rollback has no spec to return to.
  if (isRollback(service)) return '';
  const hasPrevious = service.previousSpec !== undefined && !isJob(service.previousSpec);
  if (config.failureAction === UpdateConfigFailureAction.ROLLBACK) {
    return hasPrevious ? undefined : ' (there is no previous spec to roll back to)';
  }
  const verdict = hasPrevious ? judgeWayBack(draft, config.monitorMs) : 'stay';
  if (verdict === 'go back') return undefined;
  if (verdict === 'stay') return '';
  const cause =
    verdict === 'migrated' ? 'a migration has run' : 'a new task has been ready with the data';
  const command = `shoal service rollback ${service.spec?.annotations?.name}`;
  return `. It is not rolled back, because ${cause}. If the previous version can use that data, run "${command}"`;
}
