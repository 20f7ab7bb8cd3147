/**
 * Packs the user's own files with Node.js alone, on any system. Unlike `pack.ts`, it keeps no extended
 * attributes, and is not safe against a program that replaces directories meanwhile.
 *
 * The calls are synchronous, because the thread pool costs more than reading a small file.
 */
import { type BigIntStats, closeSync, lstatSync, openSync, readlinkSync, readSync } from 'node:fs';
import { ShoalError } from '../errors.ts';
import {
  attributeFields,
  chunkBytes,
  type Entry,
  type EntryHeader,
  packEntries,
} from './pack-entries.ts';
import { toBytes } from './walk.ts';

export interface PackedFile {
  readonly path: Buffer;
  /** Its name in the archive, as a byte string. */
  readonly name: string;
}

/** The files at `paths`, which are byte strings relative to `root`. `prefix` starts their names. */
export function filesBelow(root: string, paths: readonly string[], prefix = ''): PackedFile[] {
  return paths.map((path) => ({
    path: Buffer.from(`${toBytes(root)}/${path}`, 'latin1'),
    name: `${toBytes(prefix)}${path}`,
  }));
}

/** `linked` has the first name of each file with several names. Undefined for a socket. */
function kindOf(
  { path, name }: PackedFile,
  stats: BigIntStats,
  linked: Map<string, string>,
): EntryHeader | undefined {
  if (stats.isSocket()) return undefined;
  if (stats.isDirectory()) return { name: `${name}/`, type: 'directory' };
  if (stats.isSymbolicLink())
    return { name, type: 'symlink', linkname: readlinkSync(path, 'latin1') };
  if (stats.isFIFO()) return { name, type: 'fifo' };
  if (!stats.isFile()) {
    const type = stats.isBlockDevice() ? 'block-device' : 'character-device';
    const devmajor = Number((stats.rdev >> 8n) & 0xfffn);
    const devminor = Number((stats.rdev & 0xffn) | ((stats.rdev >> 12n) & 0xfff00n));
    return { name, type, devmajor, devminor };
  }
  if (stats.nlink > 1n) {
    const inode = `${stats.dev} ${stats.ino}`;
    const linkname = linked.get(inode);
    if (linkname !== undefined) return { name, type: 'link', linkname };
    linked.set(inode, name);
  }
  return { name, type: 'file', size: Number(stats.size) };
}

/** Yields exactly `size` bytes, even if the file has grown. */
function* contentOf(path: Buffer, size: number): Generator<Uint8Array> {
  const file = openSync(path, 'r');
  try {
    for (let left = size; left > 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(left, chunkBytes));
      const count = readSync(file, chunk);
      if (count === 0) {
        throw new ShoalError('data_loss', `${path} became shorter while it was read: try again`);
      }
      left -= count;
      yield chunk.subarray(0, count);
    }
  } finally {
    closeSync(file);
  }
}

function* entriesOf(files: Iterable<PackedFile>): Generator<Entry> {
  const linked = new Map<string, string>();
  for (const file of files) {
    const stats = lstatSync(file.path, { bigint: true });
    const kind = kindOf(file, stats, linked);
    if (kind === undefined) continue;
    const attributes = attributeFields({
      ...{ mode: Number(stats.mode), uid: Number(stats.uid), gid: Number(stats.gid) },
      modifiedMs: Number(stats.mtimeMs),
    });
    const content = kind.size ? contentOf(file.path, kind.size) : [];
    yield { header: { ...kind, ...attributes }, content };
  }
}

/** Yields exactly these files: directories come without their content. Follows no last link. */
export function packPortably(files: Iterable<PackedFile>): AsyncGenerator<Uint8Array> {
  return packEntries(entriesOf(files));
}
