/**
 * Tells which failures may pass. All others are final: the operation would fail again, so the
 * orchestrator should choose another node or give up.
 */
import { type ErrorCode, isShoalError, ShoalError } from '#lib/errors';
import { isRateLimit } from '#machine/images/registry-client/rate-limits';
import { FencedError } from '#machine/volumes/gate';

/** The service behind the operation is away, slow, full or busy. */
const temporaryCodes: ReadonlySet<ErrorCode> = new Set([
  'unavailable',
  'deadline_exceeded',
  'resource_exhausted',
  'aborted',
  'cancelled',
]);

/** Longer than a restart of the runtime, short enough to give another node its chance. */
const temporaryFailuresMs = 60_000;
/** Other nodes often share a registry's rate limit, and a failed task pauses its update. */
const rateLimitMs = 60 * 60_000;

/**
 * The task needs something that a manager has to send. It waits without a time limit, because it
 * could not start on another node either.
 */
export class AwaitedError extends ShoalError {}

/** A task also waits without a time limit for the end of a move or a restore of its volumes. */
export function isAwaited(error: unknown): boolean {
  return error instanceof AwaitedError || error instanceof FencedError;
}

export function isTemporary(error: unknown): boolean {
  return isShoalError(error) && temporaryCodes.has(error.code);
}

/**
 * How long a task that does not run yet may keep failing with a temporary error. There is no limit
 * while no manager can choose another node.
 */
export function patienceMs(error: unknown): number {
  return isRateLimit(error) ? rateLimitMs : temporaryFailuresMs;
}
