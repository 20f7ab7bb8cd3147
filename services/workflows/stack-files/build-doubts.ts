/** Looks for pointers of Git LFS and for submodules among the files that a build copies. */

import { lstatSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { ignoreFileName, parseIgnoreFile } from '#lib/files/dockerignore';
import { fromBytes } from '#lib/files/walk';
import { own } from '#lib/objects';
import type { Api } from '#services/shared/client/api';
import {
  baseImagesOf,
  type Copy,
  copiesOf,
  type Triggers,
} from '#services/shared/compose/build/copies';
import type { BuildSettings } from '#services/shared/compose/build/settings';
import { triggersOf } from '#services/workflows/deploy/stack/base-triggers';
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
export async function checkCopies(
  doubts: Doubts,
  settings: BuildSettings,
  triggers?: Triggers,
): Promise<void> {
  const { path, file, contexts } = settings;
  doubts.checkPath(file ?? path);
  const all = copiesOf(await dockerfileOf(settings), settings, triggers);
  for (const [name, root] of Object.entries({ ...contexts, '': path })) {
    const copies = all.filter(({ from }) => from === name.toLowerCase());
    if (copies.length === 0 || !isAbsolute(root) || doubts.checkPath(root)) continue;
    const kept = (await contextPaths(settings, name)).map(fromBytes);
    for (const copy of copies) checkCopy(doubts, root, kept, copy);
  }
}

/** A base that cannot be read may copy any file. */
const unknownTriggers = ['COPY . .'];

/** Call it after the build, which has fetched its bases. */
export async function checkTriggers(
  doubts: Doubts,
  settings: BuildSettings,
  client: Api,
): Promise<void> {
  const dockerfile = await dockerfileOf(settings);
  const triggers = new Map<string, readonly string[]>();
  const next = (): string | undefined =>
    baseImagesOf(dockerfile, settings, triggers).find((name) => !triggers.has(name));
  // A step may read from a further stage, which has a base of its own.
  for (let name = next(); name !== undefined; name = next()) {
    const image = (own(settings.contexts, name) ?? name).replace('docker-image://', '');
    triggers.set(
      name,
      isAbsolute(image) ? [] : ((await triggersOf(client, image)) ?? unknownTriggers),
    );
  }
  if ([...triggers.values()].flat().length > 0) await checkCopies(doubts, settings, triggers);
}
