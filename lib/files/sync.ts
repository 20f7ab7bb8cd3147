/** Makes everything on a file system durable, with sync(1). Node.js can only sync single files. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { explain, ShoalError } from '../errors.ts';

const run = promisify(execFile);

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
    await run('sync', ['--file-system', '--', path], { signal });
  } catch (cause) {
    signal?.throwIfAborted();
    const reason = (cause as { stderr?: string }).stderr?.trim() || explain(cause);
    throw new ShoalError('unavailable', `${what} cannot be written to disk: ${reason}`, { cause });
  }
}
