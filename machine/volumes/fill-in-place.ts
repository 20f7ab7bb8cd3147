/**
 * Gives an empty file system its first content. Other nodes may use the same share, so nothing is
 * ever overwritten, and only what this node has copied is removed.
 */
import { chmod, chown, mkdir, mkdtemp, readdir, rename, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemDisk } from '#lib/disk/system-disk';
import { pathOf } from './archive/replacement.ts';

const stagingPrefix = '.shoal-new-';

export interface Places {
  /** Where the file system is mounted. */
  readonly mountpoint: string;
  /** A directory on the disk of this node, which notes the name of an unfinished copy. */
  readonly notes: string;
}

/**
 * `gather` writes the content into an empty directory and returns whether there was any. It is
 * copied beside the other files first, so that a failed copy leaves nothing.
 */
export async function fillInPlace(
  places: Places,
  isUsed: () => Promise<boolean>,
  gather: (directory: string) => Promise<boolean>,
): Promise<void> {
  const { mountpoint, notes } = places;
  await removeUnfinished(places);
  if ((await readdir(mountpoint)).length > 0 || (await isUsed())) return;
  await mkdir(notes, { recursive: true, mode: 0o755 });
  const name = basename(await mkdtemp(join(notes, stagingPrefix)));
  const staging = join(mountpoint, name);
  try {
    for (const directory of [notes, dirname(notes)]) await systemDisk.syncDirectory(directory);
    await mkdir(staging, { mode: 0o755 });
    if (!(await gather(staging))) return;
    await syncFilling(systemDisk, staging);
    // Gathering takes time: a container, here or on another node, may have written in the meantime.
    if ((await readdir(mountpoint)).length > 1 || (await isUsed())) return;
    await moveContent(staging, mountpoint);
  } finally {
    await removeUnfinished(places);
  }
}

/** Gives the volume the owner, the mode and the entries of `staging`, and keeps its directory. */
export async function moveContent(staging: string, mountpoint: string): Promise<void> {
  const { uid, gid, mode } = await stat(staging);
  await chown(mountpoint, uid, gid);
  await chmod(mountpoint, mode & 0o7777);
  // Names need not be valid UTF-8.
  for (const entry of await readdir(staging, { encoding: 'buffer' })) {
    await rename(pathOf(staging, entry), pathOf(mountpoint, entry));
  }
  await systemDisk.syncDirectory(mountpoint);
}

/**
 * Makes the first content of a volume durable before it gets its place, so that a power cut leaves
 * no empty files. Most images have an empty directory there, which needs no sync of the whole disk.
 */
export async function syncFilling(disk: Disk, staging: string): Promise<void> {
  if (await disk.hasEntries(staging))
    await disk.syncFileSystem(staging, "the volume's first content");
  else await disk.syncDirectory(staging);
}

async function removeUnfinished({ mountpoint, notes }: Places): Promise<void> {
  if ((await systemDisk.stat(notes)) === undefined) return;
  const names = await systemDisk.list(notes);
  const ours = names.filter((name) => name.startsWith(stagingPrefix));
  if (ours.length > 0) await removeTrees(ours.map((name) => join(mountpoint, name)));
  await removeTrees([notes]);
}
