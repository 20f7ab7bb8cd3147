/**
 * Compares the files of a container with those of its image, by Docker's rules: content, times and
 * permissions of files count; of directories, only permissions and what has changed inside.
 */
import type { Stats } from 'node:fs';
import { type FileHandle, readdir } from 'node:fs/promises';
import { entryPath, fromBytes, openDirectory, statEntry } from '#lib/files/walk';
import type { FileChange } from '../../runtime/types.ts';

export interface ComparedTrees {
  readonly current: FileHandle;
  /** Undefined for an image without files. */
  readonly image: FileHandle | undefined;
  /** The layer with what the container has written; undefined if there is none. */
  readonly written: FileHandle | undefined;
  /** Paths that the runtime has created, such as the targets of mounts. */
  readonly mountPaths: ReadonlySet<string>;
  /** How much higher the owners in `current` are than those in the image. */
  readonly firstId?: number | undefined;
}

async function namesIn(directory: FileHandle | undefined): Promise<readonly string[]> {
  if (directory === undefined) return [];
  return (await readdir(entryPath(directory, '.'), 'latin1')).sort();
}

function differs(a: Stats, b: Stats, firstId = 0): boolean {
  if (a.uid !== b.uid + firstId || a.gid !== b.gid + firstId) return true;
  if (a.mode !== b.mode || a.rdev !== b.rdev) return true;
  return !a.isDirectory() && (a.mtimeMs !== b.mtimeMs || a.size !== b.size);
}

/** Opens the directory in each tree that has one there. */
async function enter(
  trees: ComparedTrees,
  name: string,
): Promise<ComparedTrees & { close(): Promise<void> }> {
  const opened: FileHandle[] = [];
  const openIn = async (tree: FileHandle | undefined): Promise<FileHandle | undefined> => {
    if (tree === undefined || (await statEntry(tree, name))?.isDirectory() !== true) return;
    const directory = await openDirectory(tree, name);
    opened.push(directory);
    return directory;
  };
  const close = async (): Promise<void> => {
    for (const directory of opened) await directory.close();
  };
  try {
    const current = (await openIn(trees.current)) ?? trees.current;
    const [image, written] = [await openIn(trees.image), await openIn(trees.written)];
    return { ...trees, current, image, written, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Yields the changes in a directory; those of a directory come before those inside it. */
export async function* changesOf(trees: ComparedTrees, path = ''): AsyncGenerator<FileChange> {
  const { current, image, written, mountPaths } = trees;
  const names = await namesIn(current);
  const existing = new Set(names);
  const touched = written === undefined ? existing : new Set(await namesIn(written));
  const old = await namesIn(image);
  for (const name of [...new Set([...names, ...old])].sort()) {
    const at = `${path}/${name}`;
    if (!existing.has(name)) {
      yield { path: fromBytes(at), kind: 'deleted' };
      continue;
    }
    const stats = touched.has(name) ? await statEntry(current, name) : undefined;
    const before = image === undefined ? undefined : await statEntry(image, name);
    if (stats === undefined || (before === undefined && mountPaths.has(at))) continue;
    const inside = stats.isDirectory() ? changesIn(trees, name, at) : undefined;
    const first = await inside?.next();
    const hasChanges = first?.done === false;
    if (before === undefined || hasChanges || differs(stats, before, trees.firstId)) {
      yield { path: fromBytes(at), kind: before === undefined ? 'added' : 'changed' };
    }
    if (first?.done === false && inside !== undefined) {
      yield first.value;
      yield* inside;
    }
  }
}

async function* changesIn(
  trees: ComparedTrees,
  name: string,
  path: string,
): AsyncGenerator<FileChange> {
  const inside = await enter(trees, name);
  try {
    yield* changesOf(inside, path);
  } finally {
    await inside.close();
  }
}
