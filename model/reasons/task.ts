/**
 * Why a task waits or has failed, as a code with fields. Programs decide by these. The error of the
 * status is the sentence for people, and `statusFor` always writes both. The store adds the code to
 * the sentence of a Docker Engine.
 */
import { type ErrorCode, ShoalError, type ShoalErrorOptions } from '#lib/errors';
import { visible } from '#lib/text/visible';
import { type Task, type TaskStatus, UpdateReason, type UpdateStatus } from '#proto/gen/swarm';
import { type Reason, type ReasonCode, sentenceOf } from './sentences.ts';

/** The fields of a status for a reason, or for none. */
export function statusFor(reason: Reason | undefined): Pick<TaskStatus, 'err' | 'reason'> {
  if (reason === undefined) return { err: '', reason: undefined };
  const { code, service = '', oldTask = '' } = reason;
  const { volume = '', nodeId = '', hostname = '', obstacle = '' } = reason;
  return {
    err: visible(sentenceOf(reason)),
    reason: { code, service, oldTask, volume, nodeId, hostname, obstacle },
  };
}

/** Undefined if the task has no error. A later version may have written a code that is new. */
export function reasonOf({ status }: Pick<Task, 'status'>): Reason | undefined {
  return status?.err ? (status.reason as Reason | undefined) : undefined;
}

export function updateReasonOf(status: UpdateStatus | undefined): UpdateReason {
  return status?.reason ?? UpdateReason.create({ summary: status?.message ?? '' });
}

/** Whether the task's node does not start it because of a condition, such as a full disk. */
export function waitsForNode(task: Task): boolean {
  return reasonOf(task)?.code === 'node-unfit';
}

/** Whether the pending task will fit on a node only if its predecessor stops. */
export function isBlockedByOldTask(task: Task): boolean {
  return reasonOf(task)?.oldTask === 'in-the-way';
}

/** Whether the code is that of a wait for other services. */
export function isDependency(code: ReasonCode | undefined): boolean {
  return code?.startsWith('service-') === true;
}

/** An error on a node that knows which reason it gives a task. */
export class TaskError extends ShoalError {
  readonly taskReason: ReasonCode;

  constructor(reason: ReasonCode, code: ErrorCode, message: string, options?: ShoalErrorOptions) {
    super(code, message, options);
    this.taskReason = reason;
  }
}

export function reasonCodeOf(error: unknown): ReasonCode {
  if (error instanceof TaskError) return error.taskReason;
  return error instanceof Error ? reasonCodeOf(error.cause) : 'other';
}
