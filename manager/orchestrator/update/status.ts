/**
 * The update status of a service. States and messages are those of Swarm, which tools may parse,
 * with a reason added at the end.
 */

import type { Timestamp } from '#proto/gen/google';
import { type Service, type Task, UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { withProtectionsOf } from '#proto/model/edge/named-routes';
import { openRelease } from '#proto/model/release/release';
import { abortedRelease, completedRelease } from '#proto/model/release/transitions';
import { stoppedFirstNote } from '#proto/model/replacement';
import { withAutoscaling } from '#proto/model/scaling/replicas';
import { timestampOfMs } from '#proto/model/time';
import type { ServicePatch } from '../plan.ts';
import { isRollback } from './config.ts';

export interface Failure {
  readonly task: Task;
  /** Follows the id of the task in the message; empty if the cause is unknown. */
  readonly reason: string;
}

/** Separates the message from what the update waits for. */
const waitingMark = '; waiting for ';
const stoppedFirstMark = `; ${stoppedFirstNote}`;

export function isUnderWay(service: Service): boolean {
  const state = service.updateStatus?.state;
  return (
    state === UpdateStatusUpdateState.UPDATING || state === UpdateStatusUpdateState.ROLLBACK_STARTED
  );
}

/** Whether a failure stopped the update. It stays paused until the service is updated again. */
export function isPaused(service: Service): boolean {
  const state = service.updateStatus?.state;
  return (
    state === UpdateStatusUpdateState.PAUSED || state === UpdateStatusUpdateState.ROLLBACK_PAUSED
  );
}

export function started(nowMs: number): ServicePatch {
  const message = 'update in progress';
  return {
    updateStatus: UpdateStatus.create({
      state: UpdateStatusUpdateState.UPDATING,
      startedAt: timestampOfMs(nowMs),
      message,
    }),
  };
}

export function completed(service: Service, nowMs: number): ServicePatch {
  const rollback = isRollback(service);
  const release = openRelease(service);
  return {
    ...(release && { release: completedRelease(release) }),
    updateStatus: UpdateStatus.create({
      state: rollback
        ? UpdateStatusUpdateState.ROLLBACK_COMPLETED
        : UpdateStatusUpdateState.COMPLETED,
      startedAt: startOf(service),
      completedAt: timestampOfMs(nowMs),
      message: `${rollback ? 'rollback' : 'update'} completed${stoppedFirstOf(service)}`,
    }),
  };
}

/** `note` tells why a requested rollback is not possible. */
export function paused(service: Service, failure: Failure, note = ''): ServicePatch {
  const rollback = isRollback(service);
  return {
    updateStatus: UpdateStatus.create({
      state: rollback ? UpdateStatusUpdateState.ROLLBACK_PAUSED : UpdateStatusUpdateState.PAUSED,
      startedAt: startOf(service),
      message: `${rollback ? 'rollback' : 'update'} paused ${causeOf(failure)}${note}${stoppedFirstOf(service)}`,
    }),
  };
}

/**
 * Returns the service to its previous spec. The revision gets a new number, which tells the tasks
 * that the rollback creates from those that still have the old revision.
 */
export function rolledBack(service: Service, cause: string, nowMs: number): ServicePatch {
  const release = openRelease(service);
  return {
    ...(release && { release: abortedRelease(service, release, `aborted ${cause}`) }),
    ...withAutoscaling(withProtectionsOf(service.spec, service.previousSpec), service),
    specVersion: service.meta?.version,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    earlierRevision: undefined,
    updateStatus: UpdateStatus.create({
      state: UpdateStatusUpdateState.ROLLBACK_STARTED,
      startedAt: timestampOfMs(nowMs),
      message: `update rolled back ${cause}`,
    }),
  };
}

/** Adds to the status what the update waits for. An empty reason removes it. */
export function waitingPatch(service: Service, reason: string): ServicePatch | undefined {
  const status = service.updateStatus;
  if (status === undefined) return undefined;
  const [base = ''] = status.message.split(waitingMark);
  const message = reason === '' ? base : `${base}${waitingMark}${reason}`;
  return message === status.message ? undefined : { updateStatus: { ...status, message } };
}

/** Adds to the status that an old task was stopped first. The note outlasts the update. */
export function stoppedFirst(status: UpdateStatus): ServicePatch {
  const [base = ''] = status.message.replace(stoppedFirstMark, '').split(waitingMark);
  return { updateStatus: { ...status, message: base + stoppedFirstMark } };
}

function stoppedFirstOf({ updateStatus }: Service): string {
  return updateStatus?.message.includes(stoppedFirstMark) ? stoppedFirstMark : '';
}

function startOf(service: Service): Timestamp | undefined {
  return service.updateStatus?.startedAt;
}

export function causeOf({ task, reason }: Failure): string {
  const text = `due to failure or early termination of task ${task.id}`;
  return reason === '' ? text : `${text}: ${reason}`;
}
