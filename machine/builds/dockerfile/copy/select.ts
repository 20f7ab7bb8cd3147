/** Finds the files that the sources of a COPY or ADD name. All paths here are byte strings. */
import type { Stats } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { posix } from 'node:path';
import { Budget, type BudgetLimits } from '#lib/budget';
import { type IgnoreRules, parseIgnoreFile } from '#lib/files/dockerignore';
import { Glob } from '#lib/files/glob';
import { atPath, entryPath, fromBytes, toBytes } from '#lib/files/walk';
import { filterInTurns } from '#lib/slices';
import type { BuildContext } from '../../context/context.ts';
import { refusal } from '../errors.ts';
import { parsed } from '../flags.ts';

export interface Match {
  /** From the root, without links. */
  readonly path: string;
  /** The name that the source has given it, which may be that of a link to it. */
  readonly name: string;
  readonly stats: Stats;
}

/** A step compares one character of a name with one part of the pattern. */
const nameLimits: BudgetLimits = {
  subject: 'the wildcards of a source, for one name,',
  stepsMax: 100_000,
  bytesMax: 4_096,
  advice: 'use a simpler pattern',
};

export function hasWildcard(path: string): boolean {
  return /[*?[]/.test(path.replaceAll(/\\./g, ''));
}

/** The entries of the directory that match one part of a pattern, in order. */
async function entriesIn(
  files: BuildContext,
  directory: string,
  glob: Glob,
  isLast: boolean,
): Promise<readonly string[]> {
  const entries = await atPath(files.path, `${directory}/`, true, (place) =>
    readdir(entryPath(place.directory, '.'), { withFileTypes: true, encoding: 'latin1' }),
  );
  const found = await filterInTurns(
    (entries ?? []).filter((entry) => isLast || entry.isDirectory()),
    ({ name }) => glob.covers(fromBytes(name), new Budget(nameLimits)),
  );
  return found.map(({ name }) => posix.join(directory, name)).sort();
}

async function expandPattern(files: BuildContext, pattern: string): Promise<readonly string[]> {
  new Budget(nameLimits).chargeBytes(pattern.length);
  const parts = pattern.split('/');
  const first = parts.findIndex(hasWildcard);
  let paths = [toBytes(parts.slice(0, first).join('/')) || '/'];
  for (const [index, part] of parts.slice(first).entries()) {
    const glob = parsed(`the pattern ${pattern}`, () => new Glob(part.replaceAll(/\*+/g, '*')));
    const next: (readonly string[])[] = [];
    const isLast = first + index === parts.length - 1;
    for (const path of paths) next.push(await entriesIn(files, path, glob, isLast));
    paths = next.flat();
  }
  return paths;
}

export function notFound(path: string, where: string): Error {
  const place = where || 'the build context, or .dockerignore excludes it';
  return refusal(`"${path}": not found in ${place}`);
}

/** `where` names the files in errors. Errors: invalid_argument. */
export async function findPath(files: BuildContext, given: string, where: string): Promise<Match> {
  const name = posix.basename(given);
  const match = await atPath(files.path, given, true, ({ path }, stats) => ({ path, name, stats }));
  if (match === undefined) throw notFound(fromBytes(given), where);
  return match;
}

/** Like `findPath`, for a source that may be a pattern. A pattern may match nothing. */
export async function findMatches(
  files: BuildContext,
  source: string,
  where: string,
): Promise<readonly Match[]> {
  const paths = hasWildcard(source) ? await expandPattern(files, source) : [toBytes(source)];
  const matches: Match[] = [];
  for (const path of paths) matches.push(await findPath(files, path, where));
  return matches;
}

/** What `--parents` and `--exclude` leave of a directory. `kept` is empty for all of it. */
export function selectionOf(kept: string, excludes: readonly string[]): IgnoreRules {
  // A slash keeps a pattern from being read as a comment. One that has a slash matches nothing.
  const lines = excludes.filter((each) => !/^!?\//.test(each));
  const lists = [lines.map((each) => each.replace(/^!?/, '$&/')), kept ? ['*', `!/${kept}`] : []];
  const all = parsed('--exclude or --parents', () =>
    lists.map((list) => parseIgnoreFile(list.join('\n'))),
  );
  return {
    ignores: (path) => all.some((rules) => rules.ignores(path)),
    mayKeepBelow: (path) => all.every((rules) => !rules.ignores(path) || rules.mayKeepBelow(path)),
  };
}
