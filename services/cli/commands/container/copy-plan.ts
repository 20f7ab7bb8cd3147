/**
 * Where copied files go and how they are named there, by the rules of `docker cp`, which are those of
 * cp(1). Pure.
 */
import { posix } from 'node:path';

/** Standard input or output, as a tar archive. */
export const standardStream = '-';

/** Splits `NAME:PATH`; undefined for a local path, which may contain colons after a slash or dot. */
export function remotePath(
  text: string,
): { readonly name: string; readonly path: string } | undefined {
  const [, name, path = ''] = /^([^./:][^:]*):(.*)$/s.exec(text) ?? [];
  return name === undefined ? undefined : { name, path: path === '' ? '/' : path };
}

export interface CopySource {
  /** The last part of the path; `.` for the content of a directory. */
  readonly name: string;
  readonly isDirectory: boolean;
}

export interface CopyTarget {
  readonly path: string;
  /** Undefined if nothing is there. */
  readonly kind: 'directory' | 'file' | undefined;
}

export interface CopyPlan {
  /** The directory that the archive is unpacked in. */
  readonly directory: string;
  readonly name: string;
}

/**
 * The name that a copy gets in a directory: `.` if only the content is copied, because the path ends
 * with a dot. `absolute` is the same path from the root.
 */
export function sourceName(path: string, absolute: string): string {
  return /(^|\/)\.$/.test(path) ? '.' : posix.basename(absolute) || '.';
}

export function isDirectoryPath(path: string): boolean {
  return /(^|\/)\.{0,2}$/.test(path);
}

/** Throws if a directory would replace a file, or if the target must be a directory but is not. */
export function planCopy(source: CopySource, { path, kind }: CopyTarget): CopyPlan {
  if (kind === 'directory') return { directory: path, name: source.name };
  if (kind === 'file' && source.isDirectory) {
    throw new Error(`cannot copy a directory to the file ${path}`);
  }
  if (isDirectoryPath(path) && !source.isDirectory) throw new Error(`no such directory: ${path}`);
  return { directory: posix.dirname(path), name: posix.basename(path) };
}
