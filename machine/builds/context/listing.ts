/** The list of the files in a copy of a client's directory. It stays on the disk, one file a line. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { fromBytes } from '#lib/files/walk';
import { printable } from '#lib/text/printable';
import type { FileStat } from '../types.ts';

export type EntryType =
  'file' | 'directory' | 'symlink' | 'hard-link' | 'fifo' | 'character-device' | 'block-device';

/** Paths are byte strings. A file has changed if any of these differs, as in BuildKit. */
export type Entry = readonly [
  path: string,
  type: EntryType,
  mode: number,
  size: number,
  modifiedNs: string,
  link: string,
  device: readonly number[],
];

/** The kernel's limit. */
const pathBytesMax = 4_095;
const writtenLength = 64 * 1024;

/** The bits of Go's `fs.FileMode`. */
const goBit = {
  directory: 31,
  symlink: 27,
  device: 26,
  fifo: 25,
  setuid: 23,
  setgid: 22,
  character: 21,
  sticky: 20,
  irregular: 19,
} as const;

function byteString(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

export function badEntry(path: string, problem: string): ShoalError {
  const name = printable(fromBytes(path.slice(0, pathBytesMax)));
  return new ShoalError('invalid_argument', `the client sent "${name}", which ${problem}`);
}

function has(mode: number, bit: keyof typeof goBit): boolean {
  return ((mode >>> goBit[bit]) & 1) === 1;
}

function typeOf({ mode, linkName }: FileStat): EntryType {
  if (has(mode, 'directory')) return 'directory';
  if (has(mode, 'symlink')) return 'symlink';
  if (has(mode, 'fifo')) return 'fifo';
  if (has(mode, 'device')) return has(mode, 'character') ? 'character-device' : 'block-device';
  return linkName.length > 0 ? 'hard-link' : 'file';
}

function isPlain(path: string): boolean {
  return path.length <= pathBytesMax && !/\0|(^|\/)\.{0,2}(\/|$)/.test(path);
}

/** Errors: invalid_argument if the path is absolute or has `.` or `..`. */
export function entryOf(stat: FileStat): Entry {
  const { mode } = stat;
  const [path, link, type] = [byteString(stat.path), byteString(stat.linkName), typeOf(stat)];
  if (!isPlain(path)) throw badEntry(path, 'is not a plain path inside the directory');
  if (has(mode, 'irregular'))
    throw badEntry(path, 'is of an unknown type: add it to .dockerignore');
  const isLinkValid = link !== '' && link.length <= pathBytesMax && !link.includes('\0');
  if (type === 'hard-link' ? !isPlain(link) : type === 'symlink' && !isLinkValid) {
    throw badEntry(path, 'has an invalid link');
  }
  const special =
    (has(mode, 'setuid') ? 0o4000 : 0) |
    (has(mode, 'setgid') ? 0o2000 : 0) |
    (has(mode, 'sticky') ? 0o1000 : 0);
  return [
    path,
    type,
    (mode & 0o777) | special,
    type === 'directory' ? 0 : Math.max(0, stat.size),
    String(stat.modifiedNs),
    type === 'symlink' || type === 'hard-link' ? link : '',
    type.endsWith('device') ? [stat.deviceMajor, stat.deviceMinor] : [],
  ];
}

/** Whether `a` comes before `b` in a walk that sorts the names of each directory by their bytes. */
export function precedes(a: string, b: string): boolean {
  return a.replaceAll('/', '\0') < b.replaceAll('/', '\0');
}

/** Appends lines to a new file, in few calls. */
export class LineWriter {
  readonly #path: string;
  readonly #hash = createHash('sha256');
  #text = '';

  constructor(path: string) {
    this.#path = path;
  }

  async add(line: string): Promise<void> {
    this.#text += `${line}\n`;
    if (this.#text.length >= writtenLength) await this.#flush();
  }

  /** Returns the digest of the file. */
  async end(): Promise<string> {
    await this.#flush();
    return this.#hash.digest('hex');
  }

  async #flush(): Promise<void> {
    const data = Buffer.from(this.#text, 'latin1');
    this.#text = '';
    this.#hash.update(data);
    await appendFile(this.#path, data);
  }
}

export async function* readLines(path: string): AsyncGenerator<string, undefined> {
  let rest = '';
  for await (const chunk of createReadStream(path, 'latin1')) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

export async function fileDigest(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest('hex');
}
