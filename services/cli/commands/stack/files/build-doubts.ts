/** Looks for pointers of Git LFS and for submodules among the files that a build copies. */

import { lstatSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { ignoreFileName, parseIgnoreFile } from '#lib/files/dockerignore';
import { fromBytes } from '#lib/files/walk';
import { type Copy, copiesOf } from '#services/compose/build/copies';
import type { BuildSettings } from '#services/compose/build/settings';
import { contextPaths, dockerfileOf } from './build-sources.ts';
import { isPointer, pointerBytesMax } from './content.ts';
import type { Doubts } from './doubts.ts';

function checkCopy(
  doubts: Doubts,
  root: string,
  kept: readonly string[],
  { source, excludes }: Copy,
): void {
  const pattern = join('/', source);
  const start = join(root, pattern.replace(/[^/]*[*?[].*/, ''), '.');
  doubts.checkPath(start);
  // These patterns have the syntax of an ignore file.
  const exceptions = excludes.map((one) => `!${join(pattern, one)}`);
  const { ignores: isCopied } = parseIgnoreFile(
    [pattern === '/' ? '*' : pattern, ...exceptions].join('\n'),
  );
  const pointers: string[] = [];
  for (const path of kept.filter(isCopied).map((one) => join(root, one))) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) doubts.checkPath(path);
    else if (stats?.isFile() && stats.size < pointerBytesMax && isPointer(readFileSync(path)))
      pointers.push(path);
  }
  doubts.addAll(
    'lfs-pointer',
    start,
    pointers,
    `commit it without LFS, or leave it out with ${ignoreFileName}`,
  );
}

/** The build must be confined to the checkout. */
export async function checkCopies(doubts: Doubts, settings: BuildSettings): Promise<void> {
  const { path, file, contexts } = settings;
  doubts.checkPath(file ?? path);
  const all = copiesOf(await dockerfileOf(settings), settings);
  for (const [name, root] of Object.entries({ ...contexts, '': path })) {
    const copies = all.filter(({ from }) => from === name.toLowerCase());
    if (copies.length === 0 || !isAbsolute(root) || doubts.checkPath(root)) continue;
    const kept = (await contextPaths(settings, name)).map(fromBytes);
    for (const copy of copies) checkCopy(doubts, root, kept, copy);
  }
}
