/** The local side of a copy: tar archives of the user's files. */
import { lstat, realpath, stat } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import { keptPaths, parseIgnoreFile } from '#lib/files/dockerignore';
import { filesBelow, packPortably } from '#lib/files/pack-portably';
import { toBytes } from '#lib/files/walk';
import { type CopyTarget, isDirectoryPath } from './copy-plan.ts';

export async function isLocalDirectory(path: string, followsLink: boolean): Promise<boolean> {
  const stats = await (followsLink || isDirectoryPath(path) ? stat : lstat)(path);
  return stats.isDirectory();
}

export async function localTarget(path: string): Promise<CopyTarget> {
  const stats = await unlessMissing(stat(path));
  return { path, kind: stats && (stats.isDirectory() ? 'directory' : 'file') };
}

/** Yields the file or directory as an archive, under another name. */
export async function* packLocal(
  path: string,
  name: string,
  isDirectory: boolean,
  followsLink: boolean,
): AsyncGenerator<Uint8Array> {
  const real = followsLink ? await realpath(path) : path;
  const paths = isDirectory ? await keptPaths(real, parseIgnoreFile('')) : [];
  const top = { path: Buffer.from(isDirectory ? `${real}/.` : real), name: toBytes(name) };
  yield* packPortably([top, ...filesBelow(real, paths, `${name}/`)]);
}
