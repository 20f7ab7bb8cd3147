/** Makes everything on a file system durable, with sync(1). Node.js can only sync single files. */
import { explain, ShoalError } from '../errors.ts';
import { mustRun } from '../process/run.ts';
import { smallJob } from '../process/start.ts';
import { abortable } from '../signal.ts';

/**
 * Syncs the file system that has `path`. `what` names the new files in the error. There is no
 * deadline, because the time depends on how much all programs have written. Errors: unavailable if
 * the disk reports an error, or the reason of `signal`.
 */
export async function syncFileSystem(
  path: string,
  what: string,
  signal?: AbortSignal,
): Promise<void> {
  try {
    const syncing = mustRun(['sync', '--file-system', '--', path], { ...smallJob, signal });
    // A kill does not interrupt the system call.
    await (signal === undefined ? syncing : abortable(syncing, signal));
  } catch (cause) {
    signal?.throwIfAborted();
    const reason = explain(cause);
    throw new ShoalError('unavailable', `${what} cannot be written to disk: ${reason}`, { cause });
  }
}
