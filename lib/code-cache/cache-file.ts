/**
 * The files that keep V8's compiled code. V8 runs what it gets and checks little of it, so a file
 * counts only if no other user can have written it, it is whole, and it names the same origin.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  writeFileSync,
} from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { crc32 } from 'node:zlib';

/** Each command needs a few, for each Node.js and set of flags. The oldest ones beyond this go. */
export const filesMax = 256;
const ownName = /^[a-z]+-[0-9a-f]{8}\.code(\.\d+)?$/;
const writableByOthers = 0o022;
/** A file starts with the checksum of its rest, the number of rounds and the origin's length. */
const headerBytes = 12;

export interface CacheFile {
  readonly path: string;
  /** Everything that the code depends on. */
  readonly origin: string;
  readonly uid: number;
}

export interface CompiledCode {
  readonly data: Buffer;
  /** How many runs have added their code. */
  readonly rounds: number;
}

/** Root ignores HOME, which `sudo` may leave at the folder of another user. */
export function cacheFolder(env: NodeJS.ProcessEnv, uid: number): string | undefined {
  const { SHOAL_CODE_CACHE: chosen, XDG_CACHE_HOME: caches = '', HOME: home = '' } = env;
  if (chosen !== undefined && chosen !== '') return isAbsolute(chosen) ? chosen : undefined;
  if (uid === 0) return '/var/cache/shoal';
  if (isAbsolute(caches)) return join(caches, 'shoal', 'code');
  return isAbsolute(home) ? join(home, '.cache', 'shoal', 'code') : undefined;
}

/** A variant has one file, so that the code of a new source replaces that of the old one. */
export function cacheName(program: string, variant: string): string {
  return `${program}-${crc32(variant).toString(16).padStart(8, '0')}.code`;
}

function isPrivate(stats: Stats, uid: number): boolean {
  return stats.uid === uid && (stats.mode & writableByOthers) === 0;
}

function hasPrivateFolder({ path, uid }: CacheFile): boolean {
  const stats = lstatSync(dirname(path));
  return stats.isDirectory() && isPrivate(stats, uid);
}

function readPrivate(file: CacheFile): Buffer | undefined {
  if (!hasPrivateFolder(file)) return undefined;
  const fd = openSync(file.path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stats = fstatSync(fd);
    return stats.isFile() && isPrivate(stats, file.uid) ? readFileSync(fd) : undefined;
  } finally {
    closeSync(fd);
  }
}

/** Returns undefined if the file is missing, damaged, of another origin or not private. */
export function readCode(file: CacheFile): CompiledCode | undefined {
  try {
    const bytes = readPrivate(file);
    if (bytes === undefined || bytes.length <= headerBytes) return undefined;
    const start = headerBytes + bytes.readUInt32LE(8);
    if (bytes.toString('utf8', headerBytes, start).trimEnd() !== file.origin) return undefined;
    if (bytes.readUInt32LE(0) !== crc32(bytes.subarray(4))) return undefined;
    return { data: bytes.subarray(start), rounds: bytes.readUInt32LE(4) };
  } catch {
    return undefined;
  }
}

function headerOf(origin: string, { data, rounds }: CompiledCode): Buffer {
  // V8 copies data that does not start at a multiple of eight.
  const length = Math.ceil((headerBytes + Buffer.byteLength(origin)) / 8) * 8;
  const header = Buffer.alloc(length, ' ');
  header.writeUInt32LE(rounds, 4);
  header.writeUInt32LE(length - headerBytes, 8);
  header.write(origin, headerBytes);
  header.writeUInt32LE(crc32(data, crc32(header.subarray(4))), 0);
  return header;
}

function removeOldest(folder: string): void {
  const names = readdirSync(folder).filter((name) => ownName.test(name));
  if (names.length <= filesMax) return;
  const files = names
    .map((name) => join(folder, name))
    .map((path) => ({ path, at: lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((one, other) => other.at - one.at);
  for (const { path } of files.slice(filesMax)) rmSync(path, { force: true });
}

function replace(file: CacheFile, produce: () => CompiledCode): void {
  const temporary = `${file.path}.${process.pid}`;
  rmSync(temporary, { force: true });
  const fd = openSync(temporary, 'wx', 0o600);
  try {
    const code = produce();
    writeFileSync(fd, headerOf(file.origin, code));
    writeFileSync(fd, code.data);
    // Without fsync, because the checksum finds what a power cut has damaged.
    renameSync(temporary, file.path);
  } finally {
    closeSync(fd);
    rmSync(temporary, { force: true });
  }
}

/** Returns whether it has written the file. It calls `produce` only if it can create one. */
export function writeCode(file: CacheFile, produce: () => CompiledCode): boolean {
  try {
    mkdirSync(dirname(file.path), { recursive: true, mode: 0o700 });
    if (!hasPrivateFolder(file)) return false;
    replace(file, produce);
    removeOldest(dirname(file.path));
    return true;
  } catch {
    // A program works without the cache, so it ignores a full or read-only disk.
    return false;
  }
}
