/**
 * Packs the user's own files with Node.js alone, on any system. Unlike `pack.ts`, it keeps no extended
 * attributes, and is not safe against a program that replaces directories meanwhile.
 *
 * The calls are synchronous, because the thread pool costs more than reading a small file.
 */
import { type BigIntStats, closeSync, lstatSync, openSync, readlinkSync, readSync } from 'node:fs';
import { type Header, type Pack, pack } from 'tar-stream';
import { ShoalError } from '../errors.ts';
import { encodeNames } from './byte-names.ts';
import { toBytes } from './walk.ts';

const chunkBytes = 64 * 1024;
/** tar-stream writes no larger ids into a header, and no later times. */
const shortIdMax = 0o777777;
const modifiedMsMax = (2 ** 31 - 1) * 1000;

export interface PackedFile {
  readonly path: Buffer;
  /** Its name in the archive, as a byte string. */
  readonly name: string;
}

type Entry = Partial<Header> & Pick<Header, 'name'>;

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
): Entry | undefined {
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

function attributesOf(stats: BigIntStats): Partial<Header> {
  const [uid, gid] = [Number(stats.uid), Number(stats.gid)];
  const mtime = new Date(Math.min(Math.max(Number(stats.mtimeMs), 0), modifiedMsMax));
  const pax = Math.max(uid, gid) > shortIdMax ? { uid: String(uid), gid: String(gid) } : null;
  return { mode: Number(stats.mode), uid, gid, mtime, pax };
}

/** Yields exactly `size` bytes, even if the file has grown. */
function* contentOf(path: Buffer, size: number): Generator<Uint8Array> {
  const file = openSync(path, 'r');
  try {
    for (let left = size; left > 0; ) {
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

async function addEntry(tar: Pack, entry: Entry, path: Buffer): Promise<void> {
  let wake = (): void => undefined;
  let isDone = false;
  const { header, records } = encodeNames(entry);
  for (const record of records) tar.push(record);
  const sink = tar.entry(header, () => {
    isDone = true;
    wake();
  });
  // The archive reports its own errors.
  sink.on('error', () => undefined).on('drain', () => wake());
  const woken = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  for (const chunk of entry.size ? contentOf(path, entry.size) : []) {
    if (!sink.write(chunk)) await woken();
    if (isDone) return;
  }
  sink.end(undefined);
  while (!isDone) await woken();
}

async function fill(tar: Pack, files: Iterable<PackedFile>): Promise<void> {
  const linked = new Map<string, string>();
  for (const file of files) {
    const stats = lstatSync(file.path, { bigint: true });
    const kind = kindOf(file, stats, linked);
    if (kind !== undefined) await addEntry(tar, { ...kind, ...attributesOf(stats) }, file.path);
  }
  tar.finalize();
}

/** Yields exactly these files: directories come without their content. Follows no last link. */
export async function* packPortably(files: Iterable<PackedFile>): AsyncGenerator<Uint8Array> {
  const tar = pack();
  fill(tar, files).catch((error: Error) => tar.destroy(error));
  // Each header is a chunk of its own, and would be a packet of its own.
  let chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of tar as unknown as AsyncIterable<Uint8Array>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes < chunkBytes) continue;
    yield Buffer.concat(chunks);
    [chunks, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(chunks);
}
