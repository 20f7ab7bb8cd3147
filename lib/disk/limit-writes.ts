/**
 * Keeps a disk that hangs from taking Node's whole thread pool. Each call that waits for the disk
 * holds a thread, and the files of the proxy, /proc and name lookups need the same pool.
 */
import { resolve } from 'node:path';
import { Limiter } from '../limiter.ts';
import type { Disk } from './disk.ts';

/** A quarter of the pool. The logs and journals with open files hold one more thread each. */
export const writesMax = 8;

/** Queues the changes of files below `root`. Open files are exempt, so the Raft log never queues. */
export function limitWrites(disk: Disk, root: string): Disk {
  const prefix = `${resolve(root)}/`;
  const turns = new Limiter(writesMax);
  const limited =
    <Rest extends unknown[]>(call: (path: string, ...rest: Rest) => Promise<void>) =>
    (path: string, ...rest: Rest): Promise<void> =>
      `${resolve(path)}/`.startsWith(prefix)
        ? turns.run(() => call(path, ...rest))
        : call(path, ...rest);
  return {
    ...disk,
    create: limited(disk.create),
    overwrite: limited(disk.overwrite),
    setAccess: limited(disk.setAccess),
    setModified: limited(disk.setModified),
    rename: limited(disk.rename),
    remove: limited(disk.remove),
    removeTree: limited(disk.removeTree),
    makeDirectory: limited(disk.makeDirectory),
    makeDurableDirectory: limited(disk.makeDurableDirectory),
    syncDirectory: limited(disk.syncDirectory),
  };
}
