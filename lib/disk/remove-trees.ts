/**
 * Removes directories that a container has written to. It uses rm(1), which descends step by step:
 * Node's own `rm` uses whole paths, and a tree may be deeper than the kernel accepts in one path.
 */
import { explain, ShoalError } from '../errors.ts';
import { mustRun } from '../process/run.ts';
import { smallJob } from '../process/start.ts';

/** Ignores paths that do not exist. Throws `unavailable` if something cannot be removed. */
export async function removeTrees(paths: readonly string[]): Promise<void> {
  try {
    await mustRun(['rm', '-rf', '--', ...paths], smallJob);
  } catch (cause) {
    const message = `${paths.join(', ')} cannot be removed: ${explain(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}
