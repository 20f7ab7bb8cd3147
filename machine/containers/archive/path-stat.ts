/** What Docker's API tells about a file in a container. */
import { type Stats, constants as unix } from 'node:fs';
import { posix } from 'node:path';
import { fromBytes, type Place, walk } from '#lib/files/walk';
import type { ContainerRoot } from '../../runtime/types.ts';

export interface PathStat {
  /** The last part of the requested path. */
  readonly name: string;
  readonly sizeBytes: number;
  /** The kind and the permissions, in the numbers of Go's `fs.FileMode`. */
  readonly mode: number;
  /** Milliseconds since 1970. */
  readonly modifiedMs: number;
  /** For a symbolic link, the path that it leads to, without other links; otherwise empty. */
  readonly linkTarget: string;
  /** Always true. Only managers of 0.7.0 read it. */
  readonly canKeepNewer: boolean;
}

const kindBits: Readonly<Record<number, number>> = {
  [unix.S_IFDIR]: 2 ** 31,
  [unix.S_IFLNK]: 2 ** 27,
  [unix.S_IFBLK]: 2 ** 26,
  [unix.S_IFCHR]: 2 ** 26 + 2 ** 21,
  [unix.S_IFIFO]: 2 ** 25,
  [unix.S_IFSOCK]: 2 ** 24,
};
/** Setuid, setgid and sticky. */
const flagBits: readonly (readonly [number, number])[] = [
  [0o4000, 2 ** 23],
  [0o2000, 2 ** 22],
  [0o1000, 2 ** 20],
];

export function goMode(mode: number): number {
  const flags = flagBits.filter(([bit]) => (mode & bit) !== 0).map(([, value]) => value);
  const kind = kindBits[mode & unix.S_IFMT] ?? 0;
  return flags.reduce((sum, value) => sum + value, (mode & 0o777) + kind);
}

/** `path` as the caller wrote it; `place` is what it leads to. */
export async function pathStat(
  { directory }: ContainerRoot,
  path: string,
  { path: found }: Place,
  stats: Stats,
): Promise<PathStat> {
  let linkTarget = '';
  if (stats.isSymbolicLink()) {
    const target = await walk(directory, found, true);
    await target.close();
    linkTarget = fromBytes(target.path);
  }
  return {
    name: baseName(path),
    sizeBytes: stats.size,
    mode: goMode(stats.mode),
    modifiedMs: Math.trunc(stats.mtimeMs),
    linkTarget,
    canKeepNewer: true,
  };
}

/** Like Go's `filepath.Base`: `/` for the root, and `.` for a path that ends with it. */
export function baseName(path: string): string {
  return posix.basename(path) || '/';
}
