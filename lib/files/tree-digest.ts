/** Computes a digest of a file or a directory tree, without following symbolic links. */
import { createHash, type Hash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { countSpentBuffer } from '../memory/collector.ts';

type Visit = (stats: Stats) => void;

/**
 * Covers names, modes and contents, but not owners and times. `path` is a byte string. `visit` sees
 * each file before it is read, and may throw.
 */
export async function treeDigest(
  path: string,
  signal?: AbortSignal,
  visit?: Visit,
): Promise<string> {
  const hash = createHash('sha256');
  await hashTree(hash, path, signal, visit);
  return hash.digest('hex');
}

async function hashTree(
  hash: Hash,
  path: string,
  signal: AbortSignal | undefined,
  visit: Visit | undefined,
): Promise<void> {
  const bytes = Buffer.from(path, 'latin1');
  const stats = await lstat(bytes);
  visit?.(stats);
  const names = stats.isDirectory() ? (await readdir(bytes, 'latin1')).sort() : [];
  hash.update(JSON.stringify([stats.mode, stats.isDirectory() ? names : stats.size]));
  for (const name of names) await hashTree(hash, join(path, name), signal, visit);
  if (stats.isSymbolicLink()) hash.update(await readlink(bytes, 'buffer'));
  if (!stats.isFile()) return;
  for await (const chunk of createReadStream(bytes, { signal })) {
    hash.update(chunk);
    countSpentBuffer(chunk);
  }
}
