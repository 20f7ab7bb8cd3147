/** Finds the files to which containers could still write after an edit has removed them. */
import { constants, type FileHandle, open, realpath } from 'node:fs/promises';
import { relative } from 'node:path';
import { entryPath, pathOnly, toBytes, walk } from '#lib/files/walk';
import { mayBeOpenForWriting } from '#lib/linux/files';
import { settleAll } from '#lib/signal';
import { slices } from '#lib/slices';
import { followInside } from '../../runtime/mount-source.ts';
import type { MountRequest } from '../../runtime/types.ts';
import { filesAtOnce } from './content.ts';

async function isOpen(root: FileHandle, path: string): Promise<boolean> {
  const { directory, name, close } = await walk(root, path, false);
  const entry = await open(entryPath(directory, name), pathOnly | constants.O_NOFOLLOW).finally(
    close,
  );
  try {
    return (await entry.stat()).isFile() && mayBeOpenForWriting(`/proc/self/fd/${entry.fd}`);
  } finally {
    await entry.close();
  }
}

/**
 * The paths in the volume that are the source of one of the `writable` mounts, and those of the
 * `files` that are open for writing. The containers must be frozen.
 */
export async function writablePaths(
  mountpoint: string,
  files: readonly string[],
  writable: readonly MountRequest[],
): Promise<ReadonlySet<string>> {
  if (writable.length === 0) return new Set();
  const top = await realpath(mountpoint);
  const held = new Set(writable.map(({ source }) => toBytes(relative(top, source))));
  for (const { subpath = '' } of writable)
    held.add(toBytes((await followInside(top, subpath)) ?? subpath));
  const root = await open(mountpoint);
  try {
    const check = async (path: string): Promise<void> => {
      if (await isOpen(root, path)) held.add(path);
    };
    for await (const paths of slices(files, filesAtOnce)) await settleAll(paths.map(check));
    return held;
  } finally {
    await root.close();
  }
}
