/** Reads the files that Compose files name, for `include` and `extends`. */
import { dirname, resolve } from 'node:path';
import { messageOf } from '#lib/errors';
import { decodeText } from '#lib/text/text-file';
import { errorAt, type Node, parsedAt, type Source } from '../document/node.ts';

/** Stops files that include others twice, these others twice, and so on. */
export const filesMax = 1000;

/** Counts the files of one project. */
export interface FileCount {
  files: number;
}

/** Returns the text of the file that `node` names. Errors name the place of `node`. */
export function readNamedFile(node: Node, path: string, count: FileCount): string {
  if (/^\w+:\/\/|^git@/.test(path)) {
    throw errorAt(node, `names the remote file ${path}: download it, and name the local file`);
  }
  count.files++;
  if (count.files > filesMax) throw errorAt(node, `is beyond the limit of ${filesMax} files`);
  const whole = node.source.resolvePath(path);
  let bytes: Uint8Array;
  try {
    bytes = node.source.readFile(whole);
  } catch (error) {
    throw errorAt(node, `cannot be read: ${messageOf(error)}`);
  }
  return parsedAt(node, () => decodeText(bytes, whole));
}

/** The source of a file whose relative paths start in `directory`. */
export function sourceIn(outer: Source, file: string, directory = dirname(file)): Source {
  return { ...outer, file, resolvePath: (path) => resolve(directory, path) };
}
