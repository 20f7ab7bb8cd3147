/** Tells an edit of a path that is too large to travel. Equal checkouts give equal results. */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '#lib/files/walk';

/** Each deployment reads the path. Beyond this, only the names and sizes of files count. */
const readBytesMax = 128 * 2 ** 20;
const entriesMax = 100_000;

/** Undefined if the path is missing or cannot be read. */
export function fingerprintOf(path: string, leftOut: ReadonlySet<string>): string | undefined {
  const hash = createHash('sha256');
  let [bytes, entries] = [0, 0];
  const add = (source: string, stats: Stats): void => {
    hash.update(`${stats.isFile() ? stats.size : ''}\0`);
    if (stats.isFile() && bytes + stats.size <= readBytesMax) {
      bytes += stats.size;
      hash.update(readFileSync(source));
    }
    const names = stats.isDirectory() ? readdirSync(source).sort() : [];
    for (const name of names.filter((one) => !leftOut.has(one))) {
      if (++entries > entriesMax) return;
      hash.update(`${name}\0`);
      add(join(source, name), lstatSync(join(source, name)));
    }
  };
  try {
    add(path, statSync(path));
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return undefined;
  }
  return hash.digest('hex');
}
