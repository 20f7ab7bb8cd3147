/**
 * The archive in which a file or folder of a project travels to the nodes: one line of JSON that
 * lists the entries, followed by their data. It has no times and no compression, so every client
 * makes the same bytes of the same files, and the size in the store is the size on a node.
 */
import { ShoalError } from '#lib/errors';

/** Leaves some of the 8 MiB for a service's own secrets and configs. */
export const archiveBytesMax = 8_000_000;
/** Each file takes at least a page of memory in each task. */
export const archiveEntriesMax = 5_000;
/** Permissions and the sticky bit. Programs must not gain privileges by a carried file. */
export const modeBits = 0o1777;

const version = 1;
const kinds = ['file', 'folder', 'link'] as const;
/** The next number means "unchanged" in chown(2). */
export const ownerMax = 2 ** 32 - 2;

export type Owner = readonly [uid: number, gid: number];

export interface ArchiveEntry {
  /** Relative, with slashes. It is empty for the first entry, which is the file or folder itself. */
  readonly path: string;
  readonly kind: (typeof kinds)[number];
  readonly mode: number;
  /** Absent if the entry belongs to the user of the container. */
  readonly owner?: Owner | undefined;
  /** The content of a file, or the target of a link. */
  readonly data: Uint8Array;
}

/** Folders alone do not count as content: Docker creates them for mounts, and Git drops them. */
export function hasFiles(entries: readonly ArchiveEntry[]): boolean {
  return entries.some(({ kind }) => kind !== 'folder');
}

/** Sorts the entries, which puts each folder before its content. */
export function packArchive(entries: readonly ArchiveEntry[]): Buffer {
  const sorted = entries.toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const rows = sorted.map(({ path, kind, mode, owner = [], data }) => [
    ...[path, kind, mode, data.length],
    ...owner,
  ]);
  const head = Buffer.from(`${JSON.stringify([version, ...rows])}\n`);
  return Buffer.concat([head, ...sorted.map(({ data }) => data)]);
}

function damaged(reason: string): ShoalError {
  const message = `the archive of carried files is damaged (${reason}): deploy the stack again`;
  return new ShoalError('invalid_argument', message);
}

function isCount(value: unknown, max: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;
}

function rowsOf(head: string): readonly unknown[] {
  let parsed: unknown;
  try {
    parsed = JSON.parse(head);
  } catch {
    throw damaged('it has no list of entries');
  }
  const [given, ...rows]: readonly unknown[] = Array.isArray(parsed) ? parsed : [];
  if (given !== version) throw damaged('its format is unknown');
  if (rows.length > 0 && rows.length <= archiveEntriesMax) return rows;
  throw damaged(`it must have 1 to ${archiveEntriesMax} entries`);
}

function entryOf(row: unknown, rest: Uint8Array): ArchiveEntry {
  const [path, given, mode, size, uid, gid]: readonly unknown[] = Array.isArray(row) ? row : [];
  const kind = kinds.find((one) => one === given);
  if (typeof path !== 'string' || kind === undefined) throw damaged('an entry has no path or kind');
  if (!isCount(mode, modeBits) || (mode & ~modeBits) !== 0) throw damaged('a mode is not valid');
  if (!isCount(size, rest.length)) throw damaged('it is cut off');
  const entry = { path, kind, mode, data: rest.subarray(0, size) };
  if (uid === undefined) return entry;
  if (isCount(uid, ownerMax) && isCount(gid, ownerMax)) return { ...entry, owner: [uid, gid] };
  throw damaged('an owner is not valid');
}

/** Whether the entry is new, and lies directly in a folder of the archive, and so not behind a link. */
function hasPlace({ path, kind }: ArchiveEntry, earlier: ReadonlyMap<string, string>): boolean {
  if (earlier.size === 0) return path === '' && kind !== 'link';
  const names = path.split('/');
  const folder = names.slice(0, -1).join('/');
  const isPlain = !names.some((name) => /^\.{0,2}$|\0/.test(name));
  return isPlain && !earlier.has(path) && earlier.get(folder) === 'folder';
}

/** Throws `invalid_argument` unless writing the entries in order stays below the first one. */
export function unpackArchive(archive: Uint8Array): ArchiveEntry[] {
  const bytes = Buffer.from(archive.buffer, archive.byteOffset, archive.length);
  const end = bytes.indexOf('\n');
  let rest = bytes.subarray(end + 1);
  const earlier = new Map<string, string>();
  const entries = rowsOf(bytes.toString('utf8', 0, Math.max(end, 0))).map((row) => {
    const entry = entryOf(row, rest);
    if (!hasPlace(entry, earlier)) throw damaged('an entry lies outside its folders');
    earlier.set(entry.path, entry.kind);
    rest = rest.subarray(entry.data.length);
    return entry;
  });
  if (rest.length > 0) throw damaged('it has data of no entry');
  return entries;
}
