/**
 * Resolves paths and reads small files in the root directory of an image. Symbolic links of the
 * image, even absolute ones, never lead out of that directory.
 */
import { constants, open } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { ShoalError, unlessMissing } from '#lib/errors';
import { atPath, entryPath, fromBytes, type Place, toBytes } from '#lib/files/walk';

/** Far more than any real passwd or group file has. */
const fileBytesMax = 1024 * 1024;

/**
 * Resolves `path` as if `root` were the root directory: absolute links and `..` stay inside.
 * Returns undefined if a part of the path does not exist.
 */
export function resolveInside(root: string, path: string): Promise<string | undefined> {
  return atPath(root, toBytes(posix.resolve('/', path)), true, (place) => {
    const found = fromBytes(place.path);
    // A name that is not valid UTF-8 would be decoded to the name of another file.
    return toBytes(found) === place.path ? join(root, found) : undefined;
  });
}

/** Returns the text of a file of the image, or an empty string if it does not exist. */
export async function readInside(root: string, path: string): Promise<string> {
  const reading = atPath(root, toBytes(path), true, (place) => readPlace(place, path));
  // The root of a running container disappears when the container ends.
  return (await unlessMissing(reading)) ?? '';
}

async function readPlace({ directory, name }: Place, path: string): Promise<string> {
  // The flags keep the open from blocking on a pipe.
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  const handle = await open(entryPath(directory, name), flags);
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
