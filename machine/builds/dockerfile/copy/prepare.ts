/** Makes the files that buildah cannot select or change itself, in a directory of their own. */
import { createReadStream } from 'node:fs';
import { chmod, lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ShoalError } from '#lib/errors';
import { compressionOf, decompress, tarHeaderBytes } from '#lib/files/decompress';
import { type IgnoreRules, keptPaths } from '#lib/files/dockerignore';
import { pack, packPaths } from '#lib/files/pack';
import { feedTar, runTar } from '#lib/files/run-tar';
import { atPath, fromBytes, toBytes } from '#lib/files/walk';
import type { BuildContext } from '../../context/context.ts';
import { applyMode, type ModeChange } from './modes.ts';
import type { Match } from './select.ts';

const extractOptions = [
  ...['--extract', '--file=-', '--numeric-owner', '--same-owner', '--same-permissions'],
  ...['--xattrs', '--xattrs-include=security.capability', '--warning=no-timestamp'],
];

/** The bytes of a tar header that hold its checksum. */
const checksumStart = 148;
const checksumEnd = 156;

function onNode(directory: string, path: string): Buffer {
  return Buffer.from(join(toBytes(directory), path), 'latin1');
}

/** The archive is our own and lists every parent, and the directory is empty. */
async function extract(
  archive: AsyncIterable<Uint8Array>,
  directory: string,
  signal: AbortSignal,
): Promise<void> {
  const tar = runTar([...extractOptions, `--directory=${directory}`], signal);
  const code = await feedTar(tar, archive).finally(tar.kill);
  signal.throwIfAborted();
  if (code === 0) return;
  throw new ShoalError('unavailable', `the files cannot be copied: ${tar.notes.join('; ')}`);
}

/** Copies a file into the directory under another name. */
export async function copyFile(
  { files, match, name }: { files: BuildContext; match: Match; name: string },
  directory: string,
  signal: AbortSignal,
): Promise<void> {
  await atPath(files.path, match.path, false, (place) =>
    extract(pack(place, name, signal), directory, signal),
  );
}

export interface Selection {
  readonly files: BuildContext;
  readonly match: Match;
  readonly rules: IgnoreRules;
  /** Applied to all but links. */
  readonly mode: ModeChange | undefined;
}

/** Copies the selected contents of a directory, with their owners, modes and times. */
export async function copyTree(
  { files, match, rules, mode }: Selection,
  directory: string,
  signal: AbortSignal,
): Promise<void> {
  const paths = await keptPaths(join(files.path, fromBytes(match.path)), rules);
  if (paths.length === 0) return;
  await atPath(files.path, match.path, false, (place) =>
    extract(packPaths(place.directory, paths, signal), directory, signal),
  );
  if (mode === undefined) return;
  for (const path of paths.map((each) => onNode(directory, each))) {
    const stats = await lstat(path);
    if (!stats.isSymbolicLink())
      await chmod(path, applyMode(mode, stats.mode, stats.isDirectory()));
  }
}

function isTarHeader(block: Buffer): boolean {
  const space = 0x20;
  const isInField = (at: number): boolean => at >= checksumStart && at < checksumEnd;
  const sum = block.reduce((all, byte, at) => all + (isInField(at) ? space : byte), 0);
  const stated = Number.parseInt(block.toString('latin1', checksumStart, checksumEnd), 8);
  return block.length === tarHeaderBytes && sum === stated;
}

async function beginsWithTarHeader(path: Buffer): Promise<boolean> {
  const file = createReadStream(path);
  let start = Buffer.alloc(0);
  try {
    for await (const chunk of await decompress(file)) {
      start = Buffer.concat([start, chunk]);
      if (start.length >= tarHeaderBytes) break;
    }
  } finally {
    file.destroy();
  }
  return isTarHeader(start.subarray(0, tarHeaderBytes));
}

/**
 * Whether ADD extracts the file. Unless the answer `mustBeExact`, any compressed file counts: buildah
 * then looks into it, and the node needs no program for its format.
 */
export async function isArchive(
  files: BuildContext,
  { path, stats }: Match,
  mustBeExact: boolean,
): Promise<boolean> {
  if (!stats.isFile()) return false;
  const file = onNode(files.path, path);
  const start = await buffer(createReadStream(file, { end: tarHeaderBytes - 1 }));
  if (compressionOf(start) === 'none') return isTarHeader(start);
  return !mustBeExact || beginsWithTarHeader(file);
}
