/** Reads the files and folders of a project that `--carry-paths` sends to the nodes. */

import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { isAbsolute, join, posix, sep } from 'node:path';
import { hasCode, isShoalError } from '#lib/errors';
import { codeOf } from '#lib/files/walk';
import { humanSize } from '#lib/text/human';
import { printable } from '#lib/text/printable';
import {
  type ArchiveEntry,
  archiveBytesMax,
  archiveEntriesMax,
  modeBits,
  type Owner,
} from '#model/files/archive';
import { liesIn, pathFrom } from '#services/workflows/deploy/paths/names';
import type { PathKind, ProjectFiles, Reading } from '#services/workflows/deploy/paths/types';
import { confine, realDirectoryOf } from './confine.ts';
import type { Checkout } from './context.ts';
import { fingerprintOf } from './fingerprint.ts';
import type { FileReader, StackReader } from './reader.ts';

/** These differ between checkouts, or only keep a folder in Git. A database refuses to start beside them. */
const leftOut: ReadonlySet<string> = new Set([
  ...['.git', '.gitignore', '.gitkeep', '.keep'],
  ...['.DS_Store', 'Thumbs.db'],
]);
const sqliteHeader = Buffer.from('SQLite format 3\0');
const nothing = new Uint8Array();
/** What an entry adds to the first line of an archive, besides its path. */
const rowBytesMax = 48;
/** Leaves room for the folders above the path, and for mount points. */
const entriesMax = archiveEntriesMax - 100;

/** That of Linux. */
const linksMax = 40;

class Unfit extends Error {}

function isDatabase(path: string): boolean {
  const start = Buffer.alloc(sqliteHeader.length);
  const file = openSync(path, 'r');
  try {
    readSync(file, start);
  } finally {
    closeSync(file);
  }
  return start.equals(sqliteHeader);
}

function kindOf(path: string): PathKind {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return 'folder';
    // A socket or a device exists only on its machine.
    if (!stats.isFile()) return 'foreign';
    return stats.size === 0 || isDatabase(path) ? 'data-file' : 'file';
  } catch (error) {
    // `read` reports other errors.
    return hasCode(error, 'ENOENT', 'ENOTDIR') ? 'missing' : kindOfUnreadable(path);
  }
}

/** What cannot be opened, or lies in such a folder, usually belongs to a database. */
function kindOfUnreadable(path: string): PathKind {
  try {
    return statSync(path).isFile() ? 'file' : 'folder';
  } catch {
    return 'folder';
  }
}

/** Undefined unless the path is a link. `read` reports a path that cannot be examined. */
function linkAt(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

/** Takes each step as a node does, to which the folder is all that there is. */
function follow(folder: string, path: string): string | undefined {
  const [done, todo]: [string[], string[]] = [[], pathFrom(folder, path).split('/')];
  let links = 0;
  for (let name = todo.shift(); name !== undefined; name = todo.shift()) {
    if (name === '' || name === '.') continue;
    if (name === '..') {
      if (done.pop() === undefined) return undefined;
      continue;
    }
    const target = linkAt(join(folder, ...done, name));
    if (target === undefined) done.push(name);
    else if (isAbsolute(target) || ++links > linksMax) return undefined;
    else todo.unshift(...target.replaceAll(sep, '/').split('/'));
  }
  return join(folder, ...done);
}

class TreeReader {
  readonly entries: ArchiveEntry[] = [];
  readonly #ownUid: number;
  readonly #skipped: readonly string[];
  #bytes = 0;

  /** The files of the user with `ownUid` pass to the user of the container. */
  constructor(ownUid: number, skipped: readonly string[]) {
    this.#ownUid = ownUid;
    this.#skipped = skipped;
  }

  /** Leaves out sockets, pipes and devices. `read` gives the content if `source` is a file. */
  add(source: string, path: string, stats: Stats, read: FileReader = readFileSync): void {
    if (stats.isDirectory()) {
      this.#push(path, 'folder', stats, () => nothing);
      for (const name of readdirSync(source).sort()) {
        const inner = join(source, name);
        if (leftOut.has(name) || this.#skipped.includes(inner)) continue;
        this.add(inner, posix.join(path, name), lstatSync(inner));
      }
    } else if (stats.isFile()) this.#push(path, 'file', stats, () => read(source));
    else if (stats.isSymbolicLink())
      this.#push(path, 'link', stats, () => readlinkSync(source, 'buffer'));
  }

  #push(path: string, kind: ArchiveEntry['kind'], stats: Stats, read: () => Uint8Array): void {
    this.#bytes += rowBytesMax + Buffer.byteLength(path) + (kind === 'folder' ? 0 : stats.size);
    if (this.#bytes > archiveBytesMax) {
      throw new Unfit(`has more than the ${humanSize(archiveBytesMax)} that can travel`);
    }
    if (this.entries.length >= entriesMax) {
      throw new Unfit(`has more than the ${entriesMax} files that can travel`);
    }
    const { uid, gid } = stats;
    // Windows has no such modes, and `docker build` gives its files this one.
    const mode = kind === 'link' || process.platform === 'win32' ? 0o755 : stats.mode & modeBits;
    const owner = uid === this.#ownUid ? undefined : ([uid, gid] as const);
    this.entries.push({ path, kind, mode, owner, data: read() });
  }
}

/** Decrypts a file that is mounted by itself, but none in a folder, which a web server may publish. */
export function projectFiles(
  directory: string,
  files: StackReader,
  checkout: Checkout | undefined,
): ProjectFiles {
  const isInCheckout = (path: string): boolean => {
    const root = checkout && realDirectoryOf(checkout);
    return root === undefined || path === root || liesIn(path, root);
  };
  const ownerOfProject = (): Owner => {
    const { uid, gid } = statSync(directory);
    return [uid, gid];
  };
  return {
    follow,
    owner: () => (checkout || process.platform === 'win32' ? undefined : ownerOfProject()),
    kindOf: (path) => {
      if (!isInCheckout(path)) return 'foreign';
      if (checkout !== undefined) confine(checkout, path);
      files.doubts.checkPath(path);
      return kindOf(path);
    },
    fingerprint: (path) => fingerprintOf(path, leftOut),
    read: (path, skipped): Reading => {
      const reader = new TreeReader(statSync(directory).uid, skipped);
      try {
        reader.add(path, '', statSync(path), files.read);
        files.checkFolder(path, reader.entries);
        return { kind: 'read', entries: reader.entries };
      } catch (error) {
        if (error instanceof Unfit) return { kind: 'unfit', reason: error.message };
        if (isShoalError(error) || codeOf(error) === undefined) throw error;
        const where = printable((error as NodeJS.ErrnoException).path ?? path);
        return { kind: 'unfit', reason: `cannot be read (${codeOf(error)}: ${where})` };
      }
    },
  };
}
