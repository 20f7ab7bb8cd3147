/**
 * Measures a directory tree with find(1), which descends step by step: a tree may be deeper than the
 * kernel accepts in one path.
 */
import { createInterface } from 'node:readline';
import { smallJob, startProgram } from '../process/start.ts';

/**
 * The bytes of all files below the directory, without directories and other mounts. Hard links count
 * once. Files that disappear in the meantime are left out; a missing directory has 0 bytes.
 */
export async function treeBytes(directory: string): Promise<number> {
  // Each line has the number of links, the inode and the size.
  const format = ['-printf', '%n %i %s\\n'];
  const child = startProgram(['find', directory, '-xdev', '!', '-type', 'd', ...format], {
    ...smallJob,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await child.started();
  let total = 0;
  const seen = new Set<string>();
  for await (const line of createInterface({ input: child.stdout })) {
    const [links = '', inode = '', size = ''] = line.split(' ');
    if (seen.has(inode)) continue;
    if (links !== '1') seen.add(inode);
    total += Number(size);
  }
  return total;
}
