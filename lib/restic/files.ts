/**
 * Lists and reads single files and folders of a volume's backup, without the rest of it. Paths begin
 * with a slash at the volume's root.
 */
import { posix } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { ShoalError } from '../errors.ts';
import { extractByteNames } from '../files/byte-names.ts';
import {
  type Attributes,
  attributeFields,
  type Entry,
  packEntries,
} from '../files/pack-entries.ts';
import { toBytes } from '../files/walk.ts';
import { visible } from '../text/visible.ts';
import { messageIn } from './failure.ts';
import { shortId } from './problems.ts';

export interface FileSource {
  readonly snapshotId: string;
  readonly volumeName: string;
  /** The directory of the snapshot that has the volume's files. */
  readonly root: string;
  /** Runs restic on the snapshot's repository. Destroying the output ends the process. */
  readonly read: (args: readonly string[]) => Readable;
}

export interface StoredFile extends Attributes {
  /** Bytes that are not UTF-8 are replaced. */
  readonly path: string;
  readonly kind: 'file' | 'directory' | 'link' | 'special';
  readonly sizeBytes: number;
}

const kinds: ReadonlyMap<unknown, StoredFile['kind']> = new Map([
  ['file', 'file'],
  ['dir', 'directory'],
  ['symlink', 'link'],
] as const);

/** Go has its own bits for set-user-ID, set-group-ID and sticky. */
function unixMode(mode: number): number {
  return (mode & 0o777) | ((mode >> 12) & 0o6000) | ((mode >> 11) & 0o1000);
}

function placeOf({ root }: FileSource, path: string): string {
  return path === '/' ? root : root + path;
}

/** Reads a line of `restic ls --json`. The first one describes the snapshot. */
function fileIn(line: string, root: string): StoredFile | undefined {
  const { type, path, size = 0, mode, uid, gid, mtime } = messageIn(line);
  if (typeof type !== 'string' || typeof path !== 'string') return undefined;
  return {
    path: path.slice(root.length) || '/',
    kind: kinds.get(type) ?? 'special',
    sizeBytes: Number(size),
    ...{ mode: unixMode(Number(mode)), uid: Number(uid), gid: Number(gid) },
    modifiedMs: Date.parse(String(mtime)),
  };
}

/** Yields the file or folder itself, and then all below it. Throws `not_found` if it is missing. */
export async function* filesAt(source: FileSource, path: string): AsyncGenerator<StoredFile, void> {
  const { snapshotId, volumeName, root } = source;
  const input = source.read(['ls', '--json', '--recursive', snapshotId, placeOf(source, path)]);
  let isFound = false;
  try {
    for await (const line of createInterface({ input })) {
      const file = fileIn(line, root);
      isFound ||= file?.path === path;
      if (isFound && file !== undefined) yield file;
    }
  } finally {
    input.destroy();
  }
  if (isFound) return;
  const advice = `"shoal backup ls --files ${volumeName}" lists its files, and --at takes an earlier backup`;
  const message = `backup ${shortId(snapshotId)} of volume ${volumeName} has no ${visible(path)}: ${advice}`;
  throw new ShoalError('not_found', message);
}

async function describe(source: FileSource, path: string): Promise<StoredFile> {
  const files = filesAt(source, path);
  const { value: file } = await files.next();
  await files.return();
  if (file?.kind === 'file' || file?.kind === 'directory') return file;
  const what = file?.kind === 'link' ? 'a symbolic link' : 'a device, pipe or socket';
  throw new ShoalError('invalid_argument', `${visible(path)} is ${what}: copy its folder instead`);
}

/** restic packs a folder without its own entry, and with names from the snapshot's root. */
async function* entriesBelow(dump: Readable, place: string, name: string): AsyncGenerator<Entry> {
  const tar = extractByteNames();
  dump.on('error', (error) => tar.destroy(error)).pipe(tar);
  if (dump.errored) throw dump.errored;
  const prefixLength = toBytes(place).length;
  for await (const entry of tar) {
    const { name: inner, type, size, linkname, mode, mtime, pax, ...ids } = entry.header;
    // An id that the header has no room for is in a pax record.
    const { uid = ids.uid, gid = ids.gid } = (pax ?? {}) as Record<string, string>;
    const attributes = { mode, uid: Number(uid), gid: Number(gid), modifiedMs: mtime.getTime() };
    const renamed = `${name}/${inner.replace(/^\//, '').slice(prefixLength)}`;
    const header = { name: renamed, type, size, linkname, ...attributeFields(attributes) };
    yield { header, content: entry as unknown as AsyncIterable<Uint8Array> };
  }
}

export interface FileArchive {
  readonly isDirectory: boolean;
  /** A tar archive, which gets its end only if restic has verified all data. */
  readonly chunks: AsyncGenerator<Uint8Array>;
}

/** With `isContent`, a folder is named `.` in the archive, as the volume's root always is. */
export async function archiveOf(
  source: FileSource,
  path: string,
  isContent: boolean,
): Promise<FileArchive> {
  // Each run of restic spends most of its time on the password, so both run at once.
  const dump = source.read(['dump', '--quiet', source.snapshotId, placeOf(source, path)]);
  const file = await describe(source, path).catch((error: unknown) => {
    dump.destroy();
    throw error;
  });
  const isDirectory = file.kind === 'directory';
  const name = toBytes((isDirectory && isContent ? '' : posix.basename(path)) || '.');
  const fields = attributeFields(file);
  async function* entries(): AsyncGenerator<Entry> {
    try {
      if (isDirectory) {
        yield { header: { name: `${name}/`, type: 'directory', ...fields }, content: [] };
        yield* entriesBelow(dump, placeOf(source, path), name);
      } else yield { header: { name, size: file.sizeBytes, ...fields }, content: dump };
    } finally {
      dump.destroy();
    }
  }
  return { isDirectory, chunks: packEntries(entries()) };
}
