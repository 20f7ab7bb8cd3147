/**
 * Removes what containerd has left of a bundle. It renames a bundle before it deletes it, and never
 * returns to one that a kill has left so. It also keeps one whose root got files after its unmount,
 * and the socket of a shim whose start a kill has cut off.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readProcNet } from '#lib/linux/kernel-files';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { sha256Hex } from '#lib/sha256';

/** The bundles are in memory. */
const removalMsMax = 30_000;

export interface BundlePlaces {
  /** The directory with the bundles of the namespace. */
  readonly bundles: string;
  /** containerd's socket. */
  readonly address: string;
  readonly namespace: string;
}

/** A shim names its socket after its first container, and keeps it for the others. */
async function removeDeadSocket({ address, namespace }: BundlePlaces, id: string): Promise<void> {
  const path = join('/run/containerd/s', sha256Hex(join(address, namespace, id)));
  if (!existsSync(path)) return;
  if ((await readProcNet('unix'))?.includes(path) === false) await rm(path, { force: true });
}

/** Call this when the container has no task. A root that is still mounted keeps its files. */
export async function removeStrayBundle(places: BundlePlaces, id: string): Promise<void> {
  const { bundles } = places;
  await removeDeadSocket(places, id);
  const left = [id, `.${id}`].map((name) => join(bundles, name)).filter((path) => existsSync(path));
  if (left.length === 0) return;
  const options = { ...smallJob, deadlineMs: removalMsMax };
  await mustRun(['rm', '-rf', '--one-file-system', '--', ...left], options);
}
