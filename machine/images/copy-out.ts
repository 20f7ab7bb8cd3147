/**
 * Copies a directory of an image to a new volume. The image is read-only and no container uses the
 * volume yet, so neither changes during the copy.
 */
import { lstat } from 'node:fs/promises';
import { explain, ShoalError } from '#lib/errors';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { resolveInside } from './inside.ts';

/** Enough for a database of several gigabytes on a slow disk. */
const copyWaitMsMax = 10 * 60 * 1000;

/**
 * Copies the directory `path` of the image at `root`, with owners, modes, times, attributes, hard
 * links and devices. Symbolic links are copied as links. Returns false if there is no such
 * directory. Errors: unavailable.
 */
export async function copyOut(
  root: string,
  path: string,
  target: string,
  signal: AbortSignal,
): Promise<boolean> {
  const source = await resolveInside(root, path);
  if (source === undefined || !(await lstat(source)).isDirectory()) return false;
  try {
    // `/.` also copies the owner and mode of the directory itself. The image cannot be unmounted
    // before `cp` has exited.
    const options = { ...smallJob, signal, deadlineMs: copyWaitMsMax };
    await mustRun(['cp', '-a', '-x', '--', `${source}/.`, target], options);
    return true;
  } catch (error) {
    signal.throwIfAborted();
    throw new ShoalError(
      'unavailable',
      `cannot copy the image's content at ${path} to ${target}: ${explain(error)}`,
      { cause: error },
    );
  }
}
