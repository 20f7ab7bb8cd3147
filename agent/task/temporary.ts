/**
 * Tells which failures may pass. All others are final: the operation would fail again, so the
 * orchestrator should choose another node or give up.
 */
import type { ErrorCode } from '#lib/errors';
import { isShoalError, ShoalError } from '#lib/errors';
import { FencedError } from '#machine/volumes/gate';

/** The service behind the operation is away, slow, full or busy. */
const temporaryCodes: ReadonlySet<ErrorCode> = new Set([
  'unavailable',
  'deadline_exceeded',
  'resource_exhausted',
  'aborted',
  'cancelled',
]);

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
