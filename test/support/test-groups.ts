/** Divides the unit test files of a run into groups, each of which runs in its own process. */
import { dirname } from 'node:path';
import type { Shard } from './shard.ts';

export type Scope = 'fast' | 'slow' | 'all';

export interface TestFile {
  /** Relative to the root. */
  readonly name: string;
  /** It has tests that `npm test` shortens or leaves out. */
  readonly isShortened: boolean;
}

export interface Group {
  readonly files: readonly string[];
  /** Property tests do all their runs. */
  readonly isSlow: boolean;
}

const isSlowOnly = ({ name }: TestFile): boolean => name.endsWith('.slow.test.ts');

/**
 * Deals the folders out in turn. The files of a folder stay together, because they may share files
 * on disk: both tests of the packages write dist/.
 */
function deal(names: readonly string[], count: number): string[][] {
  const folders = [...new Set(names.map((name) => dirname(name)))];
  return Array.from({ length: count }, (_, part) =>
    names.filter((name) => folders.indexOf(dirname(name)) % count === part),
  );
}

export function shareOf(names: readonly string[], { number, count }: Shard): string[] {
  return deal(names, count)[number - 1] ?? [];
}

/** These modules take about as long as the others, and each half loads little of the other. */
function halves(names: readonly string[]): string[][] {
  const isUpper = (name: string): boolean => /^(services|test)\//.test(name);
  return [names.filter((name) => !isUpper(name)), names.filter(isUpper)];
}

/**
 * The fast files form at most two groups, and the slow ones at most `slowGroups`. With the scope
 * `all`, a shortened file runs only in full, because its short runs are the first of its full ones.
 * A file in `named` runs in every scope.
 */
export function groupsOf(
  files: readonly TestFile[],
  scope: Scope,
  slowGroups: number,
  named: readonly string[] = [],
): Group[] {
  const kindOf = (file: TestFile): Scope => {
    if (scope !== 'all' && named.includes(file.name)) return scope;
    return isSlowOnly(file) || (file.isShortened && scope !== 'fast') ? 'slow' : 'fast';
  };
  const namesOf = (kind: Scope): string[] =>
    scope === kind || scope === 'all'
      ? files.filter((file) => kindOf(file) === kind).map(({ name }) => name)
      : [];
  return [
    ...deal(namesOf('slow'), slowGroups).map((part) => ({ files: part, isSlow: true })),
    ...halves(namesOf('fast')).map((part) => ({ files: part, isSlow: false })),
  ].filter((group) => group.files.length > 0);
}
