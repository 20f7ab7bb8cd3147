/**
 * Makes the files of a volume equal to an archive, in place: frozen containers keep their mounts of
 * its folders and files. A user may thaw them meanwhile, so no step follows a link out of the volume.
 */
import {
  chmod,
  chown,
  constants,
  type FileHandle,
  lchown,
  link,
  open,
  rename,
  rmdir,
  symlink,
  unlink,
  writeFile,
} from 'node:fs/promises';
import { posix } from 'node:path';
import { hasCode, ShoalError, unlessMissing } from '#lib/errors';
import {
  entryPath,
  fromBytes,
  makeDirectories,
  type Place,
  pathOnly,
  toBytes,
  walk,
} from '#lib/files/walk';
import type { ArchiveEntry, Owner } from '#model/files/archive';
import type { MountRequest } from '../../runtime/types.ts';
import { type Listing, listingOf } from './content.ts';
import { overwrite } from './overwrite.ts';
import { writablePaths } from './writable-paths.ts';

const temporaryName = '.shoal-carried';

async function using<T>(opening: Promise<Place>, work: (place: Place) => Promise<T>): Promise<T> {
  const place = await opening;
  return work(place).finally(() => place.close());
}

/** Runs `work` on the path for system calls, unless the folder above it is gone. */
function atEntry(
  root: FileHandle,
  path: string,
  work: (at: Buffer) => Promise<unknown>,
): Promise<void> {
  return using(walk(root, `${posix.dirname(path)}/`, true), async ({ directory, stats }) => {
    if (stats !== undefined) await work(entryPath(directory, posix.basename(path)));
  });
}

async function removeIfEmptyFolder(at: Buffer): Promise<void> {
  try {
    await rmdir(at);
  } catch (error) {
    if (!hasCode(error, 'ENOENT', 'ENOTDIR', 'ENOTEMPTY')) throw error;
  }
}

/** Also removes the folders that become empty, unless the archive has them. */
async function removeFile(
  root: FileHandle,
  path: string,
  kept: ReadonlySet<string>,
): Promise<void> {
  await atEntry(root, path, (at) => unlessMissing(unlink(at)));
  for (let up = posix.dirname(path); up !== '.' && !kept.has(up); up = posix.dirname(up))
    await atEntry(root, up, removeIfEmptyFolder);
}

async function setAccess(at: Buffer, mode: number, owner: Owner): Promise<void> {
  const entry = await open(at, pathOnly | constants.O_NOFOLLOW);
  try {
    if ((await entry.stat()).isSymbolicLink()) return await lchown(at, ...owner);
    await chown(`/proc/self/fd/${entry.fd}`, ...owner);
    await chmod(`/proc/self/fd/${entry.fd}`, mode);
  } finally {
    await entry.close();
  }
}

/** `place` is `rename`, or `link` if an entry of that name must not be replaced. */
async function writeEntry(
  folder: FileHandle,
  entry: ArchiveEntry,
  owner: Owner,
  place: typeof rename,
): Promise<void> {
  const { path, kind, mode, data } = entry;
  const temporary = entryPath(folder, temporaryName);
  const target = entryPath(folder, toBytes(posix.basename(path)));
  await unlessMissing(unlink(temporary));
  try {
    if (kind === 'link') await symlink(Buffer.from(data), temporary);
    else await writeFile(temporary, data, { flag: 'wx', mode: 0o600 });
    await setAccess(temporary, mode, owner);
    await removeIfEmptyFolder(target);
    await place(temporary, target);
  } finally {
    await unlessMissing(unlink(temporary));
  }
}

export interface Update {
  /**
   * `present` removes and overwrites files, and needs frozen containers. `rest` follows while they
   * run: it sets modes and owners, and adds files without replacing any.
   */
  readonly part: 'all' | 'present' | 'rest';
  readonly entries: readonly ArchiveEntry[];
  /** Gets the entries that have no owner. */
  readonly user: Owner;
  /** The writable mounts of the volume in containers that have not ended. */
  readonly writable: readonly MountRequest[];
  /** The paths at which containers have other mounts. Such a folder stays when it becomes empty. */
  readonly mounted: readonly string[];
  readonly signal: AbortSignal | undefined;
}

