/**
 * Unpacks a tar archive into a directory of a container, as Docker does: an entry replaces the file
 * that has its name, and directories are merged. The container may change its files meanwhile, so
 * every path is found with `walk`.
 */

import type { Stats } from 'node:fs';
import {
  chmod,
  constants,
  type FileHandle,
  lchown,
  link,
  lutimes,
  mkdir,
  open,
  rename,
  symlink,
  unlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { posix } from 'node:path';
import { extract, type Header as TarHeader } from 'tar-stream';
import { explain, isShoalError, ShoalError, unlessCode } from '#lib/errors';
import { readTar } from '#lib/files/read-tar';
import { syncFileSystem } from '#lib/files/sync';
import {
  entryPath,
  FileError,
  fromBytes,
  makeDirectories,
  openDirectory,
  type Place,
  statEntry,
  toBytes,
  walk,
} from '#lib/files/walk';
import { newId } from '#lib/ids';
import { systemRandom } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { idCount, tooHigh } from '#model/userns/ids';
import type { ContainerRoot } from '../../runtime/types.ts';
import { fileError } from './file-errors.ts';
import { makeNode, removeDirectory } from './node-files.ts';

/** For directories that the archive has no entry for. */
const impliedMode = 0o755;
/** Files that wait for their attributes. */
const finishingMax = 32;
const newFileFlags =
  constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;

/** Names are bytes. The type of tar-stream does not know this option. */
const extractOptions = { filenameEncoding: 'latin1' } as Parameters<typeof extract>[0];

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface UnpackOptions {
  /** The directory to unpack into, without links. */
  readonly target: string;
  /** Whether to refuse that a directory replaces another kind of file, or the other way round. */
  readonly keepsKinds: boolean;
  /** Whether to replace only files that are older than their entries. */
  readonly keepsNewer?: boolean;
  /** The owner of all files; undefined for those in the archive. */
  readonly owner: Owner | undefined;
  /** Whether the files must be on the disk when the call returns. */
  readonly isDurable?: boolean;
}

export interface WriteRequest extends Pick<UnpackOptions, 'keepsKinds' | 'keepsNewer'> {
  /** A directory of the container. */
  readonly path: string;
  /** Whether the files belong to the container's user, instead of the owners in the archive. */
  readonly belongsToUser: boolean;
}

/** An entry, with the records of its extended header. */
type Header = Omit<TarHeader, 'pax'> & { readonly pax?: Readonly<Record<string, string>> | null };
type Body = AsyncIterable<Uint8Array>;

interface Attributes extends Owner {
  readonly mode: number;
  readonly modified: Date;
}

class Unpacker {
  readonly #root: FileHandle;
  readonly #mountPaths: readonly string[];
  readonly #options: UnpackOptions;
  /** Set if the container has its own user namespace. */
  readonly #firstId: number | undefined;
  /** The directory of the last entry: the next one is usually in the same. */
  #last: { readonly path: string; readonly place: Place } | undefined;
  /** Files that are written, but do not have their attributes yet. */
  readonly #finishing: Promise<void>[] = [];
  /** Directories get their times at the end, because every new entry changes them. */
  readonly #modified = new Map<string, Date>();
  /** A directory of each file system that must be synced, by device. A target may contain mounts. */
  readonly #written = new Map<number, FileHandle>();

  constructor({ directory, mountPaths, ids }: ContainerRoot, options: UnpackOptions) {
    this.#root = directory;
    this.#mountPaths = mountPaths.map((path) => `${toBytes(path)}/`);
    this.#options = options;
    this.#firstId = ids?.firstId;
  }

  async add(header: Header, body: Body): Promise<void> {
    const name = this.#localName(nameOf(header));
    if (name === '.') return;
    if (Object.keys(header.pax ?? {}).some((key) => key.startsWith('GNU.sparse.'))) {
      const shown = header.pax?.['GNU.sparse.name'] ?? fromBytes(name);
      const advice = 'unpack the archive with GNU tar, and copy the directory';
      const message = `${shown} is a sparse file: ${advice}. The files after it were not copied`;
      throw new ShoalError('invalid_argument', message);
    }
    this.#requireMappedOwner(name, header);
    const directory = await this.#openParent(posix.dirname(name));
    const base = posix.basename(name);
    const { keepsNewer = false } = this.#options;
    if (header.type === 'file' && !keepsNewer) {
      // Saves a call for each file of a new directory.
      const file = await unlessCode(writeNewFile(directory, base, body), 'EEXIST');
      if (file !== undefined) return this.#finishLater(file, this.#attributesOf(header));
    }
    const existing = await statEntry(directory, base);
    if (keepsNewer && this.#isCurrent(existing, header)) return;
    const isDirectory = existing?.isDirectory() === true;
    const isFile = header.type === 'file' || header.type === 'contiguous-file';
    if (existing !== undefined && !(isDirectory && header.type === 'directory')) {
      this.#checkReplaceable(name, existing, header);
      if (isDirectory) await removeDirectory(directory, base);
      else if (!isFile) await unlink(entryPath(directory, base));
    }
    if (isFile) return this.#replace(directory, base, header, body);
    await this.#create(directory, name, header, isDirectory);
  }

  #requireMappedOwner(name: string, header: Header): void {
    const firstId = this.#firstId;
    if (firstId === undefined) return;
    const { uid, gid } = this.#attributesOf(header);
    const isOwn = (id: number): boolean =>
      Number.isInteger(id) && id >= firstId && id < firstId + idCount;
    if (isOwn(uid) && isOwn(gid)) return;
    const fault = Math.max(uid, gid) < firstId + idCount ? 'is no id' : `${tooHigh}, the last id`;
    const reason = `the owner of ${fromBytes(name)} ${fault} of the container's user namespace`;
    throw new ShoalError(
      'invalid_argument',
      `${reason}: give the files another owner, and copy them again`,
    );
  }

  #isCurrent(existing: Stats | undefined, header: Header): boolean {
    return existing !== undefined && existing.mtime >= this.#attributesOf(header).modified;
  }

  /** The former file stays until the new one is whole. */
  async #replace(directory: FileHandle, base: string, header: Header, body: Body): Promise<void> {
    const { keepsNewer = false } = this.#options;
    const draft = `.shoal-${newId(systemRandom)}`;
    const file = await writeNewFile(directory, draft, body);
    // After a power cut, a later merge would take a partial file for current.
    const synced = keepsNewer ? file.sync() : Promise.resolve();
    await synced.finally(() => setFile(file, this.#attributesOf(header)));
    const isOutdone = keepsNewer && this.#isCurrent(await statEntry(directory, base), header);
    if (isOutdone) await unlink(entryPath(directory, draft));
    else await rename(entryPath(directory, draft), entryPath(directory, base));
  }

  async #create(
    directory: FileHandle,
    name: string,
    header: Header,
    exists: boolean,
  ): Promise<void> {
    const base = posix.basename(name);
    const attributes = this.#attributesOf(header);
    switch (header.type) {
      case 'directory':
        if (!exists) await mkdir(entryPath(directory, base), { mode: 0o700 });
        this.#modified.set(name, attributes.modified);
        return setDirectory(directory, base, attributes);
      case 'link':
        return this.#link(directory, base, linkNameOf(header));
      case 'symlink':
        await symlink(Buffer.from(linkNameOf(header), 'latin1'), entryPath(directory, base));
        return setNode(directory, base, attributes);
      case 'fifo':
      case 'character-device':
      case 'block-device': {
        const { devmajor = 0, devminor = 0 } = header;
        await makeNode(directory, base, header.type, [devmajor, devminor], attributes.mode);
        return setNode(directory, base, attributes);
      }
      default:
        throw new ShoalError(
          'invalid_argument',
          `${fromBytes(name)}: files of this kind cannot be unpacked`,
        );
    }
  }

  /** With many small files, most of the time would be spent waiting for these calls. */
  async #finishLater(file: FileHandle, attributes: Attributes): Promise<void> {
    this.#finishing.push(ignoreRejection(setFile(file, attributes)));
    if (this.#finishing.length >= finishingMax) await Promise.all(this.#finishing.splice(0));
  }

  /** Throws for names that lead out of the target. */
  #localName(name: string): string {
    const local = posix.normalize(name.replace(/^\/+/, '') || '.').replace(/(.)\/$/, '$1');
    if (local !== '..' && !local.startsWith('../')) return local;
    const message = `"${fromBytes(name)}" is outside of "${fromBytes(this.#options.target)}"`;
    throw new ShoalError('invalid_argument', message);
  }

  #attributesOf({ mode = 0, uid = 0, gid = 0, mtime, pax }: Header): Attributes {
    // Large numbers and fractions of seconds are only in the extended header.
    const archived = { uid: Number(pax?.uid ?? uid), gid: Number(pax?.gid ?? gid) };
    const modified = pax?.mtime === undefined ? mtime : new Date(Number(pax.mtime) * 1000);
    const { owner = archived } = this.#options;
    const firstId = this.#firstId ?? 0;
    return {
      uid: owner.uid + firstId,
      gid: owner.gid + firstId,
      mode: mode & 0o7777,
      modified: modified ?? new Date(0),
    };
  }

  async #openParent(path: string): Promise<FileHandle> {
    if (this.#last?.path === path) return this.#last.place.directory;
    await this.#closeLast();
    const place = await makeDirectories(
      this.#root,
      this.#fullPath(path),
      impliedMode,
      this.#firstId,
    );
    this.#last = { path, place };
    if (this.#options.isDurable) await this.#noteFileSystem(place.directory);
    return place.directory;
  }

  async #noteFileSystem(directory: FileHandle): Promise<void> {
    const { dev } = await directory.stat();
    if (!this.#written.has(dev)) this.#written.set(dev, await openDirectory(directory, '.'));
  }

  #fullPath(name: string): string {
    return posix.join(this.#options.target, name);
  }

  #checkReplaceable(name: string, stats: Stats, header: Header): void {
    const becomesDirectory = header.type === 'directory';
    if (this.#options.keepsKinds && stats.isDirectory() !== becomesDirectory) {
      const [old, other] = becomesDirectory
        ? ['non-directory', 'directory']
        : ['directory', 'non-directory'];
      const [path, target] = [this.#fullPath(name), this.#options.target].map(fromBytes);
      const message = `cannot overwrite ${old} "${path}" with ${other} "${target}"`;
      throw new ShoalError('internal', message);
    }
    const base = posix.basename(name);
    const path = posix.join(this.#last?.place.path ?? '/', base, '/');
    if (this.#mountPaths.some((mounted) => mounted.startsWith(path))) {
      throw new FileError('EBUSY', path);
    }
  }

  /** The archive names the other file from its own root. */
  async #link(directory: FileHandle, base: string, linkName: string): Promise<void> {
    const name = this.#localName(linkName);
    const parent = await walk(this.#root, `${this.#fullPath(posix.dirname(name))}/`, true);
    try {
      if (parent.stats === undefined) throw new FileError('ENOENT', parent.path);
      const existing = entryPath(parent.directory, posix.basename(name));
      await link(existing, entryPath(directory, base));
    } finally {
      await parent.close();
    }
  }

  async #closeLast(): Promise<void> {
    const last = this.#last;
    this.#last = undefined;
    await last?.place.close();
  }

  async finish(): Promise<void> {
    await Promise.all(this.#finishing.splice(0));
    for (const [name, modified] of this.#modified) {
      const place = await walk(this.#root, this.#fullPath(name), false);
      try {
        if (place.name === '.') await utimes(entryPath(place.directory, '.'), modified, modified);
      } finally {
        await place.close();
      }
    }
  }

  async sync(signal: AbortSignal): Promise<void> {
    for (const { fd } of this.#written.values()) {
      await syncFileSystem(`/proc/${process.pid}/fd/${fd}`, 'the copied files', signal);
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#finishing);
    for (const directory of this.#written.values()) await directory.close();
    await this.#closeLast();
  }
}

/** The names of extended headers are decoded already, all others are bytes. */
function nameOf({ name, pax }: Header): string {
  return pax?.path === undefined ? name : toBytes(name);
}

function linkNameOf({ linkname, pax }: Header): string {
  return pax?.linkpath === undefined ? (linkname ?? '') : toBytes(linkname ?? '');
}

/** Returns the open file. One that could not be written completely is removed. */
async function writeNewFile(directory: FileHandle, name: string, body: Body): Promise<FileHandle> {
  const file = await open(entryPath(directory, name), newFileFlags, 0o600);
  try {
    await writeFile(file, body);
    return file;
  } catch (error) {
    await file.close();
    await unlink(entryPath(directory, name)).catch(() => undefined);
    throw error;
  }
}

async function setFile(file: FileHandle, { uid, gid, mode, modified }: Attributes): Promise<void> {
  try {
    await file.chown(uid, gid);
    // Changing the owner clears some permissions.
    await file.chmod(mode);
    await file.utimes(modified, modified);
  } finally {
    await file.close();
  }
}

async function setDirectory(
  parent: FileHandle,
  name: string,
  { uid, gid, mode }: Attributes,
): Promise<void> {
  const directory = await openDirectory(parent, name);
  try {
    await lchown(entryPath(directory, '.'), uid, gid);
    await chmod(entryPath(directory, '.'), mode);
  } finally {
    await directory.close();
  }
}

/** For files that cannot be opened. */
async function setNode(
  directory: FileHandle,
  name: string,
  { uid, gid, modified }: Attributes,
): Promise<void> {
  await lchown(entryPath(directory, name), uid, gid);
  await lutimes(entryPath(directory, name), modified, modified);
}

/** Unpacks an archive, which may be gzipped. Errors: those of Docker. */
export async function unpack(
  root: ContainerRoot,
  archive: AsyncIterable<Uint8Array>,
  options: UnpackOptions,
  signal: AbortSignal,
): Promise<void> {
  const unpacker = new Unpacker(root, options);
  const tar = extract(extractOptions);
  // The stream of an entry does not tell why the archive ended.
  let damage: unknown;
  tar.on('error', (error) => {
    damage = error;
  });
  let path: string | undefined;
  const add = (entry: TarHeader, body: Body): Promise<void> => {
    const header = entry as Header;
    path = nameOf(header);
    return unpacker.add(header, body);
  };
  try {
    const { hasEndMarker } = await readTar(archive, tar, add, signal);
    // The source of a pipe has probably failed, and a script must not take that for a merge.
    if (options.keepsNewer && path === undefined) throw new Error('it is empty');
    if (options.keepsNewer && !hasEndMarker) throw new Error('it ends early, so copy it again');
    await unpacker.finish();
    await unpacker.sync(signal);
  } catch (error) {
    signal.throwIfAborted();
    const known = fileError(error, fromBytes(path ?? options.target));
    if (isShoalError(known)) throw known;
    if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error;
    const message = `the archive cannot be unpacked: ${explain(damage ?? error)}`;
    throw new ShoalError('invalid_argument', message, { cause: error });
  } finally {
    await unpacker.close();
  }
}
