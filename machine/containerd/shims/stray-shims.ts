/**
 * Ends the shims that containerd has lost. If a creation is cut off before containerd has saved the
 * shim's address, containerd removes the bundle, and the shim would run for ever.
 */
import { existsSync } from 'node:fs';
import { readdir, readlink, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { readProcNet } from '#lib/linux/kernel-files';
import { signalProcess } from '#lib/process/start';
import { activityOf, parentOf } from '#lib/process-identity';
import { findShimProcesses, listProcesses, readBundles, type ShimProcess } from './find-shims.ts';

/** Parses /proc/net/unix: the path of each socket that has one, by the text of its link in /proc. */
function pathsByLink(table: string): ReadonlyMap<string, string> {
  const rows = table.matchAll(/ (\d+) (\/.*)$/gm);
  return new Map(rows.map(([, inode, path = '']) => [`socket:[${inode}]`, path]));
}

/** Undefined if the shim has ended. */
async function socketOf(pid: number, paths: ReadonlyMap<string, string>) {
  const folder = `/proc/${pid}/fd`;
  for (const name of (await unlessMissing(readdir(folder))) ?? []) {
    const path = paths.get((await unlessMissing(readlink(join(folder, name)))) ?? '');
    if (path !== undefined) return path;
  }
  return undefined;
}

/** A shim that hangs does not reap the processes that have ended. */
async function hasChildren(pid: number): Promise<boolean> {
  const isChild = (other: number): boolean =>
    parentOf(other) === pid && activityOf(other) !== undefined;
  return (await listProcesses()).some(isChild);
}

/** Returns the shims that it has ended. Keeps each that has a process, or that a bundle names. */
export async function endStrayShims(
  containerdSocket: string,
  namespace: string,
): Promise<readonly ShimProcess[]> {
  const all = await findShimProcesses(containerdSocket, namespace);
  // The bundle of a shim that is starting has no address yet.
  const suspects = all.filter(({ bundles, id }) => !existsSync(join(bundles, id)));
  if (suspects.length === 0) return [];
  const paths = pathsByLink((await readProcNet('unix')) ?? '');
  const named = new Set((await readBundles(suspects)).map(({ socketPath }) => socketPath));
  const ended: ShimProcess[] = [];
  for (const shim of suspects) {
    const socketPath = await socketOf(shim.pid, paths);
    if (socketPath === undefined || named.has(socketPath) || (await hasChildren(shim.pid)))
      continue;
    signalProcess(shim.pid, 'SIGKILL');
    await rm(socketPath, { force: true });
    ended.push(shim);
  }
  return ended;
}
