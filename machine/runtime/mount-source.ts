/** Follows the links in the path of a mount, as far as they stay in its volume. */
import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { FileError, fromBytes, toBytes, walk } from '#lib/files/walk';
import type { MountRequest } from './mount-request.ts';

/**
 * Where `path` leads from the directory `top`, without links. Its end may be missing. Undefined if a
 * link is absolute or leads out, or if the path cannot be followed.
 */
export async function followInside(top: string, path: string): Promise<string | undefined> {
  const root = await open(top);
  try {
    const place = await walk(root, toBytes(path), true);
    await place.close();
    // After a missing folder, `..` has no meaning.
    const leaves = place.hasLeft || place.path.split('/').includes('..');
    return leaves ? undefined : fromBytes(place.path.slice(1));
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  } finally {
    await root.close();
  }
}

/** What a start mounts now. A container may change the links meanwhile, so the start checks again. */
export async function currentSourceOf(mount: MountRequest): Promise<string> {
  const { source, volume, volumeRoot, subpath = '' } = mount;
  if (volumeRoot === undefined) return source;
  const path = await followInside(volumeRoot, subpath);
  if (path !== undefined) return posix.resolve(volumeRoot, path);
  throw new ShoalError(
    'failed_precondition',
    `"${subpath}" in volume ${volume} cannot be mounted, because a symbolic link in that path ` +
      'leads out of the volume or nowhere: make it a relative link to a file of the volume',
  );
}
