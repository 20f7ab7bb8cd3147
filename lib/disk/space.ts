/** Reads how much room a file system has, and whether it takes writes. */

import { constants } from 'node:fs';
import { access, open, stat, statfs } from 'node:fs/promises';
import { unlessMissing } from '../errors.ts';
import { type DiskProblem, diskProblemOf } from './problem.ts';

export interface DiskSpace {
  /** 0 if the file system has no fixed size. */
  readonly sizeBytes: number;
  /** What any user can still write. */
  readonly availableBytes: number;
  /** What root can still write. */
  readonly freeBytes: number;
  /** Infinite if the file system has no fixed number of inodes. */
  readonly freeInodes: number;
  /** Absent or 0 if their number is not fixed. */
  readonly inodes?: number;
}

export interface Disks {
  /** The number of the directory's file system; undefined if the directory does not exist. */
  device(directory: string): Promise<number | undefined>;
  space(directory: string): Promise<DiskSpace>;
  /** Asks the kernel without writing. */
  isReadOnly(directory: string): Promise<boolean>;
  /**
   * Writes a byte, which also finds quotas and file systems that the kernel has given up. It waits
   * for the device, because the kernel's cache would hide one that hangs.
   */
  tryWrite(directory: string): Promise<DiskProblem | undefined>;
}

/** O_TMPFILE: the file has no name, so no listing shows it and no crash leaves it behind. */
const unnamedFileFlags = 0o20000000 | constants.O_DIRECTORY | constants.O_WRONLY;

export const systemDisks: Disks = {
  device: async (directory) => (await unlessMissing(stat(directory)))?.dev,

  async space(directory) {
    const { bsize, blocks, bavail, bfree, files, ffree } = await statfs(directory);
    return {
      sizeBytes: blocks * bsize,
      availableBytes: blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize,
      freeBytes: blocks === 0 ? Number.POSITIVE_INFINITY : bfree * bsize,
      freeInodes: files === 0 ? Number.POSITIVE_INFINITY : ffree,
      inodes: files,
    };
  },

  isReadOnly: (directory) =>
    access(directory, constants.W_OK).then(
      () => false,
      (error: unknown) => diskProblemOf(error) === 'read-only',
    ),

  async tryWrite(directory) {
    try {
      const file = await open(directory, unnamedFileFlags | constants.O_DSYNC, 0o600);
      await file.write('\n').finally(() => file.close());
      return undefined;
    } catch (error) {
      // Other errors say nothing about the disk: not every file system has unnamed files.
      return diskProblemOf(error);
    }
  },
};
