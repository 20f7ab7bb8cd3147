/**
 * Finds and creates the places at which a container mounts something inside a carried folder. The
 * mount of a file needs an empty file there, which no program has written.
 */
import { open, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { codeOf, entryPath, makeDirectories, toBytes } from '#lib/files/walk';
import { followInside } from '../../runtime/mount-source.ts';
import type { MountRequest } from '../../runtime/types.ts';

export interface MountPoint {
  /** From the top of the folder, without links, as a byte string. */
  readonly path: string;
  readonly mount: MountRequest;
}

const folderOf = ({ target }: MountRequest): string => posix.join('/', target, '/');

/** The nearest mount that has the target of `inner` in it. */
function mountAround(inner: MountRequest, all: readonly MountRequest[]): MountRequest | undefined {
  return all
    .filter((one) => folderOf(one) !== folderOf(inner) && folderOf(inner).startsWith(folderOf(one)))
    .sort((a, b) => folderOf(a).length - folderOf(b).length)
    .at(-1);
}

/** `mounts` are those of one container, and `showsTop` selects those of the folder at `top`. */
export async function mountPointsIn(
  top: string,
  mounts: readonly MountRequest[],
  showsTop: (mount: MountRequest) => boolean,
): Promise<MountPoint[]> {
  const points: MountPoint[] = [];
  for (const mount of mounts) {
    const outer = mountAround(mount, mounts);
    if (outer === undefined || !showsTop(outer)) continue;
    const way = posix.relative(folderOf(outer), folderOf(mount));
    const path = await followInside(top, posix.join(outer.subpath ?? '', way));
    if (path) points.push({ path: toBytes(path), mount });
  }
  return points;
}

/**
 * The runtime cannot create it in a read-only mount, and Git keeps no empty folder. If this fails,
 * the runtime tries, too, and names the reason.
 */
export async function createMountPoint(
  top: string,
  { path, mount }: MountPoint,
  ownerId?: number,
): Promise<void> {
  const root = await open(top);
  try {
    const source = mount.type === 'bind' ? await unlessMissing(stat(mount.source)) : undefined;
    const isFile = source?.isDirectory() === false;
    const place = await makeDirectories(root, isFile ? posix.dirname(path) : path, 0o755, ownerId);
    try {
      if (isFile)
        await (await open(entryPath(place.directory, posix.basename(path)), 'wx')).close();
    } finally {
      await place.close();
    }
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
  } finally {
    await root.close();
  }
}
