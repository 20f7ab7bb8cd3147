/**
 * Removes what containerd has left of a bundle. It renames a bundle before it deletes it, and never
 * returns to one that a kill has left so. It also keeps one whose root got files after its unmount.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';

/** The bundles are in memory. */
const removalMsMax = 30_000;

/** Call this when the container has no task. A root that is still mounted keeps its files. */
export async function removeStrayBundle(bundles: string, id: string): Promise<void> {
  const left = [id, `.${id}`].map((name) => join(bundles, name)).filter((path) => existsSync(path));
  if (left.length === 0) return;
  const options = { ...smallJob, deadlineMs: removalMsMax };
  await mustRun(['rm', '-rf', '--one-file-system', '--', ...left], options);
}
