/**
 * Finds the copies that buildah has made differently from BuildKit, because of what was at their
 * destination. Mounting an image before each COPY would be slow. So the directories of the layers are
 * compared afterwards, and only a suspicion is confirmed in the mounted image: a directory does not
 * show whether it hides those of lower layers. All paths here are byte strings.
 */
import type { Dirent } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { posix } from 'node:path';
import { atPath, FileError, fromBytes, toBytes, walk } from '#lib/files/walk';
import type { BuildContext } from '../../context/context.ts';
import { refusal } from '../errors.ts';

export interface FinishedCopy {
  /** The directories of the layers, the top one first. That one is the copy's own. */
  readonly layers: readonly string[];
  /** The destination, if the copy may have written a single file there. Not a byte string. */
  readonly file: string | undefined;
  /** Lends the files of the image before the copy. */
  readonly withEarlier: <T>(work: (files: BuildContext) => Promise<T>) => Promise<T>;
}

interface Entry {
  /** As the highest layer has it. */
  readonly dirent: Dirent;
  /** For a directory, its parts in all layers. */
  readonly parts: string[];
}

/** Merges the parts of a directory as overlayfs does, which marks a deletion with a device. */
async function entriesOf(parts: readonly string[]): Promise<ReadonlyMap<string, Entry>> {
  const entries = new Map<string, Entry>();
  const hidden = new Set<string>();
  for (const part of parts) {
    const options = { withFileTypes: true, encoding: 'latin1' } as const;
    for (const dirent of await readdir(Buffer.from(part, 'latin1'), options)) {
      const { name } = dirent;
      if (hidden.has(name)) continue;
      if (!dirent.isCharacterDevice() && !entries.has(name))
        entries.set(name, { dirent, parts: [] });
      if (dirent.isDirectory()) entries.get(name)?.parts.push(`${part}/${name}`);
      else hidden.add(name);
    }
  }
  return entries;
}

/** Yields each path that is a directory either in `top` or in `lower`, and whether it is in `top`. */
async function* changedKinds(
  top: readonly string[],
  lower: readonly string[],
  directory: string,
): AsyncGenerator<readonly [path: string, isDirectory: boolean]> {
  const earlier = await entriesOf(lower);
  for (const [name, { dirent, parts }] of await entriesOf(top)) {
    const [old, path] = [earlier.get(name), `${directory}/${name}`];
    if (old === undefined) continue;
    if (old.dirent.isDirectory() !== dirent.isDirectory()) yield [path, dirent.isDirectory()];
    else if (dirent.isDirectory()) yield* changedKinds(parts, old.parts, path);
  }
}

async function hasLinkIn(path: string, layers: readonly string[]): Promise<boolean> {
  let parts = layers;
  for (const name of path.split('/').slice(1)) {
    const entry = (await entriesOf(parts)).get(name);
    if (entry?.dirent.isSymbolicLink()) return true;
    parts = entry?.parts ?? [];
  }
  return false;
}

/** Undefined unless `path` is a link that leads to a file or to nothing. */
async function targetOfLink(files: BuildContext, path: string): Promise<string | undefined> {
  if (!(await atPath(files.path, path, false, (_, stats) => stats.isSymbolicLink())))
    return undefined;
  return files.withRoot(async (root) => {
    const place = await walk(root, path, true).catch((error: unknown) => {
      if (!(error instanceof FileError)) throw error;
    });
    await place?.close();
    if (place?.stats?.isDirectory()) return undefined;
    if (place !== undefined && toBytes(fromBytes(place.path)) === place.path) return place.path;
    throw refusal(`cannot follow the link ${fromBytes(path)}: remove it in an earlier step`);
  });
}

/**
 * Returns the path to which the file must be copied instead: BuildKit follows a link at the
 * destination, and buildah does not. Errors: invalid_argument if the copy has replaced a directory
 * with a file or the reverse, which BuildKit refuses, too.
 */
export async function reviewCopy(copy: FinishedCopy): Promise<string | undefined> {
  const { file, withEarlier } = copy;
  const layers = copy.layers.map(toBytes);
  const lower = layers.slice(1);
  if (file !== undefined && (await hasLinkIn(toBytes(file), lower))) {
    const target = await withEarlier((files) => targetOfLink(files, toBytes(file)));
    if (target !== undefined) return posix.resolve(fromBytes(target));
  }
  const suspects: (readonly [string, boolean])[] = [];
  for await (const each of changedKinds(layers.slice(0, 1), lower, '')) suspects.push(each);
  if (suspects.length === 0) return undefined;
  const problem = await withEarlier(async (files) => {
    for (const [path, isDirectory] of suspects) {
      const old = await atPath(files.path, path, false, (_, stats) => stats);
      if (old === undefined || old.isDirectory() === isDirectory) continue;
      if (!isDirectory) return `a file cannot replace the directory ${fromBytes(path)}`;
      const kind = old.isSymbolicLink() ? 'link' : 'file';
      return `a directory cannot replace the ${kind} ${fromBytes(path)}`;
    }
    return undefined;
  });
  if (problem === undefined) return undefined;
  throw refusal(`${problem}: copy to another path, or remove it in an earlier step`);
}
