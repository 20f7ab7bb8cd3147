/** Says that a command can be repeated when it loses its daemon halfway. */
import { hasCode } from '#lib/errors';
import type { DeployContext } from '../context.ts';

export function isConnectionLoss(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (hasCode(error, 'ECONNRESET', 'EPIPE', 'ETIMEDOUT')) return true;
  if ('syscall' in error && error.syscall === 'connect') return true;
  return (error instanceof AggregateError ? error.errors : [error.cause]).some(isConnectionLoss);
}

/** `work` must skip the changes that an earlier run has made. */
export async function repeatable(context: DeployContext, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (isConnectionLoss(error)) {
      context.note(
        'The connection to the daemon was lost. The changes so far stay: ' +
          'repeat the command to finish it, here or on another manager.\n',
      );
    }
    throw error;
  }
}
