/**
 * The real disk. Writes go through libuv's thread pool, so the event loop never waits for a sync.
 * `write` uses the callback API because every proposal passes through it, and `FileHandle.write`
 * costs a third more.
 */

import { constants, write } from 'node:fs';
import {
  access,
  chmod,
  chown,
  type FileHandle,
  mkdir,
  open,
  opendir,
  readdir,
  readFile,
  realpath,
  rename,
  rm,
  rmdir,
  stat,
  statfs,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { hasCode, ShoalError, unlessCode, unlessMissing } from '../errors.ts';
import { syncFileSystem } from '../files/sync.ts';
import { visitFiles } from '../files/visit-files.ts';
import { type Disk, type DiskFile, type OpenMode, ownerOnly } from './disk.ts';
import { withPath } from './problem.ts';
import { removeTrees } from './remove-trees.ts';

const flags: Readonly<Record<OpenMode, number>> = {
  read: constants.O_RDONLY,
  write: constants.O_RDWR | constants.O_CREAT,
  durable: constants.O_RDWR | constants.O_CREAT | constants.O_DSYNC,
};

/** Directory levels that belong to the caller, such as `raft/wal` or a volume's `NAME/_data`. */
const ownLevels = 2;

/** The numbers of tmpfs and ramfs in statfs(2). */
const memoryFileSystems: ReadonlySet<number> = new Set([0x01021994, 0x858458f6]);

/** The codes when a directory cannot be removed because it is a mount point or contains one. */
const keptByMount = ['EBUSY', 'ENOTEMPTY'] as const;

class SystemFile implements DiskFile {
  readonly #path: string;
  readonly #handle: FileHandle;

  constructor(path: string, handle: FileHandle) {
    this.#path = path;
    this.#handle = handle;
  }

  write(offset: number, bytes: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      write(this.#handle.fd, bytes, 0, bytes.length, offset, (error, written) => {
        if (error) reject(error);
        else if (written === bytes.length) resolve();
        else reject(this.#shortWrite(written, bytes.length));
      });
    });
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    const buffer = Buffer.allocUnsafe(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await this.#handle.read(
        buffer,
        filled,
        length - filled,
        offset + filled,
      );
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return buffer.subarray(0, filled);
  }

  sync(): Promise<void> {
    return this.#handle.datasync();
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#handle.truncate(sizeBytes);
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  #shortWrite(written: number, wanted: number): ShoalError {
    return new ShoalError(
      'resource_exhausted',
      `${this.#path}: only ${written} of ${wanted} bytes could be written: no space left on device`,
    );
  }
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function makeDirectory(directory: string, mode: number): Promise<void> {
  try {
    await mkdir(directory, { recursive: true, mode });
  } catch (error) {
    // The recursive form reports most failures as ENOENT, also a full or read-only disk.
    if (!hasCode(error, 'ENOENT')) throw error;
    if (dirname(directory) !== directory) await makeDirectory(dirname(directory), mode);
    await mkdir(directory, { mode });
  }
}

async function makeDurableDirectory(
  directory: string,
  mode: number = ownerOnly.directory,
): Promise<void> {
  // Every new directory is an entry in its parent, which must be synced. Always sync the caller's
  // levels: if they exist, the process that created them may have died before its sync.
  const parents: string[] = [];
  for (let at = resolve(directory); at !== '/'; at = dirname(at)) {
    if (parents.length >= ownLevels && (await unlessMissing(stat(at))) !== undefined) break;
    parents.push(dirname(at));
  }
  await makeDirectory(directory, mode);
  for (const parent of parents) await syncDirectory(parent);
}

async function removeAroundMounts(directory: string): Promise<void> {
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const child = join(directory, entry.name);
    if (entry.isDirectory()) await removeAroundMounts(child);
    else await rm(child, { force: true });
  }
  await unlessCode(rmdir(directory), ...keptByMount);
}

async function allowsPrograms(directory: string): Promise<boolean> {
  const probe = join(directory, '.program');
  await writeFile(probe, '', { mode: 0o700 });
  try {
    await access(probe, constants.X_OK);
    return true;
  } catch (error) {
    if (hasCode(error, 'EACCES')) return false;
    throw error;
  } finally {
    await rm(probe, { force: true });
  }
}

export const systemDisk: Disk = {
  // The smallest sector of any disk. Larger sectors and pages are multiples of it.
  sectorBytes: 512,
  open: async (path, mode) => {
    try {
      return new SystemFile(path, await open(path, flags[mode], ownerOnly.file));
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) throw error;
      throw new ShoalError('not_found', `${path} does not exist`, { cause: error });
    }
  },
  read: async (path) => {
    try {
      return await readFile(path);
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return undefined;
      throw withPath(error, path);
    }
  },
  create: async (path, content, permissions) => {
    const handle = await open(path, 'wx', permissions);
    try {
      await handle.writeFile(content);
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
  overwrite: (path, content, mode) =>
    writeFile(path, content, { mode }).catch((error: unknown) => {
      throw withPath(error, path);
    }),
  stat: async (path) => {
    const found = await unlessMissing(stat(path), 'ENOTDIR');
    if (found === undefined) return undefined;
    const { uid, gid, mode, mtimeMs } = found;
    return { uid, gid, permissions: mode & 0o7777, modifiedMs: Math.round(mtimeMs) };
  },
  setAccess: async (path, { uid, gid, permissions }) => {
    // The owner comes first, because a change of it clears the setuid and setgid bits.
    await chown(path, uid, gid);
    await chmod(path, permissions);
  },
  setModified: (path, atMs) => utimes(path, new Date(atMs), new Date(atMs)),
  realPath: (path) => realpath(path),
  rename,
  remove: (path) => rm(path, { force: true }),
  removeTree: async (directory) => {
    try {
      await rm(directory, { recursive: true, force: true });
    } catch (error) {
      if (!hasCode(error, ...keptByMount)) throw error;
      await removeAroundMounts(directory);
    }
  },
  removeUntrusted: removeTrees,
  list: async (directory) => ((await unlessMissing(readdir(directory))) ?? []).sort(),
  hasEntries: async (directory) => {
    const entries = await unlessMissing(opendir(directory));
    return entries !== undefined && (await entries.read().finally(() => entries.close())) !== null;
  },
  visitFiles,
  isInMemory: async (directory) => memoryFileSystems.has((await statfs(directory)).type),
  allowsPrograms,
  makeDirectory,
  makeDurableDirectory,
  syncDirectory,
  syncFileSystem,
};
