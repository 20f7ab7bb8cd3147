/** Reads files of the kernel, and the resolver configuration of the machine. */

import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { unlessMissing } from '../errors.ts';

/**
 * The content of /proc/net/`name`; undefined if this kernel has no such table. /proc/net itself
 * follows the main thread, which may be in a container's namespace while the pool opens the file.
 */
export async function readProcNet(name: string): Promise<string | undefined> {
  return unlessMissing(readFile(`/proc/thread-self/net/${name}`, 'utf8'));
}

export function readResolvConf(): string {
  return readFileSync('/etc/resolv.conf', 'utf8');
}

/** The text of a file in /proc or of a cgroup; empty if what it describes does not exist. */
export function readKernelFile(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    // The last three: the process or the cgroup has ended since the file was opened.
    if (['ENOENT', 'ESRCH', 'ENODEV', 'EINVAL'].includes(code)) return '';
    throw error;
  }
}
