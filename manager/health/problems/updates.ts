/** Tells whether an update may have caused a failure, and how to undo it. Pure. */
import { type Hint, hint } from '#manager/health/explain/finding';
import { isOfLastDeployment } from '#manager/state/history/deployments';
import type { ReadTx } from '#manager/state/store/types';
import { holdOf, stopsOfDatabase, usersOf } from '#manager/tasks/orchestrator/holds/holds';
import { isRollback } from '#manager/tasks/orchestrator/update/config';
import { isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { bucketMs, historyMs } from '#manager/traffic/edge/limits';
import type { Period } from '#manager/traffic/edge/route-history';
import { deepEqual } from '#model/base/equal';
import { msOfTimestamp } from '#model/base/time';
import { openRelease } from '#model/release/release';
import { isForced } from '#model/service/force-count';
import { makesSameContainer } from '#model/updates/container-identity';
import { type Service, UpdateStatusUpdateState } from '#proto/gen/swarm';
import type { RouteFacts } from './edge.ts';
import { isAway } from './nodes.ts';
import { ofService, outageMs } from './symptom.ts';

/** Failures that begin this soon after the end of an update have begun with it. */
const afterUpdateMs = 30_000;

/** Whether the last change has only asked for new tasks, so that undoing it would change nothing. */
function isRestart({ spec, previousSpec }: Service): boolean {
  if (spec?.task === undefined || previousSpec?.task === undefined) return false;
  return (
    isForced(previousSpec.task, spec.task) &&
    makesSameContainer(previousSpec.task, {
      ...spec.task,
      forceUpdate: previousSpec.task.forceUpdate,
    }) &&
    deepEqual(previousSpec.annotations?.labels, spec.annotations?.labels)
  );
}

/** The way back from a release or an update that is under way. */
export function undoHint(service: Service): Hint | undefined {
  const { objectName: name } = ofService(service);
  const undo = (what: string, verb: string): Hint =>
    hint(`${what} is under way. If it is the cause, undo it`, 'service', verb, name);
  if (openRelease(service) !== undefined) return undo('A release', 'abort');
  const isUpdate = isUnderWay(service) && !isRollback(service) && !isRestart(service);
  return isUpdate ? undo('An update', 'rollback') : undefined;
}

/** The failing requests of a route. The times are ages. */
export interface Failures {
  readonly beganMs: number;
  readonly lastMs: number;
  readonly periods: readonly Period[];
}

/** The way back from the last update, if the failures have begun with it. */
export function suspectedUpdate(
  { view, nowMs, leadsForMs }: RouteFacts,
  service: Service,
  { beganMs, lastMs, periods }: Failures,
): Hint | undefined {
  const { state, startedAt, completedAt } = service.updateStatus ?? {};
  if (startedAt !== undefined && beganMs > nowMs - msOfTimestamp(startedAt) + bucketMs) {
    return undefined;
  }
  if (state !== UpdateStatusUpdateState.COMPLETED) return undoHint(service);
  const ageMs = nowMs - msOfTimestamp(completedAt);
  // Failures that end with an update come from its stops, and are reported late.
  if (isRestart(service) || lastMs > ageMs - bucketMs || view.node.all().some(isAway)) {
    return undefined;
  }
  // The first requests of a quiet route may come much later.
  const hasNeverServed =
    ageMs <= Math.min(historyMs, leadsForMs) &&
    !periods.some((period) => period.ageMs > beganMs && period.ageMs < ageMs - bucketMs);
  if (ageMs - beganMs > afterUpdateMs && !hasNeverServed) return undefined;
  const { objectName: name, stack = '' } = ofService(service);
  const text =
    'The failures began with its update. Read its logs, and if that is the cause, undo it';
  return isOfLastDeployment(view, service)
    ? hint(text, 'stack', 'rollback', stack)
    : hint(text, 'service', 'rollback', name);
}

/** Whether planned work has stopped the service, and requests wait for it instead of failing. */
export function isAwaited(view: ReadTx, service: Service, nowMs: number): boolean {
  const users = stopsOfDatabase(view, service).length > 0 ? usersOf(view, service) : [];
  return [service, ...users].some((one) => {
    const hold = holdOf(view, one);
    if (!hold?.awaitedIds.includes(service.id)) return false;
    const stoppedMs = msOfTimestamp(view.task.get(hold.taskId)?.meta?.updatedAt);
    // Clients give up before a long hold ends.
    return nowMs - stoppedMs < Math.min(hold.waitMs, outageMs);
  });
}
