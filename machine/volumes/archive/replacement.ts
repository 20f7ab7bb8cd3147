/**
 * Replaces the whole content of a volume. The new content is written into a directory on the same
 * file system first, then all entries are exchanged. If the daemon dies in between, the next user of
 * the volume finishes the exchange; if it dies earlier, the former content stays.
 */
import { chmod, chown, mkdir, mkdtemp, readdir, rename, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, hasCode, ShoalError } from '#lib/errors';

/** Entries of a volume with this prefix are never part of its content. */
export const workspacePrefix = '.shoal-restore-';

export interface ReplaceablePlace {
  readonly mountpoint: string;
  /** A directory on the disk of this node, with an entry for each workspace. */
  readonly notes: string;
  /** The volume has a file system of its own, so the workspace must be in it. */
  readonly isMounted: boolean;
}

/*
 * A workspace has these directories:
 * - new: the new content, being written
 * - next: the new content is complete, and the former one is being moved out
 * - last: the former content is out, and the new one is being moved in
 * - old-…: former content
 * Each of these steps is durable before the next one begins.
 */

export class Replacement {
  readonly #place: ReplaceablePlace;
  readonly #workspace: string;

  private constructor(place: ReplaceablePlace, workspace: string) {
    this.#place = place;
    this.#workspace = workspace;
  }

  static async begin(place: ReplaceablePlace): Promise<Replacement> {
    await mkdir(place.notes, { recursive: true, mode: 0o700 });
    const name = basename(await mkdtemp(join(place.notes, workspacePrefix)));
    for (const directory of [place.notes, dirname(place.notes)])
      await systemDisk.syncDirectory(directory);
    const replacement = new Replacement(place, workspaceOf(place, name));
    await mkdir(replacement.#workspace, { recursive: true, mode: 0o700 });
    await mkdir(replacement.directory, { mode: 0o755 });
    return replacement;
  }

  /** Write the new content here. */
  get directory(): string {
    return join(this.#workspace, 'new');
  }

  /** Exchanges the content. Throws if the volume keeps the former content. */
  async commit(): Promise<void> {
    await rename(this.directory, join(this.#workspace, 'next'));
    await exchange(this.#place.mountpoint, this.#workspace);
  }

  /**
   * Deletes what is left over: the former content, or new content that was not committed. An
   * unfinished exchange stays, so that the next user of the volume finishes it.
   */
  async end(): Promise<void> {
    if ((await systemDisk.list(this.#workspace)).includes('last')) return;
    // After a commit, interrupted earlier replacements are of no use any more.
    const isCommitted = !(await systemDisk.list(this.#workspace)).includes('new');
    const names = isCommitted
      ? await systemDisk.list(this.#place.notes)
      : [basename(this.#workspace)];
    await removeTrees(names.map((name) => workspaceOf(this.#place, name)));
    await removeTrees(names.map((name) => join(this.#place.notes, name)));
    if ((await systemDisk.list(this.#place.notes)).length === 0)
      await removeTrees([this.#place.notes]);
  }
}

/** Finishes or undoes replacements that a crash has interrupted. None may be under way. */
export async function finishReplacements(disk: Disk, place: ReplaceablePlace): Promise<void> {
  const names = await disk.list(place.notes);
  if (names.length === 0) return;
  for (const name of names) {
    const workspace = workspaceOf(place, name);
    const found = await disk.list(workspace);
    if (found.includes('next') || found.includes('last')) {
      await exchange(place.mountpoint, workspace);
    }
    await disk.removeUntrusted([workspace]);
  }
  await disk.removeUntrusted([place.notes]);
}

function workspaceOf({ mountpoint, notes, isMounted }: ReplaceablePlace, name: string): string {
  return join(isMounted ? mountpoint : notes, name);
}

async function exchange(mountpoint: string, workspace: string): Promise<void> {
  const [next, last] = [join(workspace, 'next'), join(workspace, 'last')];
  if ((await systemDisk.list(workspace)).includes('next')) {
    await systemDisk.syncDirectory(workspace);
    await moveOut(mountpoint, workspace);
    await systemDisk.syncDirectory(mountpoint);
    await rename(next, last);
    await systemDisk.syncDirectory(workspace);
  }
  try {
    const old = await mkdtemp(join(workspace, 'old-'));
    for (const name of await readdir(last, { encoding: 'buffer' })) {
      await moveOver(pathOf(last, name), pathOf(mountpoint, name), pathOf(old, name));
    }
    const { uid, gid, mode, atime, mtime } = await stat(last);
    await chown(mountpoint, uid, gid);
    await chmod(mountpoint, mode & 0o7777);
    await utimes(mountpoint, atime, mtime);
    await systemDisk.syncDirectory(mountpoint);
  } catch (cause) {
    const message = `the volume is only partly restored: ${explain(cause)}: restore it again`;
    throw new ShoalError('data_loss', message, { cause });
  }
  await rename(last, await mkdtemp(join(workspace, 'old-')));
  await systemDisk.syncDirectory(workspace);
}

/** Moves the former content into the workspace. After a failure, it is back in the volume. */
async function moveOut(mountpoint: string, workspace: string): Promise<void> {
  const old = await mkdtemp(join(workspace, 'old-'));
  try {
    for (const name of await readdir(mountpoint, { encoding: 'buffer' })) {
      if (name.toString('latin1').startsWith(workspacePrefix)) continue;
      await rename(pathOf(mountpoint, name), pathOf(old, name));
    }
  } catch (cause) {
    await rename(join(workspace, 'next'), join(workspace, 'new'));
    for (const name of await readdir(old, { encoding: 'buffer' })) {
      await rename(pathOf(old, name), pathOf(mountpoint, name));
    }
    const message = `the volume keeps its former content: ${explain(cause)}`;
    throw new ShoalError('failed_precondition', message, { cause });
  }
}

/** A container that uses the volume may have created the target meanwhile: it moves to `aside`. */
async function moveOver(source: Buffer, target: Buffer, aside: Buffer): Promise<void> {
  try {
    await rename(source, target);
  } catch (error) {
    if (!hasCode(error, 'EEXIST', 'EISDIR', 'ENOTDIR', 'ENOTEMPTY')) throw error;
    await rename(target, aside);
    await rename(source, target);
  }
}

/** Names need not be valid UTF-8. */
export function pathOf(directory: string, name: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${directory}/`), name]);
}
