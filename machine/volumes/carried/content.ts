/**
 * Lists the files of an archive or a volume, to tell whether a program has written to the volume. A
 * listing covers names and data. It leaves out modes, owners and empty folders, because many programs
 * set those up at each start.
 */
import { constants, type FileHandle, open, opendir, readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { hasCode } from '#lib/errors';
import { entryPath, pathOnly, toBytes } from '#lib/files/walk';
import { sha256Hex } from '#lib/sha256';
import { settleAll } from '#lib/signal';
import { slices } from '#lib/slices';
import { type ArchiveEntry, archiveBytesMax, archiveEntriesMax } from '#model/files/archive';

/** The kind and the digest of each file and link, by its path as a byte string. */
export type Listing = ReadonlyMap<string, string>;

export function lineOf(kind: ArchiveEntry['kind'], data: Uint8Array): string {
  return `${kind} ${sha256Hex(data)}`;
}

export function listingOf(entries: readonly ArchiveEntry[]): Listing {
  const files = entries.filter(({ kind }) => kind !== 'folder');
  return new Map(files.map(({ path, kind, data }) => [toBytes(path), lineOf(kind, data)]));
}

export function contentOf(listing: Listing): string {
  const rows = [...listing].map((row) => JSON.stringify(row));
  return sha256Hex(rows.sort().join('\n'));
}

/** Containers are frozen while files are read, and on a busy machine each call waits for a processor. */
export const filesAtOnce = 32;

export const noContent = contentOf(new Map());

/** Containers may change the volume meanwhile, so no step follows a link or opens a device. */
class VolumeReader {
  readonly listing = new Map<string, string>();
  /** Programs may add some empty folders. */
  #entriesLeft = 2 * archiveEntriesMax;
  #bytesLeft = archiveBytesMax;

  /** Returns false if the folder has what no archive can have. */
  async readFolder(folder: FileHandle, path: string): Promise<boolean> {
    const [files, folders]: [string[], string[]] = [[], []];
    for await (const entry of await opendir(entryPath(folder, '.'), { encoding: 'latin1' })) {
      if (--this.#entriesLeft < 0) return false;
      (entry.isDirectory() ? folders : files).push(entry.name);
    }
    const read = (name: string): Promise<boolean> =>
      this.#readEntry(folder, name, posix.join(path, name));
    for await (const names of slices(files, filesAtOnce)) {
      if ((await settleAll(names.map(read))).includes(false)) return false;
    }
    for (const name of folders) if (!(await read(name))) return false;
    return true;
  }

  async #readEntry(folder: FileHandle, name: string, path: string): Promise<boolean> {
    const entry = await open(entryPath(folder, name), pathOnly | constants.O_NOFOLLOW);
    try {
      const stats = await entry.stat();
      if (stats.isDirectory()) return await this.readFolder(entry, path);
      this.#bytesLeft -= stats.size;
      if (this.#bytesLeft < 0) return false;
      if (stats.isSymbolicLink()) {
        this.listing.set(path, lineOf('link', await readlink(entryPath(folder, name), 'buffer')));
      } else if (stats.isFile()) {
        this.listing.set(path, lineOf('file', await readStart(entry, stats.size)));
      } else return false;
      return true;
    } finally {
      await entry.close();
    }
  }
}

/** Reads one byte more than `size`, which shows a file that has grown. */
async function readStart(entry: FileHandle, size: number): Promise<Uint8Array> {
  const file = await open(`/proc/self/fd/${entry.fd}`);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size + 1), 0, size + 1, 0);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}

/** Undefined if the volume has more than an archive can, or if its files change during the call. */
export async function readListing(mountpoint: string): Promise<Listing | undefined> {
  const root = await open(mountpoint);
  const reader = new VolumeReader();
  try {
    return (await reader.readFolder(root, '')) ? reader.listing : undefined;
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'EINVAL')) return undefined;
    throw error;
  } finally {
    await root.close();
  }
}
