/**
 * Remembers the result of each call of `buildah build` by all that the call reads. The same call would
 * find every step in the cache, but only after it has read all files of the context again.
 */
import type { Stats } from 'node:fs';
import type { RecentMap } from '#lib/collections';
import { treeDigest } from '#lib/files/tree-digest';
import { toBytes } from '#lib/files/walk';
import { sha256Hex } from '#lib/sha256';
import type { BuildahCall } from '../dockerfile/host.ts';

export type CallInputs = Pick<
  BuildahCall,
  'text' | 'platform' | 'context' | 'directories' | 'shared'
>;

/** A text that changes whenever the files in a directory do; undefined if none is known. */
export type StampOf = (directory: string) => string | undefined;

export const resultsMax = 1_000;
/** Reading more than this costs as much as the call. */
export const readEntriesMax = 200;
const readBytesMax = 4 * 1024 * 1024;

class TooLarge extends Error {}

/** Undefined if the directory is large. */
async function smallDigest(path: string, signal: AbortSignal): Promise<string | undefined> {
  const owners: number[][] = [];
  let bytes = 0;
  const visit = (stats: Stats): void => {
    bytes += stats.isFile() ? stats.size : 0;
    const count = owners.push([stats.uid, stats.gid, stats.rdev]);
    if (count > readEntriesMax || bytes > readBytesMax) throw new TooLarge();
  };
  try {
    return JSON.stringify([await treeDigest(toBytes(path), signal, visit), owners]);
  } catch (error) {
    if (error instanceof TooLarge) return undefined;
    throw error;
  }
}

/**
 * Undefined if the files cannot be compared cheaply. `scratch` is the directory of this build, whose
 * name must not count. Secrets, agents and the network do not count for buildah's cache either.
 */
export async function callKey(
  call: CallInputs,
  scratch: string,
  stampOf: StampOf,
  signal: AbortSignal,
): Promise<string | undefined> {
  const mounted = call.shared.filter(({ access }) => access === 'ro');
  const directories: readonly (readonly [string, string])[] = [
    ['', call.context],
    ...call.directories,
    ...mounted.map(({ path, target = path }) => [target.replace(scratch, ''), path] as const),
  ];
  const parts: unknown[] = [call.text, call.platform];
  for (const [name, path] of directories) {
    const stamp = stampOf(path) ?? (await smallDigest(path, signal));
    if (stamp === undefined) return undefined;
    parts.push(name, stamp);
  }
  return sha256Hex(JSON.stringify(parts));
}

/**
 * The ids of images by the key of their call, and the digests of mounted paths by stamp and path. An
 * image may have been pruned since.
 */
export type Results = RecentMap<string, string>;