/**
 * `postponed`: a file that the archive lacks has stayed, because a container can still write to it.
 * `changed`: it has stopped at a file to which a program has written meanwhile.
 */
export type Outcome = 'done' | 'postponed' | 'changed';

/** The paths that must stay. Throws if the archive has a folder or a link in place of such a file. */
async function requireRoom(
  mountpoint: string,
  present: Listing,
  { entries, writable }: Update,
): Promise<ReadonlySet<string>> {
  const kinds = new Map(entries.map(({ path, kind }) => [toBytes(path), kind]));
  const leaving = [...present.keys()].filter((path) => kinds.get(path) !== 'file');
  const held = await writablePaths(mountpoint, leaving, writable);
  const blocked = leaving.find((path) => held.has(path) && kinds.has(path));
  if (blocked === undefined) return held;
  throw new ShoalError(
    'failed_precondition',
    `a container has opened or mounted the file "${fromBytes(blocked)}" for writing, ` +
      `so a ${kinds.get(blocked)} cannot replace it: scale its service to 0, and deploy again`,
  );
}

/** Returns false if a program has written to the path since it was `listed`. */
async function putFile(
  folder: FileHandle,
  entry: ArchiveEntry,
  listed: string | undefined,
  { part, user }: Update,
): Promise<boolean> {
  const { kind, path, data, owner = user } = entry;
  if (part === 'rest') {
    try {
      await writeEntry(folder, entry, owner, link);
      return true;
    } catch (error) {
      if (hasCode(error, 'EEXIST')) return false;
      throw error;
    }
  }
  const at = entryPath(folder, toBytes(posix.basename(path)));
  const outcome = kind === 'file' ? await overwrite(at, data, listed) : 'unfit';
  if (outcome === 'unfit') await writeEntry(folder, entry, owner, rename);
  return outcome !== 'changed';
}

async function removeFiles(
  root: FileHandle,
  present: Map<string, string>,
  held: ReadonlySet<string>,
  { entries, mounted, signal }: Update,
): Promise<void> {
  const wanted = listingOf(entries);
  const kept = new Set([...entries.map(({ path }) => toBytes(path)), ...held, ...mounted]);
  for (const path of present.keys()) {
    if (wanted.has(path) || held.has(path)) continue;
    signal?.throwIfAborted();
    await removeFile(root, path, kept);
    present.delete(path);
  }
}

/**
 * It removes only files that are in the listing `present`, and notes each of its changes there. It
 * syncs nothing.
 */
export async function updateFiles(
  mountpoint: string,
  present: Map<string, string>,
  update: Update,
): Promise<Outcome> {
  const { entries, part, user, signal } = update;
  const wanted = listingOf(entries);
  const root = await open(mountpoint);
  try {
    if (part !== 'rest')
      await removeFiles(root, present, await requireRoom(mountpoint, present, update), update);
    for (const entry of entries) {
      const { kind, mode, owner = user } = entry;
      const path = toBytes(entry.path);
      const [listed, line] = [present.get(path), wanted.get(path)];
      if (part === 'present' && (listed === undefined || listed === line)) continue;
      signal?.throwIfAborted();
      const [folder, name] =
        kind === 'folder' ? [path, '.'] : [posix.dirname(path), posix.basename(path)];
      const isDone = await using(makeDirectories(root, folder, 0o755), async ({ directory }) => {
        if (line !== undefined && line !== listed) {
          if (!(await putFile(directory, entry, listed, update))) return false;
          present.set(path, line);
        }
        await unlessMissing(setAccess(entryPath(directory, name), mode, owner));
        return true;
      });
      if (!isDone) return 'changed';
    }
    return present.size === wanted.size ? 'done' : 'postponed';
  } finally {
    await root.close();
  }
}
