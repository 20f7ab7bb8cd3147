/**
 * The update status of a service. States and messages are those of Swarm, which tools may parse,
 * with a reason added at the end.
 */

import { abortedRelease, completedRelease } from '#manager/model/release-transitions';
import { timestampOfMs } from '#model/base/time';
import { withProtectionsOf } from '#model/edge/named-routes';
import { type Reason, sentenceOf, updateMessageOf } from '#model/reasons/sentences';
import { updateReasonOf } from '#model/reasons/task';
import { openRelease } from '#model/release/release';
import { withAutoscaling } from '#model/scaling/replicas';
import type { Timestamp } from '#proto/gen/google';
import {
  type Service,
  type Task,
  UpdateReason,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { ServicePatch } from '../plan.ts';
import { isRollback } from './config.ts';

export interface Failure {
  readonly task: Task;
  /** Follows the id of the task in the message; empty if the cause is unknown. */
  readonly reason: string;
}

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
    wayBack: undefined,
    updateStatus: UpdateStatus.create({
      state: rollback
        ? UpdateStatusUpdateState.ROLLBACK_COMPLETED
        : UpdateStatusUpdateState.COMPLETED,
      startedAt: startOf(service),
      completedAt: timestampOfMs(nowMs),
      ...described({
        ...updateReasonOf(service.updateStatus),
        summary: `${rollback ? 'rollback' : 'update'} completed`,
        wait: '',
        waitCode: '',
      }),
    }),
  };
}

/** `note` tells why the update is not rolled back. */
export function paused(service: Service, failure: Failure, note = ''): ServicePatch {
  const rollback = isRollback(service);
  return {
    updateStatus: UpdateStatus.create({
      state: rollback ? UpdateStatusUpdateState.ROLLBACK_PAUSED : UpdateStatusUpdateState.PAUSED,
      startedAt: startOf(service),
      ...described({
        summary: `${rollback ? 'rollback' : 'update'} paused ${causeOf(failure)}${note}`,
        failedTaskId: failure.task.id,
        hasStoppedFirst: updateReasonOf(service.updateStatus).hasStoppedFirst,
      }),
    }),
  };
}

/**
 * Returns the service to its previous spec. The revision gets a new number, which tells the tasks
 * that the rollback creates from those that still have the old revision.
 */
export function rolledBack(service: Service, why: Failure | string, nowMs: number): ServicePatch {
  const [cause, failedTaskId] = typeof why === 'string' ? [why, ''] : [causeOf(why), why.task.id];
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
      ...described({ summary: `update rolled back ${cause}`, failedTaskId }),
    }),
  };
}

/** A wait by which no program decides. Undefined if `what` is empty. */
export function waitFor(what: string): Reason | undefined {
  return what === '' ? undefined : { code: 'other', detail: `waiting for ${what}` };
}

/** Adds to the status what the update waits for, followed by `note`, or removes that. */
export function waitingPatch(
  { updateStatus: status }: Service,
  awaited: Reason | undefined,
  note = '',
): ServicePatch | undefined {
  if (status === undefined) return undefined;
  const wait = awaited === undefined ? '' : sentenceOf(awaited) + note;
  const reason = updateReasonOf(status);
  if (wait === reason.wait) return undefined;
  const next = described({ ...reason, wait, waitCode: awaited?.code ?? '' });
  return { updateStatus: { ...status, ...next } };
}

/** Adds to the status that an old task was stopped first. The note outlasts the update. */
export function stoppedFirst(status: UpdateStatus): ServicePatch {
  const reason = { ...updateReasonOf(status), hasStoppedFirst: true, wait: '', waitCode: '' };
  return { updateStatus: { ...status, ...described(reason) } };
}

function described(fields: Partial<UpdateReason>): Pick<UpdateStatus, 'message' | 'reason'> {
  const reason = UpdateReason.create(fields);
  return { message: updateMessageOf(reason), reason };
}

function startOf(service: Service): Timestamp | undefined {
  return service.updateStatus?.startedAt;
}

function causeOf({ task, reason }: Failure): string {
  const text = `due to failure or early termination of task ${task.id}`;
  return reason === '' ? text : `${text}: ${reason}`;
}
