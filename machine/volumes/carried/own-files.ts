/** Tells the empty files that mounts have left in a volume from those of the project or a program. Pure. */

import { fromBytes } from '#lib/files/walk';
import { sha256Hex } from '#lib/sha256';
import type { ArchiveEntry } from '#model/files/archive';
import { contentOf, type Listing, lineOf } from './content.ts';
import type { Mark } from './decide.ts';

const nothing = new Uint8Array();
const emptyFile = lineOf('file', nothing);
const keyChars = 8;
/** Each guess hashes the whole listing. */
const guessesMax = 64;

/** What a mark remembers of a mount point. It has room for few bytes. */
export function pointKeyOf(path: string): string {
  return sha256Hex(path).slice(0, keyChars);
}

/** The digest of the files, without the mount points that are empty files. */
export function contentWithout(listing: Listing, points: readonly string[]): string {
  const files = [...listing].filter(
    ([path, line]) => line !== emptyFile || !points.includes(pointKeyOf(path)),
  );
  return contentOf(new Map(files));
}

/** The keys of those of the `paths` and of the `known` points that are empty files. */
function emptyPoints(
  listing: Listing,
  known: readonly string[],
  paths: readonly string[],
): string[] {
  const keys = new Set([...known, ...paths.map(pointKeyOf)]);
  return [...listing]
    .filter(([, line]) => line === emptyFile)
    .map(([path]) => pointKeyOf(path))
    .filter((key) => keys.has(key));
}

function subsetsOf(keys: readonly string[]): string[][] {
  const length = Math.min(2 ** keys.length, guessesMax);
  return Array.from({ length }, (_, bits) =>
    keys.filter((_, at) => Math.floor(bits / 2 ** at) % 2),
  );
}

export interface Recognized {
  /** With the mount points that the volume has. */
  readonly mark: Mark;
  /** The digest of the other files. */
  readonly content: string;
}

/**
 * A mark lacks the points of `docker run`, of version 0.6.0 and of a restored backup. The archive may
 * have an empty file at a `mounted` path, too. So this looks for the choice of points without which
 * the files have the digest of the mark, or that of an `offered` archive.
 */
export function recognize(
  listing: Listing,
  mark: Mark,
  mounted: readonly string[],
  offered?: string,
): Recognized {
  const known = emptyPoints(listing, mark.points, []);
  const all = emptyPoints(listing, mark.points, mounted);
  const guesses = all.length > 0 ? [known, all, ...subsetsOf(all)] : [];
  const fits = (guess: readonly string[]): boolean =>
    [mark.content, offered].includes(contentWithout(listing, guess));
  const points = guesses.find(fits) ?? known;
  return { mark: { ...mark, points }, content: contentWithout(listing, points) };
}

/**
 * Empty files for the `mounted` paths at which the volume has a file, and the archive has nothing. To
 * remove such a file would take the mount from a running container.
 */
export function standIns(
  listing: Listing,
  entries: readonly ArchiveEntry[],
  mounted: readonly string[],
): ArchiveEntry[] {
  const isFree = (path: string): boolean =>
    !entries.some(
      (entry) =>
        entry.path === path || (entry.kind !== 'folder' && path.startsWith(`${entry.path}/`)),
    );
  return [...new Set(mounted)]
    .filter((path) => listing.get(path)?.startsWith('file '))
    .map(fromBytes)
    .filter(isFree)
    .map((path) => ({ path, kind: 'file', mode: 0o644, data: nothing }));
}
