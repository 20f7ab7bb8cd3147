/** Makes the digests of a build's sources. Times and owners differ between checkouts, and do not count. */
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { ignoreFileName, keptPaths, parseIgnoreFile } from '#lib/files/dockerignore';
import { filesBelow } from '#lib/files/pack-portably';
import { toBytes } from '#lib/files/walk';
import { sha256Hex } from '#lib/sha256';
import { addsRemotes, basesOf, copiedPrefixes } from '#services/shared/compose/build/copies';
import type { BuildSettings } from '#services/shared/compose/build/settings';
import { isRemote, readFirst, requireDirectory } from '#services/workflows/build/sources';
import type { BuildSources } from '#services/workflows/deploy/stack/source';

interface FileDigest {
  /** A byte string. */
  readonly name: string;
  readonly mode: number;
  readonly isLink: boolean;
  readonly content: string;
}

export async function dockerfileOf({ path, file, instructions }: BuildSettings): Promise<string> {
  const files = file === undefined ? [join(path, 'Dockerfile'), join(path, 'dockerfile')] : [file];
  return instructions ?? (await readFirst(files)) ?? '';
}

/** The paths that a build gets from its own context or a named one, as sorted byte strings. */
export async function contextPaths(
  { path, file, contexts }: BuildSettings,
  name = '',
): Promise<string[]> {
  const root = await requireDirectory(name === '' ? path : (contexts[name] ?? ''));
  const own = name === '' ? [`${file ?? join(path, 'Dockerfile')}${ignoreFileName}`] : [];
  const rules = parseIgnoreFile((await readFirst([...own, join(root, ignoreFileName)])) ?? '');
  return (await keptPaths(root, rules)).toSorted();
}

function digestsOf(root: string, paths: readonly string[]): FileDigest[] {
  return filesBelow(root, paths).map(({ path, name }) => {
    const stats = lstatSync(path);
    const isLink = stats.isSymbolicLink();
    const target = isLink ? readlinkSync(path, 'latin1') : '';
    return {
      name,
      mode: stats.mode,
      isLink,
      content: stats.isFile() ? sha256Hex(readFileSync(path)) : target,
    };
  });
}

/** A link among the copied files may lead to any other. */
function copiedAmong(files: readonly FileDigest[], dockerfile: string): readonly FileDigest[] {
  const prefixes = (copiedPrefixes(dockerfile) ?? ['']).map(toBytes);
  const copied = files.filter(({ name }) =>
    prefixes.some((prefix) => name.startsWith(prefix) || prefix.startsWith(`${name}/`)),
  );
  return copied.some(({ isLink }) => isLink) ? files : copied;
}

/** The build must be confined to the checkout. As for the build cache, its secrets do not count. */
export async function buildSourcesOf(settings: BuildSettings): Promise<BuildSources> {
  const { path, file: _file, secrets: _secrets, contexts, ...options } = settings;
  if ([path, ...Object.values(contexts)].some(isRemote)) {
    return { whole: '', copied: '', isVolatile: true, bases: ['*'] };
  }
  const dockerfile = await dockerfileOf(settings);
  const files = digestsOf(path, await contextPaths(settings));
  const others: unknown[] = [];
  for (const [name, root] of Object.entries(contexts))
    others.push(
      name,
      isAbsolute(root) ? digestsOf(root, await contextPaths(settings, name)) : root,
    );
  const digestWith = (some: readonly FileDigest[]): string =>
    sha256Hex(JSON.stringify([options, dockerfile, others, some]));
  const { usesCache, pulls, uncachedStages } = options;
  const images = Object.values(contexts).flatMap(
    (one) => /^docker-image:\/\/(.*)/.exec(one)?.[1] ?? [],
  );
  return {
    whole: digestWith(files),
    copied: digestWith(copiedAmong(files, dockerfile)),
    isVolatile:
      !usesCache || pulls || uncachedStages.length > 0 || addsRemotes(dockerfile, settings),
    bases: [
      ...basesOf(dockerfile, settings).filter((name) => !Object.hasOwn(contexts, name)),
      ...images,
    ],
  };
}
