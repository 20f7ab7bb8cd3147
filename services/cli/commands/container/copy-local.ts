/** The local side of a copy: tar archives of the user's files. */
import { lstat, open, realpath, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { pack } from '#lib/files/pack';
import { feedTar, renameOption, runTar } from '#lib/files/run-tar';
import { toBytes } from '#lib/files/walk';
import { type CopyPlan, type CopyTarget, isDirectoryPath } from './copy-plan.ts';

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
  const directory = await open(isDirectory ? real : posix.dirname(real), 'r');
  try {
    const member = isDirectory ? '.' : toBytes(posix.basename(real));
    yield* pack({ directory, name: member }, name, new AbortController().signal);
  } finally {
    await directory.close();
  }
}

const unpackOptions = [
  '--extract',
  '--file=-',
  '--preserve-permissions',
  '--no-same-owner',
  // The directory that the files are copied into stays as it is.
  '--no-overwrite-dir',
];

/** Unpacks an archive of one file, or of a directory whose paths begin with a dot. */
export async function unpackLocal(
  archive: AsyncIterable<Uint8Array>,
  { directory, name }: CopyPlan,
  isDirectory: boolean,
): Promise<void> {
  const options = [`--directory=${directory}`, renameOption(isDirectory, name)];
  const tar = runTar([...unpackOptions, ...options], new AbortController().signal);
  try {
    if ((await feedTar(tar, archive)) !== 0) throw new Error(tar.notes.join('; '));
  } finally {
    tar.kill();
  }
}
