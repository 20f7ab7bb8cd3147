/**
 * Packs a file or a directory with tar(1), as a stream. It reads every directory from its parent and
 * follows no links, so nothing outside of the directory gets into the archive.
 */
import type { FileHandle } from 'node:fs/promises';
import { drainTar, givenDirectory, renameOption, runTar } from './run-tar.ts';

/** 64 KiB at a time, in blocks of 512 bytes. */
const blocks = 128;

const options = [
  '--create',
  '--file=-',
  `--blocking-factor=${blocks}`,
  `--directory=${givenDirectory}`,
  // Whole seconds fit into the short header of a file.
  '--format=posix',
  '--pax-option=delete=atime,delete=ctime,delete=mtime',
  '--numeric-owner',
  '--xattrs',
  '--xattrs-include=security.capability',
  '--absolute-names',
  '--null',
  '--verbatim-files-from',
  '--files-from=-',
];

export interface PackSource {
  readonly directory: FileHandle;
  /** The file in `directory`, as a byte string; `.` for the directory itself. */
  readonly name: string;
  /** Other files in `directory`. */
  readonly others?: readonly string[];
  /** The path of the user namespace whose ids the archive has. */
  readonly userNamespace?: string | undefined;
}

/**
 * Yields the file, or the directory with its content. `name` is its name in the archive; undefined
 * for its own. With an empty name, the paths in a directory begin with a slash. Errors: data_loss.
 */
export function pack(
  { directory, name: member, others = [], userNamespace }: PackSource,
  name: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const rename = name === undefined || name === '.' ? [] : [renameOption(member === '.', name)];
  return packWith(rename, directory, [member, ...others], signal, userNamespace);
}

/** Yields exactly these paths, which are byte strings: directories come without their content. */
export function packPaths(
  directory: FileHandle,
  paths: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  return packWith(['--no-recursion'], directory, paths, signal);
}

async function* packWith(
  more: readonly string[],
  directory: FileHandle,
  paths: readonly string[],
  signal: AbortSignal,
  userNamespace?: string,
): AsyncGenerator<Uint8Array> {
  const tar = runTar([...more, ...options], signal, directory, userNamespace);
  const members = paths.map((each) => `${each}\0`);
  tar.stdin.end(Buffer.from(members.join(''), 'latin1'));
  yield* drainTar(tar, 'the files', signal);
}
