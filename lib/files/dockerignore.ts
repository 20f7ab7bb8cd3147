/** Applies the patterns of a .dockerignore file to a build context. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Budget, BudgetError, type BudgetLimits } from '../budget.ts';
import { ShoalError } from '../errors.ts';
import { filterInTurns } from '../slices.ts';
import { printable } from '../text/printable.ts';
import { Glob } from './glob.ts';
import { fromBytes, toBytes } from './walk.ts';

export const ignoreFileName = '.dockerignore';

/** Generated files may list every file that the build needs. */
export const ignoreRulesMax = 5_000;

/** A step compares one character of a path with one part of a pattern. */
const pathLimits: BudgetLimits = {
  subject: `the patterns of ${ignoreFileName} for one path`,
  stepsMax: 300_000,
  bytesMax: 0,
  advice: 'use fewer patterns with wildcards',
};

/** Only the part of a pattern from its first wildcard on is compiled. */
const fileLimits: BudgetLimits = {
  ...pathLimits,
  subject: `the wildcards of ${ignoreFileName}`,
  stepsMax: 0,
  bytesMax: 32 * 1024,
};

export interface IgnoreRules {
  /** `path` is relative to the context. Errors: invalid_argument. */
  ignores(path: string): boolean;
  /** Whether an exception may bring back a file below this ignored directory. */
  mayKeepBelow(path: string): boolean;
}

interface Rule {
  readonly isException: boolean;
  /** Relative to the context. */
  readonly pattern: string;
  /** The pattern as an absolute path, up to its first wildcard. */
  readonly start: string;
  /** Whether the pattern matches an absolute path or one of its parents. */
  covers(path: string, budget: Budget): boolean;
}

function ruleOf(line: string, number: number, budget: Budget): Rule {
  const pattern = join('/', line.replace(/^!\s*/, '')).replace(/(?<=.)\/$/, '');
  const [start = ''] = pattern.split(/[*?[\\]/, 1);
  try {
    budget.chargeBytes(pattern.length - start.length);
    const glob = new Glob(pattern.slice(start.length));
    const covers: Rule['covers'] = (path, ofPath) =>
      path.startsWith(start) && glob.covers(path.slice(start.length), ofPath);
    return { isException: line.startsWith('!'), pattern: pattern.slice(1) || '.', start, covers };
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof BudgetError)) throw error;
    const problem = error instanceof SyntaxError ? `invalid pattern ${line}` : error.message;
    const message = `${ignoreFileName}, line ${number}: ${printable(problem)}`;
    throw new ShoalError('invalid_argument', message);
  }
}

function rulesOf(text: string): readonly Rule[] {
  const budget = new Budget(fileLimits);
  const rules: Rule[] = [];
  text.split(/\r\n?|\n/).forEach((line, index) => {
    if (line.startsWith('#') || line.trim() === '') return;
    if (rules.push(ruleOf(line.trim(), index + 1, budget)) <= ignoreRulesMax) return;
    const message = `${ignoreFileName} has more than ${ignoreRulesMax} patterns: use wildcards`;
    throw new ShoalError('invalid_argument', message);
  });
  return rules;
}

/** The last rule that matches a path or one of its parents decides. Errors: invalid_argument. */
export function parseIgnoreFile(text: string): IgnoreRules {
  const rules = rulesOf(text);
  const starts = rules.filter(({ isException }) => isException).map(({ start }) => start);
  return {
    ignores: (path) => {
      const budget = new Budget(pathLimits);
      const absolute = `/${path}`;
      return rules.findLast(({ covers }) => covers(absolute, budget))?.isException === false;
    },
    mayKeepBelow: (path) =>
      starts.some((start) => start.startsWith(`/${path}/`) || `/${path}/`.startsWith(start)),
  };
}

/**
 * The patterns as Go's clients take them: cleaned, relative, and with `!` before an exception. Errors:
 * invalid_argument.
 */
export function ignorePatterns(text: string): readonly string[] {
  return rulesOf(text).map(({ isException, pattern }) => `${isException ? '!' : ''}${pattern}`);
}

/** The paths that are not ignored, as byte strings, parents first. Follows no links. */
export async function keptPaths(root: string, rules: IgnoreRules): Promise<string[]> {
  const kept: string[] = [];
  const visit = async (directory: string): Promise<void> => {
    const absolute = Buffer.from(join(toBytes(root), directory), 'latin1');
    const entries = await readdir(absolute, { withFileTypes: true, encoding: 'latin1' });
    const ignored = new Set(
      await filterInTurns(entries, ({ name }) => rules.ignores(fromBytes(join(directory, name)))),
    );
    for (const entry of entries) {
      const path = join(directory, entry.name);
      const isIgnored = ignored.has(entry);
      const count = kept.push(path);
      if (entry.isDirectory() && (!isIgnored || rules.mayKeepBelow(fromBytes(path)))) {
        await visit(path);
      }
      if (isIgnored && kept.length === count) kept.pop();
    }
  };
  await visit('');
  return kept;
}
