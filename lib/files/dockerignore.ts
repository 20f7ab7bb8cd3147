/** Applies the patterns of a .dockerignore file to a build context. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { ShoalError } from '../errors.ts';
import { fromBytes, toBytes } from './walk.ts';

export const ignoreFileName = '.dockerignore';

export interface IgnoreRules {
  /** `path` is relative to the context. */
  ignores(path: string): boolean;
  /** Whether an exception may bring back a file below this ignored directory. */
  mayKeepBelow(path: string): boolean;
}

interface Rule {
  readonly isException: boolean;
  /** The pattern as an absolute path, up to its first wildcard. */
  readonly start: string;
  matches(path: string): boolean;
}

function ruleOf(line: string, index: number): readonly Rule[] {
  if (line.startsWith('#') || line.trim() === '') return [];
  const pattern = join('/', line.trim().replace(/^!\s*/, ''));
  const matcher = dockerignore.default({ ignorecase: false }).add(pattern);
  const matches = (path: string): boolean => {
    // The library's own cache grows without a limit, and has an answer for the name `constructor`.
    return Object.assign(matcher, { _cache: Object.create(null) }).ignores(path);
  };
  try {
    // Compiles the pattern.
    matches(ignoreFileName);
  } catch {
    const message = `${ignoreFileName}, line ${index + 1}: invalid pattern ${line.trim()}`;
    throw new ShoalError('invalid_argument', message);
  }
  const [start = ''] = pattern.split(/[*?[\\]/);
  return [{ isException: line.trim().startsWith('!'), start, matches }];
}

/** The last rule that matches a path or one of its parents decides. Errors: invalid_argument. */
export function parseIgnoreFile(text: string): IgnoreRules {
  const rules = text.split(/\r\n?|\n/).flatMap(ruleOf);
  const starts = rules.filter(({ isException }) => isException).map(({ start }) => start);
  return {
    ignores: (path) => {
      // The library alone misses parents that a pattern with `**` matches.
      const paths = path.split('/').map((_, at, names) => names.slice(0, at + 1).join('/'));
      const last = rules.findLast(
        ({ start, matches }) => `/${path}/`.startsWith(start) && paths.some(matches),
      );
      return last?.isException === false;
    },
    mayKeepBelow: (path) =>
      starts.some((start) => start.startsWith(`/${path}/`) || `/${path}/`.startsWith(start)),
  };
}

/** The paths that are not ignored, as byte strings, parents first. Follows no links. */
export async function keptPaths(root: string, rules: IgnoreRules): Promise<string[]> {
  const kept: string[] = [];
  const visit = async (directory: string): Promise<void> => {
    const absolute = Buffer.from(join(toBytes(root), directory), 'latin1');
    for (const entry of await readdir(absolute, { withFileTypes: true, encoding: 'latin1' })) {
      const path = join(directory, entry.name);
      const isIgnored = rules.ignores(fromBytes(path));
      const count = kept.push(path);
      const descends = !isIgnored || rules.mayKeepBelow(fromBytes(path));
      if (entry.isDirectory() && descends) await visit(path);
      if (isIgnored && kept.length === count) kept.pop();
    }
  };
  await visit('');
  return kept;
}
