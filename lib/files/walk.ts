/**
 * Finds files below a directory that other programs may change at any time, such as the root of a
 * container. Every step opens the next directory without following links, and links are resolved
 * here, as if the directory were the root of the file system. So no path leads out of it, not even
 * if a directory is replaced by a link during the walk.
 *
 * Names need not be valid UTF-8. They are byte strings here: one character for each byte.
 */

import { constants, type Stats } from 'node:fs';
import { chmod, chown, type FileHandle, lstat, mkdir, open, readlink } from 'node:fs/promises';
import { hasCode, unlessMissing } from '../errors.ts';

/** O_PATH: opens a name without its content, so that devices and pipes do nothing. */
export const pathOnly = 0o10000000;
const directoryFlags = pathOnly | constants.O_DIRECTORY | constants.O_NOFOLLOW;
/** The kernel's own limit of symbolic links per path. */
const linksMax = 40;
/** More directories than any path has. */
const madeMax = 2048;

export function toBytes(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}

export function fromBytes(name: string): string {
  return Buffer.from(name, 'latin1').toString('utf8');
}

/** An error of a system call, in the form of those that Node.js throws. */
export class FileError extends Error {
  readonly code: string;
  readonly path: string;

  constructor(code: string, path: string) {
    super(`${code}: ${fromBytes(path)}`);
    this.code = code;
    this.path = path;
  }
}

export function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

/** The path for system calls on an entry of an open directory. `.` is the directory itself. */
export function entryPath(directory: FileHandle, name: string): Buffer {
  return Buffer.from(`/proc/self/fd/${directory.fd}/${name}`, 'latin1');
}

export function openDirectory(directory: FileHandle, name: string): Promise<FileHandle> {
  return open(entryPath(directory, name), directoryFlags);
}

/** Undefined if there is no such entry. */
export async function statEntry(directory: FileHandle, name: string): Promise<Stats | undefined> {
  return unlessMissing(lstat(entryPath(directory, name)));
}

/** What a path leads to. */
export interface Place {
  /** The found directory itself, or the one that has the found file. Open until `close`. */
  readonly directory: FileHandle;
  /**
   * The name of the found file in `directory`, or the first part of the path that is missing there.
   * `.` if the path leads to a directory.
   */
  readonly name: string;
  /** Undefined if the path does not exist. */
  readonly stats: Stats | undefined;
  /** The absolute path below the root, without links as far as it exists. */
  readonly path: string;
  /** Whether an absolute link or a `..` would have led out of a directory that is not a root. */
  readonly hasLeft: boolean;
  close(): Promise<void>;
}

interface Step {
  readonly name: string;
  readonly directory: FileHandle;
}

class Walk {
  readonly #root: FileHandle;
  readonly #steps: Step[] = [];
  #todo: string[];
  #links = 0;
  #hasLeft = false;
  /** A path that ends with a slash only means a directory. */
  readonly #wantsDirectory: boolean;

  constructor(root: FileHandle, path: string) {
    this.#root = root;
    this.#todo = partsOf(path);
    this.#wantsDirectory = /\/\.?$/.test(path);
  }

  async run(followsLast: boolean): Promise<Place> {
    for (let name = this.#todo.shift(); name !== undefined; name = this.#todo.shift()) {
      if (name === '..') {
        this.#hasLeft ||= this.#steps.length === 0;
        await this.#steps.pop()?.directory.close();
        continue;
      }
      const stats = await statEntry(this.#directory, name);
      if (stats === undefined) return this.#place(name, stats);
      const isLast = this.#todo.length === 0;
      if (stats.isDirectory()) {
        this.#steps.push({ name, directory: await openDirectory(this.#directory, name) });
      } else if (stats.isSymbolicLink() && !(isLast && !followsLast && !this.#wantsDirectory)) {
        await this.#follow(name);
      } else if (isLast && !this.#wantsDirectory) {
        return this.#place(name, stats);
      } else {
        throw new FileError('ENOTDIR', this.#pathOf(name));
      }
    }
    return this.#place('.', await statEntry(this.#directory, '.'));
  }

  async #follow(name: string): Promise<void> {
    if (++this.#links > linksMax) throw new FileError('ELOOP', this.#pathOf(name));
    const target = await readlink(entryPath(this.#directory, name), 'latin1');
    this.#hasLeft ||= target.startsWith('/');
    if (target.startsWith('/')) await this.close();
    this.#todo.unshift(...partsOf(target));
  }

  get #directory(): FileHandle {
    return this.#steps.at(-1)?.directory ?? this.#root;
  }

  #pathOf(name: string): string {
    const names = [...this.#steps.map((step) => step.name), name, ...this.#todo];
    return `/${names.filter((each) => each !== '.').join('/')}`;
  }

  #place(name: string, stats: Stats | undefined): Place {
    const close = (): Promise<void> => this.close();
    const path = this.#pathOf(name);
    return { directory: this.#directory, name, stats, path, hasLeft: this.#hasLeft, close };
  }

  async close(): Promise<void> {
    for (const { directory } of this.#steps.splice(0)) await directory.close();
  }
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}

/**
 * Follows `path` from `root`. A link at its end is only followed if `followsLast`, or if a slash
 * comes after it. Throws `FileError` and the errors of system calls.
 */
export async function walk(root: FileHandle, path: string, followsLast: boolean): Promise<Place> {
  const steps = new Walk(root, path);
  try {
    return await steps.run(followsLast);
  } catch (error) {
    await steps.close();
    throw error;
  }
}

/**
 * Like `walk` for a directory: creates all that is missing of the path, with the given mode. Throws
 * `FileError` if the path leads to another kind of file.
 */
export async function makeDirectories(
  root: FileHandle,
  path: string,
  mode: number,
  ownerId?: number,
): Promise<Place> {
  for (let made = 0; made <= madeMax; made++) {
    const place = await walk(root, `${path}/`, true);
    if (place.stats !== undefined) return place;
    try {
      await mkdir(entryPath(place.directory, place.name));
      await using created = await openDirectory(place.directory, place.name);
      if (ownerId !== undefined) await chown(entryPath(created, '.'), ownerId, ownerId);
      // The mode of `mkdir` depends on this process.
      await chmod(entryPath(created, '.'), mode);
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw error;
    } finally {
      await place.close();
    }
  }
  throw new FileError('ELOOP', path);
}

/**
 * Runs `work` on what `path` leads to from the directory `root`. Returns undefined if the path does
 * not exist, leads through a file, or has too many links.
 */
export async function atPath<T>(
  root: string,
  path: string,
  followsLast: boolean,
  work: (place: Place, stats: Stats) => Promise<T> | T,
): Promise<T | undefined> {
  const directory = await open(root);
  let place: Place | undefined;
  try {
    place = await walk(directory, path, followsLast).catch((error: unknown) => {
      if (error instanceof FileError) return undefined;
      throw error;
    });
    return place?.stats === undefined ? undefined : await work(place, place.stats);
  } finally {
    await place?.close();
    await directory.close();
  }
}
