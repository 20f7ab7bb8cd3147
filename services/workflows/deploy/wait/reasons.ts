/** Reads the reasons of tasks and updates. Docker Engines send only sentences. */
import { legacyTaskReason, legacyUpdateReason } from '#model/reasons/legacy';
import type { ReasonCode } from '#model/reasons/sentences';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';

type UpdateReasonJson = NonNullable<NonNullable<ServiceJson['UpdateStatus']>['Reason']>;

/** Undefined if the task has no error. */
export function codeOf({ Status: { Err, Reason } }: TaskJson): ReasonCode | undefined {
  return Err ? (Reason?.Code ?? legacyTaskReason(Err).code) : undefined;
}

/** `message` is read if the daemon sends no reason. */
export function updateReasonOf(
  { UpdateStatus }: ServiceJson,
  message = UpdateStatus?.Message ?? '',
): UpdateReasonJson {
  if (UpdateStatus?.Reason !== undefined) return UpdateStatus.Reason;
  const { failedTaskId, hasStoppedFirst, wait, waitCode } = legacyUpdateReason(message);
  return {
    FailedTaskID: failedTaskId,
    ...(hasStoppedFirst && { StoppedFirst: true }),
    Wait: wait,
    WaitCode: waitCode as ReasonCode,
  };
}
