/** The configuration of a service's current update or rollback. */

import { openRelease, releasePolicyOf } from '#model/release/release';
import {
  type EffectiveUpdateConfig,
  rollbackConfigOf,
  updateConfigOf,
} from '#model/updates/defaults';
import { namedOrderOf } from '#model/updates/order';
import {
  ReleaseStatusState,
  type Service,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { obstacleOf } from '../release/obstacles.ts';

export function isRollback(service: Service): boolean {
  return service.updateStatus?.state === UpdateStatusUpdateState.ROLLBACK_STARTED;
}

/**
 * The configuration of the running update or rollback, or of the next update. A release and its
 * abort are start-first, and any failure aborts a release.
 */
export function updateConfig(service: Service): EffectiveUpdateConfig {
  if (isRollback(service)) return rollbackConfig(service);
  const config = updateConfigOf(service.spec, service.upstream);
  if (openRelease(service) === undefined) return config;
  const order = UpdateConfigUpdateOrder.START_FIRST;
  const failureAction = UpdateConfigFailureAction.ROLLBACK;
  return { ...config, order, failureAction, maxFailureRatio: 0 };
}

/** Whether an old task stops before its replacement starts. A paused rollback keeps its order. */
export function stopsFirst(service: Service): boolean {
  const isPaused = service.updateStatus?.state === UpdateStatusUpdateState.ROLLBACK_PAUSED;
  const { order } = isPaused ? rollbackConfig(service) : updateConfig(service);
  return order === UpdateConfigUpdateOrder.STOP_FIRST;
}

function rollbackConfig(service: Service): EffectiveUpdateConfig {
  const config = rollbackConfigOf(service.spec, service.upstream);
  const order = UpdateConfigUpdateOrder.START_FIRST;
  return abortsRelease(service) ? { ...config, order } : config;
}

/** False if the user has asked for start-first, by the order or by a release. */
export function mayStopFirst(service: Service): boolean {
  // A release whose steps the user has removed stays open until its tasks are replaced.
  if (openRelease(service) && releasePolicyOf(service.spec)) return false;
  const { ROLLBACK_PAUSED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
  const state = service.updateStatus?.state;
  const wasRollback = state === ROLLBACK_PAUSED || state === ROLLBACK_COMPLETED;
  const kind = isRollback(service) || wasRollback ? 'rollback' : 'update';
  return namedOrderOf(service.spec, kind) !== UpdateConfigUpdateOrder.START_FIRST;
}

/** Whether the current spec has aborted a release, and is one that can run beside the canary. */
function abortsRelease({ release, specVersion, spec }: Service): boolean {
  if (release?.state !== ReleaseStatusState.ABORTED) return false;
  return release.abortSpecVersion?.index === specVersion?.index && obstacleOf(spec) === undefined;
}
