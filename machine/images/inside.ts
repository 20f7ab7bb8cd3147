/**
 * Resolves paths and reads small files in the root directory of an image. Symbolic links of the
 * image, even absolute ones, never lead out of that directory.
 */
import { constants, lstat, open, readlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { ShoalError, unlessMissing } from '#lib/errors';

/** The kernel's own limit of symbolic links per path. */
const linksMax = 40;
/** Far more than any real passwd or group file has. */
const fileBytesMax = 1024 * 1024;

/**
 * Resolves `path` as if `root` were the root directory: absolute links and `..` stay inside.
 * Returns undefined if a part of the path does not exist.
 */
export async function resolveInside(root: string, path: string): Promise<string | undefined> {
  let links = 0;
  let done = '/';
  const todo = posix.normalize(path).split('/').filter(Boolean);
  for (let part = todo.shift(); part !== undefined; part = todo.shift()) {
    if (part === '..') {
      done = posix.dirname(done);
      continue;
    }
    const next = posix.join(done, part);
    const found = await unlessMissing(lstat(join(root, next)), 'ENOTDIR');
    if (found === undefined) return undefined;
    if (!found.isSymbolicLink()) {
      done = next;
      continue;
    }
    if (++links > linksMax) return undefined;
    const target = await readlink(join(root, next));
    if (target.startsWith('/')) done = '/';
    todo.unshift(...target.split('/').filter((word) => word !== '' && word !== '.'));
  }
  return join(root, done);
}

/** Returns the text of a file of the image, or an empty string if it does not exist. */
export async function readInside(root: string, path: string): Promise<string> {
  const real = await resolveInside(root, path);
  if (real === undefined) return '';
  // The flags keep the open from blocking on a pipe.
  const handle = await open(real, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const found = await handle.stat();
    if (!found.isFile()) return '';
    if (found.size > fileBytesMax) {
      throw new ShoalError('invalid_argument', `${path} of the image is larger than 1 MiB`);
    }
    return await handle.readFile('utf8');
  } finally {
    await handle.close();
  }
}
