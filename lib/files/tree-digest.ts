/** Computes a digest of a file or a directory tree, without following symbolic links. */
import { createHash, type Hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { countSpentBuffer } from '../memory/spent-buffers.ts';

/** Covers names, modes and contents, but not owners and times. `path` is a byte string. */
export async function treeDigest(path: string, signal?: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  await hashTree(hash, path, signal);
  return hash.digest('hex');
}

async function hashTree(hash: Hash, path: string, signal: AbortSignal | undefined): Promise<void> {
  const bytes = Buffer.from(path, 'latin1');
  const stats = await lstat(bytes);
  const names = stats.isDirectory() ? (await readdir(bytes, 'latin1')).sort() : [];
  hash.update(JSON.stringify([stats.mode, stats.isDirectory() ? names : stats.size]));
  for (const name of names) await hashTree(hash, join(path, name), signal);
  if (stats.isSymbolicLink()) hash.update(await readlink(bytes, 'buffer'));
  if (!stats.isFile()) return;
  for await (const chunk of createReadStream(bytes, { signal })) {
    hash.update(chunk);
    countSpentBuffer(chunk);
  }
}
